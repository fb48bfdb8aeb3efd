package io.regent.broker.coordination;

import io.regent.broker.group.GroupRequests;
import io.regent.broker.replica.PartitionRegistry;
import io.regent.broker.replica.serving.AppendRequest;
import io.regent.broker.replica.serving.Appends;
import io.regent.broker.txn.MarkerWrites;
import io.regent.common.ExpiryClock;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.EndTransactionMarker;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;

/**
 * Writes the markers that end transactions to the partitions that this broker leads, as {@link MarkerWrites} decides.
 *
 * <p>Any thread may call it; no call blocks on other brokers.
 */
final class MarkerWriter implements MarkerWrites.Leader {
    private final PartitionRegistry partitions;
    private final Appends appends;
    private final GroupRequests groups;
    private final ExpiryClock clock;
    private final int timeoutMs;

    /** @param timeoutMs how long to wait for the ISR (request.timeout.ms) */
    MarkerWriter(
            PartitionRegistry partitions, Appends appends, GroupRequests groups, ExpiryClock clock, int timeoutMs) {
        this.partitions = partitions;
        this.appends = appends;
        this.groups = groups;
        this.clock = clock;
        this.timeoutMs = timeoutMs;
    }

    @Override
    public Optional<MarkerWrites.Leadership> leadership(TopicPartition partition) {
        return partitions
                .find(partition)
                .flatMap(replica -> replica.commitProgress()
                        .map(progress -> new MarkerWrites.Leadership(replica.topicId(), progress.ledSince())));
    }

    @Override
    public boolean awaitsMarker(TopicPartition partition, long producerId) {
        return partitions
                .log(partition)
                .map(log -> log.producers().awaitsMarker(producerId))
                .orElse(true);
    }

    /** A write succeeds once the ISR has the marker and the offsets of its transaction can be read. */
    @Override
    public void append(TxnMarkerEntry marker, Map<TopicPartition, CompletableFuture<Errors>> outcomes) {
        Map<TopicPartition, MemoryRecords> records = new HashMap<>();
        outcomes.forEach((partition, outcome) -> {
            if (partition.topic().equals(Topic.GROUP_METADATA_TOPIC_NAME)) {
                var _ = endInGroups(partition, marker).thenAccept(outcome::complete);
            } else {
                records.put(partition, recordsOf(marker));
            }
        });
        if (!records.isEmpty()) {
            var _ = appends.append(AppendRequest.ofMarker(timeoutMs, records))
                    .thenAccept(written -> written.forEach(
                            (partition, result) -> outcomes.get(partition).complete(known(result.error))));
        }
    }

    @Override
    public CompletableFuture<Void> limit(CompletableFuture<Void> wait, long waitMs) {
        return wait.completeOnTimeout(null, waitMs, TimeUnit.MILLISECONDS);
    }

    /** The group coordinator writes the marker itself, since it has to know when the offsets take effect. */
    private CompletableFuture<Errors> endInGroups(TopicPartition partition, TxnMarkerEntry marker) {
        return groups.endTransaction(
                        partition.partition(),
                        new ProducerIdAndEpoch(marker.producerId(), marker.producerEpoch()),
                        marker.coordinatorEpoch(),
                        marker.transactionResult())
                .thenApply(MarkerWriter::known);
    }

    private MemoryRecords recordsOf(TxnMarkerEntry marker) {
        ControlRecordType type = marker.transactionResult() == TransactionResult.COMMIT
                ? ControlRecordType.COMMIT
                : ControlRecordType.ABORT;
        return MemoryRecords.withEndTransactionMarker(
                clock.laterMs(),
                marker.producerId(),
                marker.producerEpoch(),
                new EndTransactionMarker(type, marker.coordinatorEpoch()));
    }

    /** Replaces an error that Apache Kafka's coordinator does not expect, since it would then drop the marker. */
    private static Errors known(Errors error) {
        return switch (error) {
            case NONE,
                    UNKNOWN_TOPIC_OR_PARTITION,
                    NOT_LEADER_OR_FOLLOWER,
                    NOT_ENOUGH_REPLICAS,
                    NOT_ENOUGH_REPLICAS_AFTER_APPEND,
                    REQUEST_TIMED_OUT,
                    KAFKA_STORAGE_ERROR,
                    INVALID_PRODUCER_EPOCH,
                    TRANSACTION_COORDINATOR_FENCED -> error;
            default -> Errors.NOT_LEADER_OR_FOLLOWER;
        };
    }
}
