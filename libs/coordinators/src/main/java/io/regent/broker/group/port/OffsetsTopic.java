package io.regent.broker.group.port;

import io.regent.broker.log.PartitionLog;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.storage.internals.log.VerificationGuard;

/** Access to the partitions of {@code __consumer_offsets} that this broker leads. Any thread may call it. */
public interface OffsetsTopic {
    /**
     * Appends as the leader and returns at once, without waiting for followers.
     *
     * @param electedInEpoch the leader epoch in which the groups were loaded. The append is refused if this broker has
     *     followed another leader since, because the groups may then be outdated
     * @param requiredAcks -1 to refuse the append while the ISR is smaller than min.insync.replicas
     * @param guard the proof of verification, for offsets in a transaction
     * @return the offset of the first record
     * @throws org.apache.kafka.common.errors.ApiException if this broker does not lead the partition, or the append
     *     fails
     */
    long append(
            TopicPartition partition,
            int electedInEpoch,
            MemoryRecords records,
            short requiredAcks,
            VerificationGuard guard);

    /** The partition's log; empty unless this broker leads it. */
    Optional<PartitionLog> leaderLog(TopicPartition partition);

    /** Whether a restore of ZooKeeper is unfinished. No offset is removed meanwhile, unless a client deletes it. */
    boolean isOnHold(TopicPartition partition);

    /** Runs {@code listener} whenever the partition's high watermark rises, possibly under a lock of the log. */
    void addListener(TopicPartition partition, Runnable listener);

    void removeListener(TopicPartition partition, Runnable listener);
}
