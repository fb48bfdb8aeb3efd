package io.regent.broker.log;

import com.google.common.collect.Iterators;
import io.regent.broker.log.batch.DecompressionBuffers;
import io.regent.broker.log.batch.StoredRecords;
import io.regent.broker.log.segment.OffsetLookup;
import io.regent.broker.log.segment.SegmentWalk;
import io.regent.common.Blocking;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.DefaultRecordBatch;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.utils.CloseableIterator;
import org.apache.kafka.storage.internals.log.BatchMetadata;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.LogSegments;
import org.apache.kafka.storage.internals.log.ProducerStateEntry;

/**
 * Compares a batch that has an earlier sequence number with the log, to decide whether it is a retry.
 *
 * <p>The producer state keeps only the last five batches, so older ones are searched for. A producer has up to five
 * requests in flight to each broker. After a change of leaders, the new leader may have acknowledged five newer batches
 * while the producer still waits for the old leader's response to older batches, which the new leader has too. Retries
 * of those would be out of order until {@code delivery.timeout.ms} has passed. Called under the partition log's lock.
 *
 * <p>Equal sequence numbers do not prove a retry, so the records are compared too. A client that forgets a partition,
 * as franz-go does when a topic is purged, numbers new records from 0 again. It relies on their refusal to begin a new
 * epoch.
 *
 * <p>Accepting every older sequence number could acknowledge unwritten records, since a forgotten producer may resume
 * with any number.
 */
final class DuplicateSearch {
    /** How many offsets to search, below the batches in producer state. */
    private static final long LOOK_BACK = 5_000;

    private static final int BASE_TIMESTAMP_AT = 27;

    private DuplicateSearch() {}

    /** Returns the stored batch that a batch repeats, if there is one. */
    static Optional<BatchMetadata> find(LogSegments segments, RecordBatch sent, ProducerStateEntry producer)
            throws IOException {
        Optional<BatchMetadata> remembered = producer.findDuplicateBatch(sent);
        if (remembered.isPresent()) {
            return hasOtherRecords(segments, remembered.get().lastOffset, sent) ? Optional.empty() : remembered;
        }
        boolean isEarlier = !producer.isEmpty()
                && sent.producerEpoch() == producer.producerEpoch()
                && sent.lastSequence() < producer.firstSeq();
        if (!isEarlier) {
            return Optional.empty();
        }
        Blocking.begins();
        long end = producer.firstDataOffset();
        long from = Math.max(0, end - LOOK_BACK);
        for (LogSegment segment : segments.values(from, end)) {
            OffsetLookup lookup = OffsetLookup.among(segments, segment).tolerant(List.of());
            long until = Math.min(end, lookup.extent().endOffset());
            long first = firstPossible(sent, segment, Math.max(from, segment.baseOffset()), until);
            Optional<BatchMetadata> found =
                    first < until ? findSound(sent, lookup.walkTo(first), until) : Optional.empty();
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    /**
     * Whether the stored batch with this last offset shows that a batch with its numbers is no retry. One that is gone
     * or damaged shows nothing. Only keys and values count, because Sarama builds a batch again after a lost
     * connection, with new timestamps.
     */
    private static boolean hasOtherRecords(LogSegments segments, long lastOffset, RecordBatch sent) throws IOException {
        Optional<LogSegment> segment = segments.floorSegment(lastOffset);
        if (segment.isEmpty()) {
            return false;
        }
        Blocking.begins();
        SegmentWalk walk =
                OffsetLookup.among(segments, segment.get()).tolerant(List.of()).walkTo(lastOffset);
        while (walk.hasNext() && walk.nextOffset() <= lastOffset) {
            if (walk.next() instanceof SegmentWalk.Sound sound
                    && sound.header().lastOffset() == lastOffset
                    && hasSameNumbers(sent, sound.batch())) {
                return !Content.of(sound.batch()).equals(Content.of(sent)) && !hasAllOf(sent, sound.batch());
            }
        }
        return false;
    }

    /** Skips other batches by their headers alone, as long as those continue each other. Returns the next offset. */
    private static long firstPossible(RecordBatch sent, LogSegment segment, long from, long until) throws IOException {
        long next = from;
        try {
            for (RecordBatch batch :
                    segment.log().batchesFrom(segment.offsetIndex().lookup(from).position)) {
                if (next >= until
                        || batch.baseOffset() > next
                        || batch.nextOffset() > until
                        || hasSameNumbers(sent, batch)) {
                    break;
                }
                next = Math.max(next, batch.nextOffset());
            }
            return next;
        } catch (KafkaException | IllegalArgumentException | IndexOutOfBoundsException damaged) {
            return from;
        }
    }

    /** A damaged batch proves no retry, and hides none behind it. */
    private static Optional<BatchMetadata> findSound(RecordBatch sent, SegmentWalk walk, long until)
            throws IOException {
        while (walk.hasNext() && walk.nextOffset() < until) {
            if (walk.next() instanceof SegmentWalk.Sound sound && isSame(sent, sound.batch())) {
                RecordBatch batch = sound.batch();
                int offsetDelta = Math.toIntExact(batch.lastOffset() - batch.baseOffset());
                return Optional.of(
                        new BatchMetadata(batch.lastSequence(), batch.lastOffset(), offsetDelta, batch.maxTimestamp()));
            }
        }
        return Optional.empty();
    }

    private static boolean hasSameNumbers(RecordBatch sent, RecordBatch batch) {
        return batch.producerId() == sent.producerId()
                && batch.producerEpoch() == sent.producerEpoch()
                && batch.baseSequence() == sent.baseSequence()
                && batch.lastSequence() == sent.lastSequence();
    }

    private static boolean isSame(RecordBatch sent, RecordBatch batch) {
        return hasSameNumbers(sent, batch)
                && (Content.of(batch).equals(Content.of(sent)) || isCompactedFrom(sent, batch));
    }

    /** Whether the cleaner has rewritten the stored batch, and it still has records, all of which were sent again. */
    private static boolean isCompactedFrom(RecordBatch sent, RecordBatch stored) {
        int count = stored.countOrNull();
        return count > 0
                && (count != sent.countOrNull() || stored.deleteHorizonMs().isPresent())
                && hasAllOf(sent, stored);
    }

    /** Whether each record that remains in the stored batch was sent again. */
    private static boolean hasAllOf(RecordBatch sent, RecordBatch stored) {
        try (CloseableIterator<Record> kept = StoredRecords.of(stored);
                CloseableIterator<Record> all = sent.streamingIterator(DecompressionBuffers.SHARED)) {
            return Iterators.all(kept, record -> Iterators.any(all, again -> isSame(again, record)));
        }
    }

    private static boolean isSame(Record sent, Record stored) {
        return sent.sequence() == stored.sequence()
                && Objects.equals(sent.key(), stored.key())
                && Objects.equals(sent.value(), stored.value());
    }

    /**
     * The part of a batch that is equal in every retry. The checksum is not, because it covers the log append time.
     *
     * @param records the bytes after the header, whose timestamps are relative to {@code baseTimestamp}
     */
    private record Content(long baseTimestamp, ByteBuffer records) {
        static Content of(RecordBatch batch) {
            ByteBuffer bytes = ByteBuffer.allocate(batch.sizeInBytes());
            batch.writeTo(bytes);
            return new Content(
                    bytes.getLong(BASE_TIMESTAMP_AT), bytes.position(DefaultRecordBatch.RECORD_BATCH_OVERHEAD));
        }
    }
}
