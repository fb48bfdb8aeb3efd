package io.regent.admin.transactions;

import com.google.common.base.Stopwatch;
import io.regent.admin.common.Units;
import io.regent.admin.connect.BrokerProbe;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.connect.Contact;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * The records of an open transaction in its partition. They are counted in the log, since those of other producers lie
 * between them. Immutable.
 *
 * @param isExact false if there may be more, because the time was up or the last ones are not replicated yet
 */
public record TransactionSize(long records, boolean isExact) {
    /** The last version that names a topic, and does not need its id. */
    private static final short FETCH_VERSION = 12;

    private static final int FETCH_BYTES = 8 * 1024 * 1024;

    /** @throws CommandFailure if the log cannot be read */
    public static TransactionSize count(ClusterClient cluster, PartitionTransaction open) {
        Duration timeout = cluster.timeout();
        TopicPartition partition = open.partition();
        String action = "count the transaction's records in " + partition;
        long logStart = cluster.await(
                        cluster.admin()
                                .listOffsets(Map.of(partition, OffsetSpec.earliest()))
                                .partitionResult(partition),
                        action)
                .offset();
        Node leader =
                cluster.metadata(List.of(partition.topic())).buildCluster().leaderFor(partition);
        if (leader == null || leader.isEmpty()) {
            throw cluster.failure(action, Errors.LEADER_NOT_AVAILABLE.exception());
        }
        try (Contact contact =
                Contact.open(Contact.addressOf(leader), cluster.destination().settings(), timeout)) {
            return scan(contact.probe(), open, Math.max(logStart, open.startOffset()), timeout);
        } catch (IOException | KafkaException e) {
            throw cluster.failure(action, e);
        }
    }

    private static TransactionSize scan(BrokerProbe leader, PartitionTransaction open, long from, Duration timeout)
            throws IOException {
        // Group coordinators do not number their batches, so the last one cannot be recognized.
        boolean hasSequences = !Topic.isInternal(open.partition().topic());
        Stopwatch spent = Stopwatch.createStarted();
        long records = 0;
        long next = from;
        do {
            FetchResponseData.PartitionData fetched = fetch(leader, open.partition(), next);
            for (RecordBatch batch : FetchResponse.recordsOrFail(fetched).batches()) {
                next = batch.nextOffset();
                if (batch.producerId() == open.producer().producerId() && !batch.isControlBatch()) {
                    records += Math.min(batch.countOrNull(), next - from);
                    if (hasSequences
                            && batch.producerEpoch() == open.producer().producerEpoch()
                            && batch.lastSequence() == open.producer().lastSequence()) {
                        return new TransactionSize(records, true);
                    }
                }
            }
            if (next >= fetched.highWatermark()) {
                return new TransactionSize(records, !hasSequences);
            }
        } while (spent.elapsed().compareTo(timeout) < 0);
        return new TransactionSize(records, false);
    }

    private static FetchResponseData.PartitionData fetch(BrokerProbe leader, TopicPartition partition, long offset)
            throws IOException {
        var wanted = new FetchRequest.PartitionData(
                Uuid.ZERO_UUID, offset, FetchRequest.INVALID_LOG_START_OFFSET, FETCH_BYTES, Optional.empty());
        FetchResponse response = leader.send(
                FetchRequest.Builder.forConsumer(FETCH_VERSION, 0, 0, Map.of(partition, wanted)), FetchResponse.class);
        response.error().maybeThrow();
        // A response that a quota has throttled has no partitions. The broker then delays the next one.
        FetchResponseData.PartitionData fetched = response.responseData(Map.of(), FETCH_VERSION)
                .getOrDefault(partition, new FetchResponseData.PartitionData().setHighWatermark(Long.MAX_VALUE));
        Errors.forCode(fetched.errorCode()).maybeThrow();
        return fetched;
    }

    /** Such as "3 records" or "at least 3 records". */
    public String text() {
        return (isExact ? "" : "at least ") + Units.count(records, "record");
    }
}
