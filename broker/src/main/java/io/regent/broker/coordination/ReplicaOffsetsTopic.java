package io.regent.broker.coordination;

import io.regent.broker.group.port.OffsetsTopic;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.replica.Partition;
import io.regent.broker.replica.PartitionListener;
import io.regent.broker.replica.PartitionRegistry;
import io.regent.broker.replica.serving.Appends;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.storage.internals.log.VerificationGuard;

/**
 * The partitions of {@code __consumer_offsets} of which this broker has a replica.
 *
 * <p>Any thread may call it.
 */
public final class ReplicaOffsetsTopic implements OffsetsTopic {
    private final PartitionRegistry partitions;
    private final Appends appends;

    public ReplicaOffsetsTopic(PartitionRegistry partitions, Appends appends) {
        this.partitions = partitions;
        this.appends = appends;
    }

    /**
     * The append does not wait for followers. The ISR may shrink after the check of min.insync.replicas. Then the high
     * watermark, for which the coordinator waits, does not rise.
     */
    @Override
    public long append(
            TopicPartition partition,
            int electedInEpoch,
            MemoryRecords records,
            short requiredAcks,
            VerificationGuard guard) {
        return appends.appendOfCoordinator(partition, electedInEpoch, records, requiredAcks, guard)
                .info()
                .firstOffset();
    }

    @Override
    public Optional<PartitionLog> leaderLog(TopicPartition partition) {
        return partitions.find(partition).flatMap(Partition::leaderLog);
    }

    @Override
    public boolean isOnHold(TopicPartition partition) {
        return leaderLog(partition).filter(RestoreHold::isOn).isPresent();
    }

    @Override
    public void addListener(TopicPartition partition, Runnable listener) {
        partitions.find(partition).ifPresent(found -> found.addListener(new HighWatermarks(listener)));
    }

    @Override
    public void removeListener(TopicPartition partition, Runnable listener) {
        partitions.find(partition).ifPresent(found -> found.removeListener(new HighWatermarks(listener)));
    }

    /** Wraps a listener. Wrappers of the same listener are equal, which {@link #removeListener} relies on. */
    private record HighWatermarks(Runnable listener) implements PartitionListener {
        @Override
        public void onHighWatermarkUpdated(TopicPartition partition, long offset) {
            listener.run();
        }
    }
}
