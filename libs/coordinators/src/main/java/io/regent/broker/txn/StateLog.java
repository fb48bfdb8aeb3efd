package io.regent.broker.txn;

import java.util.OptionalLong;
import org.apache.kafka.common.record.MemoryRecords;

/** The partitions of {@code __transaction_state} that this broker leads. No call waits for followers. */
public interface StateLog {

    /** Where an append ended, and in which leader epoch it was made. */
    record Appended(long endOffset, int leaderEpoch) {}

    /**
     * Appends all records or none.
     *
     * @throws org.apache.kafka.common.errors.ApiException when none is appended: this broker does not lead the
     *     partition, or too few replicas are in sync
     */
    Appended append(int partition, MemoryRecords records);

    /** The maximum size of a batch. */
    int maxBatchBytes(int partition);

    /**
     * The offset up to which the log is replicated. Empty when this broker does not lead the partition, or has not led
     * it continuously since the given epoch: an offset of that time may hold another record now.
     */
    OptionalLong replicatedOffset(int partition, int sinceLeaderEpoch);

    /** Whether this broker may have been replaced as the partition's leader, and has not been notified yet. */
    boolean isFenced(int partition);
}
