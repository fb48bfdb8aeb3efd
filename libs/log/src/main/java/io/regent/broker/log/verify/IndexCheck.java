package io.regent.broker.log.verify;

import java.util.Optional;
import org.apache.kafka.common.record.RecordBatch;

/**
 * Compares the offset index and the time index of a segment with its batches in one pass. Each batch takes the entries
 * that match it, so the first wrong entry of an index is left at the end. Used once, by one thread.
 */
final class IndexCheck {
    private final long baseOffset;
    private final IndexFile offsets;
    private final IndexFile times;
    private long lastOffset = -1;
    private long indexedOffset = -1;
    private long maxTimestamp = RecordBatch.NO_TIMESTAMP;
    private long indexedTimestamp;
    private int unindexedBytes;

    IndexCheck(long baseOffset, SegmentIndexes indexes) {
        this.baseOffset = baseOffset;
        offsets = indexes.offsets();
        times = indexes.times();
    }

    void add(RecordBatch batch, int position) {
        // An append of several batches gets one entry, with the position of its first batch and the offset of its last.
        if (indexedOffset <= lastOffset) {
            offsets.takeIf(entry -> entry.value() == position && entry.offset() > lastOffset)
                    .ifPresent(entry -> indexedOffset = entry.offset());
        }
        lastOffset = batch.lastOffset();
        unindexedBytes = position == 0 || indexedOffset >= lastOffset ? 0 : unindexedBytes + batch.sizeInBytes();
        maxTimestamp = Math.max(maxTimestamp, batch.maxTimestamp());
        // With LogAppendTime, old versions of Kafka index the time of an append even if its format cannot store it.
        boolean isUndated = batch.magic() == RecordBatch.MAGIC_VALUE_V0;
        // Some versions of Kafka store too low an offset, which only makes a search begin earlier.
        times.takeIf(entry -> (entry.value() == maxTimestamp || (isUndated && entry.value() > maxTimestamp))
                        && entry.offset() <= lastOffset
                        && entry.offset() >= baseOffset)
                .ifPresent(entry -> {
                    indexedTimestamp = entry.value();
                    maxTimestamp = entry.value();
                });
    }

    /** The size of the batches behind the last entry of the offset index. */
    int unindexedBytes() {
        return unindexedBytes;
    }

    Optional<String> offsetFault() {
        return indexedOffset > lastOffset
                ? Optional.of("The entry for offset " + indexedOffset + " lies beyond the segment's last offset, "
                        + lastOffset + ".")
                : offsets.fault();
    }

    Optional<String> timeFault(boolean isClosed) {
        return times.exists() && isClosed && indexedTimestamp < maxTimestamp
                ? Optional.of("It lacks the segment's largest timestamp, " + maxTimestamp + ".")
                : times.fault();
    }
}
