/** The commands that plan moves of replicas, hand a plan to the controller and follow it. */
package io.regent.cli.replicas;
