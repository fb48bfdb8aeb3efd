package io.regent.broker.log;

import java.io.IOException;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.FileRecords.LogOffsetPosition;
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
        try {
            return !doubtful.isEmpty() && (hasUnseenGaps || mayLackMarker(segments, loaded.endOffset(), doubtful));
        } catch (CorruptRecordException tornEnd) {
            // Recovery ends the log there.
            return false;
        }
    }

    private static boolean hasBatchAt(LogSegments segments, long offset) throws IOException {
        Optional<LogSegment> segment = segments.floorSegment(offset);
        LogOffsetPosition found = segment.isPresent() ? segment.get().translateOffset(offset) : null;
        return found != null
                && segment.get()
                                .log()
                                .batchesFrom(found.position)
                                .iterator()
                                .next()
                                .baseOffset()
                        <= offset;
    }

    /** Whether records are missing between an offset and the next records of these producers. */
    private static boolean mayLackMarker(LogSegments segments, long offset, Set<Long> producerIds) throws IOException {
        long next = offset;
        for (LogSegment segment : segments.values(offset, Long.MAX_VALUE)) {
            if (segment.baseOffset() > next) {
                return true;
            }
            // A segment that begins at the offset or later may await its recovery, so its index is not used.
            int position = segment.baseOffset() < offset ? segment.offsetIndex().lookup(offset).position : 0;
            for (RecordBatch batch : segment.log().batchesFrom(position)) {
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
