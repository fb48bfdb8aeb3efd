package io.regent.broker.replica.serving;

import io.regent.broker.replica.Partition;
import io.regent.broker.replica.PartitionRegistry;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ProduceResponse.PartitionResponse;

/**
 * A produce request with acks=all that waits until the ISR has its records, as {@link AcksAllCompletion} decides.
 * Partitions that take longer than its timeout get REQUEST_TIMED_OUT.
 */
final class DelayedProduce extends DelayedPerPartition<Errors, Map<TopicPartition, PartitionResponse>> {
    private final PartitionRegistry partitions;
    private final Map<TopicPartition, PartitionResponse> responses;
    private final Map<TopicPartition, Appended> appended;

    /**
     * Records that must be committed.
     *
     * @param endOffset the offset after the last record
     * @param leaderEpoch in which they were appended
     */
    record Appended(Partition partition, long endOffset, int leaderEpoch) {}

    /**
     * @param responses of all partitions of the request, in case of success
     * @param appended of the partitions that have to wait; the others keep their responses
     */
    DelayedProduce(
            long timeoutMs,
            PartitionRegistry partitions,
            Map<TopicPartition, PartitionResponse> responses,
            Map<TopicPartition, Appended> appended) {
        super(timeoutMs, appended.keySet());
        this.partitions = partitions;
        this.responses = responses;
        this.appended = appended;
    }

    @Override
    Optional<Errors> resultOf(TopicPartition id) {
        Appended records = appended.get(id);
        Optional<Partition> partition = partitions.find(id);
        if (partition.isEmpty()) {
            return Optional.of(partitions.missingError(id));
        }
        // A topic may have been deleted and created again under the same name: its partition is another one.
        return AcksAllCompletion.result(
                records.endOffset(),
                records.leaderEpoch(),
                partition.filter(found -> found == records.partition()).flatMap(Partition::commitProgress));
    }

    @Override
    Map<TopicPartition, PartitionResponse> response(Map<TopicPartition, Errors> results) {
        appended.keySet().forEach(id -> responses.get(id).error = results.getOrDefault(id, Errors.REQUEST_TIMED_OUT));
        return responses;
    }
}
