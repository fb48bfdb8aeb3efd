/**
 * This package writes and reads a drill's records, and compares the acknowledged records with the log.
 *
 * <p>Begin with {@code LoadGenerator}, {@code PartitionLedger} and {@code Verifier}.
 */
package io.regent.lab.drill.load;
