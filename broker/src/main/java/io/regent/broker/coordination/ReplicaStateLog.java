package io.regent.broker.coordination;

import io.regent.broker.log.PartitionLog;
import io.regent.broker.replica.Partition;
import io.regent.broker.replica.PartitionRegistry;
import io.regent.broker.replica.serving.Appends;
import io.regent.broker.txn.StateLog;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.storage.internals.log.VerificationGuard;

/** The partitions of {@code __transaction_state} of which this broker has a replica. Any thread may call it. */
final class ReplicaStateLog implements StateLog {

    private static final short ACKS_ALL = -1;

    private final PartitionRegistry partitions;
    private final Appends appends;

    ReplicaStateLog(PartitionRegistry partitions, Appends appends) {
        this.partitions = partitions;
        this.appends = appends;
    }

    private static TopicPartition id(int partition) {
        return new TopicPartition(Topic.TRANSACTION_STATE_TOPIC_NAME, partition);
    }

    @Override
    public Appended append(int partition, MemoryRecords records) {
        Partition.Appended appended =
                appends.appendOfCoordinator(id(partition), records, ACKS_ALL, VerificationGuard.SENTINEL);
        return new Appended(appended.info().lastOffset() + 1, appended.leaderEpoch());
    }

    @Override
    public int maxBatchBytes(int partition) {
        return partitions
                .log(id(partition))
                .map(log -> log.config().maxMessageSize())
                .orElse(Integer.MAX_VALUE);
    }

    @Override
    public OptionalLong replicatedOffset(int partition, int sinceLeaderEpoch) {
        return partitions
                .find(id(partition))
                .flatMap(Partition::commitProgress)
                .filter(progress -> progress.ledSince() <= sinceLeaderEpoch)
                .map(progress -> OptionalLong.of(progress.highWatermark()))
                .orElseGet(OptionalLong::empty);
    }

    @Override
    public boolean isFenced(int partition) {
        return partitions.find(id(partition)).map(Partition::isFenced).orElse(true);
    }

    /** The partition's log; empty unless this broker leads it. */
    Optional<PartitionLog> leaderLog(TopicPartition partition) {
        return partitions.find(partition).flatMap(Partition::leaderLog);
    }
}
