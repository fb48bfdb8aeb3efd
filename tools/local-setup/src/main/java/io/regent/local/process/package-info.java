/**
 * This package runs, finds and signals processes, and cleans up after them.
 *
 * <p>Begin with {@code Processes} and {@code ProcessTable}.
 */
package io.regent.local.process;
