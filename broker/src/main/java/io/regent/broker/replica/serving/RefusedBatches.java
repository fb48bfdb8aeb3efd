package io.regent.broker.replica.serving;

import io.regent.broker.metadata.MetadataSnapshot;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.utils.Time;

/**
 * Keeps a new producer's batches in order across a refusal. A log accepts any sequence number from a producer that it
 * does not know. If the first batch were refused and the second, already in flight, were accepted, the first could
 * never follow. So later batches are refused too until the first returns. Thread-safe.
 */
final class RefusedBatches {
    /** A client that has not repeated its batch within this time has given it up. */
    private static final long KEPT_MS = 60_000;

    /** This limit keeps the entries within a few megabytes. The oldest go first. */
    private static final int MAX_ENTRIES = 10_000;

    private record Key(TopicPartition partition, long producerId, short epoch) {}

    private record Refusal(int sequence, long atMs) {}

    private final Time time;
    private final SequencedMap<Key, Refusal> lowest = new LinkedHashMap<>();
    private volatile boolean empty = true;
    private MetadataSnapshot announced;

    RefusedBatches(Time time, MetadataSnapshot announced) {
        this.time = time;
        this.announced = announced;
    }

    /**
     * Forgets the refusals of deleted topics, also if only a new id shows the deletion. A replica cannot keep them,
     * because a batch may be refused before the replica, or even its topic, is known here.
     */
    synchronized void forgetDeleted(MetadataSnapshot now, Set<TopicPartition> deleted) {
        lowest.keySet()
                .removeIf(key -> deleted.contains(key.partition())
                        || now.hasReplaced(key.partition().topic(), announced));
        announced = now;
    }

    /** Remembers a write that has its response, if its producer will repeat it. */
    void note(PartitionWrite write) {
        if (write.response().error.exception() instanceof RetriableException
                && Topic.isValid(write.id().topic())) {
            idempotentBatch(write.records()).ifPresent(batch -> remember(keyOf(write, batch), batch.baseSequence()));
        }
    }

    private synchronized void remember(Key key, int sequence) {
        expire();
        Refusal known = lowest.get(key);
        if (known == null || sequence <= known.sequence()) {
            lowest.putLast(key, new Refusal(sequence, time.hiResClockMs()));
            empty = false;
        }
    }

    /** @throws NotEnoughReplicasException if the write would overtake a refused one, and the log would not notice */
    void requireInOrder(PartitionWrite write) {
        if (empty) {
            return;
        }
        Optional<RecordBatch> early =
                idempotentBatch(write.records()).filter(batch -> overtakes(keyOf(write, batch), batch.baseSequence()));
        if (early.isPresent()
                && write.partition
                        .leaderLog()
                        .filter(log -> !log.producers().knows(early.get()))
                        .isPresent()) {
            throw new NotEnoughReplicasException("An earlier batch of producer "
                    + early.get().producerId() + " was rejected with a retriable error, and must be sent first");
        }
    }

    private synchronized boolean overtakes(Key key, int sequence) {
        expire();
        Refusal known = lowest.get(key);
        if (known != null && sequence > known.sequence()) {
            return true;
        }
        lowest.remove(key);
        return false;
    }

    private void expire() {
        long oldestMs = time.hiResClockMs() - KEPT_MS;
        while (!lowest.isEmpty()
                && (lowest.size() > MAX_ENTRIES
                        || lowest.firstEntry().getValue().atMs() < oldestMs)) {
            lowest.pollFirstEntry();
        }
        empty = lowest.isEmpty();
    }

    private static Key keyOf(PartitionWrite write, RecordBatch batch) {
        return new Key(write.id(), batch.producerId(), batch.producerEpoch());
    }

    /** The records may be missing or damaged, since nothing has checked those of an unknown partition. */
    private static Optional<RecordBatch> idempotentBatch(MemoryRecords records) {
        try {
            return Optional.ofNullable(records)
                    .map(MemoryRecords::firstBatch)
                    .filter(batch -> batch.hasProducerId() && batch.baseSequence() >= 0);
        } catch (KafkaException | IndexOutOfBoundsException e) {
            return Optional.empty();
        }
    }
}
