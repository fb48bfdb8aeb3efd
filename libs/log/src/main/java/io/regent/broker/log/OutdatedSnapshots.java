package io.regent.broker.log;

import io.regent.broker.log.segment.OffsetLookup;
import io.regent.broker.log.segment.SegmentWalk;
import java.io.IOException;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.LogSegments;
import org.apache.kafka.storage.internals.log.TxnMetadata;

/**
 * Recognizes a producer snapshot with an open transaction whose marker the cleaner may have removed. No replay would
 * end that transaction. Called while a log loads, or under its lock.
 */
final class OutdatedSnapshots {
    private OutdatedSnapshots() {}

    /**
     * Whether the snapshot that was just loaded must not be used.
     *
     * @param hasUnseenGaps whether compacted segments may follow the given ones
     */
    static boolean isOutdated(ProducerStates loaded, LogSegments segments, boolean hasUnseenGaps) throws IOException {
        Set<Long> doubtful = new HashSet<>();
        for (TxnMetadata open : loaded.transactions().open()) {
            // The cleaner keeps a marker as long as any batch of its transaction.
            if (!hasBatchAt(segments, open.firstOffset.messageOffset)) {
                doubtful.add(open.producerId);
            }
        }
        return !doubtful.isEmpty() && (hasUnseenGaps || mayLackMarker(segments, loaded.endOffset(), doubtful));
    }

    /** Whether a batch has this offset. Damage is no work of the cleaner, so it counts as one. */
    private static boolean hasBatchAt(LogSegments segments, long offset) throws IOException {
        Optional<LogSegment> segment = segments.floorSegment(offset);
        if (segment.isPresent()) {
            for (SegmentWalk walk = OffsetLookup.among(segments, segment.get()).walkTo(offset); walk.hasNext(); ) {
                SegmentWalk.Step step = walk.next();
                if (walk.nextOffset() > offset) {
                    return !(step instanceof SegmentWalk.Sound sound)
                            || sound.header().firstOffset() <= offset;
                }
            }
        }
        return false;
    }

    /** Whether records are missing between an offset and the next records of these producers. */
    private static boolean mayLackMarker(LogSegments segments, long offset, Set<Long> producerIds) throws IOException {
        long next = offset;
        for (LogSegment segment : segments.values(offset, Long.MAX_VALUE)) {
            if (segment.baseOffset() > next) {
                return true;
            }
            // A segment that begins at the offset or later may await its recovery, so its index is not used.
            for (SegmentWalk walk = OffsetLookup.among(segments, segment).walkTo(offset); walk.hasNext(); ) {
                if (!(walk.next() instanceof SegmentWalk.Sound sound)) {
                    // Recovery ends the log here, or a replay skips the damage. An older snapshot would not help.
                    return false;
                }
                RecordBatch batch = sound.batch();
                if (batch.baseOffset() > next
                        || (batch.baseOffset() == next && Objects.equals(batch.countOrNull(), 0))) {
                    return true;
                }
                if (batch.baseOffset() == next && producerIds.remove(batch.producerId()) && producerIds.isEmpty()) {
                    return false;
                }
                next = Math.max(next, batch.nextOffset());
            }
        }
        return false;
    }
}
