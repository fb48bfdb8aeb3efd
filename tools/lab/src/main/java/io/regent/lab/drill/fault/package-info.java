/**
 * This package defines the faults of a drill. Each fault's class injects it, undoes it and states the expected outcome.
 *
 * <p>Begin with {@code Fault} and {@code Faults}.
 */
package io.regent.lab.drill.fault;
