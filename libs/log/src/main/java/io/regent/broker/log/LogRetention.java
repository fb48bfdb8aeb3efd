package io.regent.broker.log;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogSegment;

/**
 * Decides which of a log's oldest segments are to be deleted. Called under the partition log's lock. It deletes nothing
 * itself, and never selects a segment that ends above the high watermark, so that the log start cannot pass the high
 * watermark.
 *
 * <p>A segment expires by the timestamps in its records, or by the time of its file if they have none. A segment with
 * damaged records expires only when its file is old enough too. A segment that this process has kept for longer than
 * {@code retention.ms} expires without a second clock, unless its timestamps are too recent. Its age then counts from
 * its last append, or from the broker's start. At most two seconds of a pause count, since the pause may be a jump of
 * the clock.
 */
enum LogRetention {
    /** Segments wholly below the log start offset. */
    LOG_START,
    /** The oldest segments that retention.bytes has no room for. */
    SIZE,
    /** Segments whose newest record is older than retention.ms. */
    TIME;

    /** Reads the records that {@link #retired} relies on. Called before it, without the lock. */
    void prepare(SegmentStore store, Watermarks watermarks, TimeIndexChecks times) throws IOException {
        if (this != TIME) {
            return;
        }
        for (LogSegment segment : store.segments().values()) {
            long keptFromMs = store.config().retentionMs < 0 ? 0 : times.keptFromMs(segment, endOf(segment, store));
            if (keptFromMs <= 0
                    || segment.baseOffset() >= watermarks.highWatermark()
                    || !times.isOlder(segment, keptFromMs)) {
                return;
            }
        }
    }

    /** The rules that cleanup.policy enables; {@link #LOG_START} always applies. */
    static List<LogRetention> rulesOf(LogConfig config) {
        return config.delete ? List.of(LOG_START, SIZE, TIME) : List.of(LOG_START);
    }

    /** Returns the segments that this rule deletes, oldest first. */
    List<LogSegment> retired(SegmentStore store, Watermarks watermarks, TimeIndexChecks times) throws IOException {
        LogConfig config = store.config();
        if ((this == SIZE && config.retentionSize < 0) || (this == TIME && config.retentionMs < 0)) {
            return List.of();
        }
        long excessBytes = this == SIZE ? store.segments().sizeInBytes() - config.retentionSize : 0;
        List<LogSegment> retired = new ArrayList<>();
        for (LogSegment segment : store.segments().values()) {
            boolean active = segment.equals(store.active());
            long end = endOf(segment, store);
            if ((active && segment.size() == 0) || watermarks.highWatermark() < end) {
                break;
            }
            boolean isRetired = switch (this) {
                case LOG_START -> !active && end <= watermarks.logStartOffset();
                case SIZE -> segment.size() <= excessBytes;
                case TIME -> times.isKnownOlder(segment, times.keptFromMs(segment, end));
            };
            if (!isRetired) {
                break;
            }
            retired.add(segment);
            excessBytes -= segment.size();
        }
        return List.copyOf(retired);
    }

    private static long endOf(LogSegment segment, SegmentStore store) {
        var next = store.segments().higherSegment(segment.baseOffset());
        return next.map(LogSegment::baseOffset).orElseGet(store::endOffset);
    }
}
