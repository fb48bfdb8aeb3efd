package io.regent.broker.replica.serving;

import io.regent.broker.replica.DelayedOperation;
import io.regent.broker.replica.LeaderState;
import io.regent.broker.replica.Partition;
import io.regent.broker.replica.PartitionRegistry;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteRecordsResponse;

/**
 * A DeleteRecords request that waits until all live replicas have deleted the records, which the partition's low
 * watermark shows. Partitions that take longer than its timeout get REQUEST_TIMED_OUT.
 *
 * <p>After a change, only the changed partition is checked, so the cost of a request is linear in its partitions.
 */
final class DelayedDeleteRecords extends DelayedOperation<Map<TopicPartition, DeleteRecordsPartitionResult>> {
    private final Set<TopicPartition> awaited;
    private final Function<TopicPartition, Optional<DeleteRecordsPartitionResult>> check;
    private final Map<TopicPartition, DeleteRecordsPartitionResult> refused;
    private final Queue<TopicPartition> unchecked;

    /** The timeout may read this map while another thread checks a partition. */
    private final Map<TopicPartition, DeleteRecordsPartitionResult> results = new ConcurrentHashMap<>();

    /**
     * @param check returns the result of an awaited partition, or empty while the partition has to wait
     * @param refused the results of the partitions that need not wait
     */
    DelayedDeleteRecords(
            long timeoutMs,
            Set<TopicPartition> awaited,
            Function<TopicPartition, Optional<DeleteRecordsPartitionResult>> check,
            Map<TopicPartition, DeleteRecordsPartitionResult> refused) {
        super(timeoutMs);
        this.awaited = awaited;
        this.check = check;
        this.refused = refused;
        this.unchecked = new ConcurrentLinkedQueue<>(awaited);
    }

    /** Checks whether the partition's records below the offset are deleted. */
    static Optional<DeleteRecordsPartitionResult> resultOf(
            PartitionRegistry partitions, TopicPartition id, long offset) {
        Optional<Partition> partition = partitions.find(id);
        if (partition.isEmpty()) {
            return Optional.of(failed(id, partitions.missingError(id)));
        }
        return result(id, offset, partition.flatMap(Partition::leaderState).map(LeaderState::lowWatermark));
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
    protected Collection<TopicPartition> watched() {
        return awaited;
    }

    @Override
    protected void changed(TopicPartition partition) {
        unchecked.add(partition);
    }

    @Override
    protected boolean isSatisfied() {
        for (TopicPartition next = unchecked.poll(); next != null; next = unchecked.poll()) {
            TopicPartition id = next;
            if (!results.containsKey(id)) {
                check.apply(id).ifPresent(result -> results.put(id, result));
            }
        }
        return results.size() == awaited.size();
    }

    @Override
    protected Map<TopicPartition, DeleteRecordsPartitionResult> buildResult() {
        Map<TopicPartition, DeleteRecordsPartitionResult> all = new HashMap<>(refused);
        awaited.forEach(id -> all.put(id, results.getOrDefault(id, failed(id, Errors.REQUEST_TIMED_OUT))));
        return all;
    }
}
