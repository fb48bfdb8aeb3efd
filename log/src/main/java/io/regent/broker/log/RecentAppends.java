package io.regent.broker.log;

import org.apache.kafka.storage.internals.log.LogOffsetMetadata;

/**
 * The part of a log that was written so recently that the page cache still has it. Immutable.
 *
 * <p>It keeps two marks, so that a reader just behind the newer one is covered by the older one.
 */
record RecentAppends(Mark older, Mark newer) {
    /** Readers that keep up are well within this time, and the system drops no pages that young unless it is out of memory. */
    static final long RECENT_MS = 1_000;

    static final RecentAppends NONE = new RecentAppends(Mark.NONE, Mark.NONE);

    /** A segment's bytes from a position on count as recent until a time. */
    record Mark(long segmentBaseOffset, int position, long untilMs) {
        static final Mark NONE = new Mark(-1, 0, Long.MIN_VALUE);

        boolean covers(long baseOffset, int from, long nowMs) {
            return baseOffset == segmentBaseOffset && from >= position && nowMs < untilMs;
        }
    }

    RecentAppends afterAppendAt(LogOffsetMetadata start, long nowMs) {
        return newer.covers(start.segmentBaseOffset, start.relativePositionInSegment, nowMs + RECENT_MS / 2)
                ? this
                : new RecentAppends(
                        newer, new Mark(start.segmentBaseOffset, start.relativePositionInSegment, nowMs + RECENT_MS));
    }

    boolean covers(long segmentBaseOffset, int position, long nowMs) {
        return older.covers(segmentBaseOffset, position, nowMs) || newer.covers(segmentBaseOffset, position, nowMs);
    }
}
