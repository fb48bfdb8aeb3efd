/** Decides when the replicas of dead brokers are created elsewhere. Pure: no IO, threads or clock. */
package io.regent.controller.healing;
