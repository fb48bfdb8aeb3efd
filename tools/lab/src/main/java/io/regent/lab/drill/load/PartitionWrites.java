package io.regent.lab.drill.load;

import java.util.BitSet;

/**
 * The records written to one partition.
 *
 * @param partition its number
 * @param sent number of records passed to the producer: sequences 0 to {@code sent - 1}
 * @param acknowledged the acknowledged sequences; the others may be in the log or not
 * @param direct the sequences that a {@link DirectWriter} sent
 * @param destroyed the sequences that a fault removed from all replicas
 */
record PartitionWrites(int partition, int sent, BitSet acknowledged, BitSet direct, BitSet destroyed) {}
