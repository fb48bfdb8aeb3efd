/** Simulates the hang or the death of a broker's process inside a JVM that continues. */
package io.regent.broker.fault;
