package io.regent.it.random;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.utils.Utils;

/**
 * Reads small pieces from random offsets of one broker's replicas, at both isolation levels. Each response must be
 * right by itself, since it may be the first that a consumer gets.
 */
final class SpotReader implements Client {
    private static final int PAUSE_MS = 500;
    private static final int PARTITIONS_PER_FETCH = 3;
    private static final List<Integer> PARTITION_BYTES = List.of(1, 1_000, 4_000, 16_000);

    private final int broker;
    private final List<IsolationLevel> isolations;
    private final Map<TopicPartition, Uuid> topicIds;
    private final Ledger ledger;
    private final Dice dice;
    private final Connection connection;
    private final Set<IsolationLevel> served = ConcurrentHashMap.newKeySet();

    SpotReader(
            int broker,
            List<IsolationLevel> isolations,
            Cluster cluster,
            Map<TopicPartition, Uuid> topicIds,
            Ledger ledger,
            Dice dice) {
        this.broker = broker;
        this.isolations = isolations;
        this.topicIds = topicIds;
        this.ledger = ledger;
        this.dice = dice;
        this.connection = new Connection(cluster, broker);
    }

    /** Describes an isolation level at which the reader has had nothing to check. */
    Optional<String> unserved() {
        return isolations.stream()
                .filter(isolation -> !served.contains(isolation))
                .findFirst()
                .map(isolation -> this + " has got no batch with " + isolation);
    }

    @Override
    public int step() throws IOException {
        IsolationLevel isolation = dice.pick(isolations);
        Map<TopicPartition, FetchRequest.PartitionData> wanted = new LinkedHashMap<>();
        dice.shuffled(List.copyOf(topicIds.keySet())).stream()
                .limit(PARTITIONS_PER_FETCH)
                .forEach(partition -> wanted.put(partition, drawPiece(partition)));
        short version = ReplicaReader.FOLLOWER_VERSION;
        FetchRequest request = FetchRequest.Builder.forConsumer(version, 0, 0, wanted)
                .isolationLevel(isolation)
                .build(version);
        connection
                .send(request, FetchResponse.class)
                .ifPresent(response -> response.responseData(Map.of(), version)
                        .forEach((partition, data) ->
                                check(partition, wanted.get(partition).fetchOffset, isolation, data)));
        return PAUSE_MS;
    }

    private FetchRequest.PartitionData drawPiece(TopicPartition partition) {
        return new FetchRequest.PartitionData(
                topicIds.get(partition),
                dice.between(Math.toIntExact(ledger.start(partition)), Math.toIntExact(ledger.end(partition))),
                FetchRequest.INVALID_LOG_START_OFFSET,
                dice.pick(PARTITION_BYTES),
                Optional.empty());
    }

    private void check(
            TopicPartition partition, long from, IsolationLevel isolation, FetchResponseData.PartitionData data) {
        Reading reading = new Reading("%s (%s from offset %d)".formatted(this, isolation, from), isolation, ledger);
        if (data.errorCode() == Errors.NONE.code() && show(partition, from, data, reading) > from) {
            served.add(isolation);
        }
    }

    /** Checks the records that a consumer would take from a response, and returns that consumer's next offset. */
    static long show(TopicPartition partition, long from, FetchResponseData.PartitionData data, Reading reading) {
        List<FetchResponseData.AbortedTransaction> aborted =
                new ArrayList<>(Objects.requireNonNullElse(data.abortedTransactions(), List.of()));
        long next = from;
        for (RecordBatch batch : FetchResponse.recordsOrFail(data).batches()) {
            Predicate<FetchResponseData.AbortedTransaction> ownsBatch = transaction ->
                    transaction.producerId() == batch.producerId() && transaction.firstOffset() <= batch.lastOffset();
            for (Record record : batch) {
                if (batch.isControlBatch()) {
                    if (ControlRecordType.parse(record.key()) == ControlRecordType.ABORT) {
                        aborted.removeIf(ownsBatch);
                    }
                } else if (aborted.stream().noneMatch(ownsBatch)) {
                    reading.add(
                            partition,
                            record.offset(),
                            Utils.toNullableArray(record.key()),
                            Utils.toNullableArray(record.value()));
                }
            }
            next = batch.nextOffset();
        }
        // A record may have been replaced by one that the ledger has not heard of yet.
        if (Topic.of(partition) != Topic.COMPACTED) {
            reading.requireAll(partition, from, next);
        }
        return next;
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }

    @Override
    public String toString() {
        return "the spot reader of broker " + broker;
    }
}
