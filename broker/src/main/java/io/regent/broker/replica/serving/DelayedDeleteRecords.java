package io.regent.broker.replica.serving;

import io.regent.broker.replica.LeaderState;
import io.regent.broker.replica.Partition;
import io.regent.broker.replica.PartitionRegistry;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteRecordsResponse;

/**
 * A DeleteRecords request that waits until all live replicas have deleted the records, which the partition's low watermark
 * shows. Partitions that take longer than its timeout get REQUEST_TIMED_OUT.
 */
final class DelayedDeleteRecords
        extends DelayedPerPartition<DeleteRecordsPartitionResult, Map<TopicPartition, DeleteRecordsPartitionResult>> {
    private final PartitionRegistry partitions;
    private final Map<TopicPartition, Long> offsets;
    private final Map<TopicPartition, DeleteRecordsPartitionResult> refused;

    /**
     * @param offsets below which records are deleted
     * @param refused the results of the partitions that need not wait
     */
    DelayedDeleteRecords(
            long timeoutMs,
            PartitionRegistry partitions,
            Map<TopicPartition, Long> offsets,
            Map<TopicPartition, DeleteRecordsPartitionResult> refused) {
        super(timeoutMs, offsets.keySet());
        this.partitions = partitions;
        this.offsets = offsets;
        this.refused = refused;
    }

    @Override
    Optional<DeleteRecordsPartitionResult> resultOf(TopicPartition id) {
        Optional<Partition> partition = partitions.find(id);
        if (partition.isEmpty()) {
            return Optional.of(failed(id, partitions.missingError(id)));
        }
        return result(
                id, offsets.get(id), partition.flatMap(Partition::leaderState).map(LeaderState::lowWatermark));
    }

    /**
     * The decision for one partition.
     *
     * @param lowWatermark empty when this broker does not lead the partition now
     * @return empty while a live replica still has records below the offset
     */
    static Optional<DeleteRecordsPartitionResult> result(TopicPartition id, long offset, Optional<Long> lowWatermark) {
        if (lowWatermark.isEmpty()) {
            return Optional.of(failed(id, Errors.NOT_LEADER_OR_FOLLOWER));
        }
        return lowWatermark
                .filter(reached -> reached >= offset)
                .map(reached -> failed(id, Errors.NONE).setLowWatermark(reached));
    }

    static DeleteRecordsPartitionResult failed(TopicPartition id, Errors error) {
        return new DeleteRecordsPartitionResult()
                .setPartitionIndex(id.partition())
                .setLowWatermark(DeleteRecordsResponse.INVALID_LOW_WATERMARK)
                .setErrorCode(error.code());
    }

    @Override
    Map<TopicPartition, DeleteRecordsPartitionResult> response(
            Map<TopicPartition, DeleteRecordsPartitionResult> results) {
        Map<TopicPartition, DeleteRecordsPartitionResult> all = new HashMap<>(refused);
        offsets.keySet().forEach(id -> all.put(id, results.getOrDefault(id, failed(id, Errors.REQUEST_TIMED_OUT))));
        return all;
    }
}
