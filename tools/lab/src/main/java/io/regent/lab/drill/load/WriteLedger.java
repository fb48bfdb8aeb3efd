package io.regent.lab.drill.load;

import java.util.List;
import java.util.stream.IntStream;

/**
 * The writes to all partitions of a drill's topic.
 *
 * <p>Any thread.
 */
public final class WriteLedger {
    private final List<PartitionLedger> partitions;

    public WriteLedger(int partitionCount) {
        partitions = IntStream.range(0, partitionCount)
                .mapToObj(PartitionLedger::new)
                .toList();
    }

    public PartitionLedger partition(int partition) {
        return partitions.get(partition);
    }

    public List<PartitionLedger> partitions() {
        return partitions;
    }

    public List<PartitionWrites> writes() {
        return partitions.stream().map(PartitionLedger::writes).toList();
    }

    public long acknowledged() {
        return partitions.stream().mapToLong(PartitionLedger::acknowledgedCount).sum();
    }

    public boolean allAcknowledgedSomething() {
        return partitions.stream().allMatch(partition -> partition.acknowledgedCount() > 0);
    }

    public void killed(long atNanos) {
        partitions.forEach(partition -> partition.killed(atNanos));
    }

    public void died(long atNanos) {
        partitions.forEach(partition -> partition.died(atNanos));
    }

    public void noteSilenceUntil(long nowNanos) {
        partitions.forEach(partition -> partition.noteSilenceUntil(nowNanos));
    }
}
