package io.regent.broker.log.tail;

import java.util.OptionalLong;
import org.apache.kafka.storage.internals.log.LogOffsetMetadata;

/**
 * Tells which part of a log was written so recently that the page cache still has it. Immutable.
 *
 * <p>There are two marks, so that the older mark still covers a reader just behind the newer mark.
 */
public record RecentAppends(Mark older, Mark newer) {
    /**
     * How long an append counts as recent. Caught-up readers lag far less, and the kernel evicts such young pages only
     * when out of memory.
     */
    public static final long RECENT_MS = 1_000;

    public static final RecentAppends NONE = new RecentAppends(Mark.NONE, Mark.NONE);

    /** A segment's bytes from {@code position} onward count as recent until {@code untilMs}. */
    public record Mark(long segmentBaseOffset, int position, long untilMs) {
        static final Mark NONE = new Mark(-1, 0, Long.MIN_VALUE);

        boolean covers(long baseOffset, int from, long nowMs) {
            return baseOffset == segmentBaseOffset && from >= position && nowMs < untilMs;
        }
    }

    public RecentAppends afterAppendAt(LogOffsetMetadata start, long nowMs) {
        return newer.covers(start.segmentBaseOffset, start.relativePositionInSegment, nowMs + RECENT_MS / 2)
                ? this
                : new RecentAppends(
                        newer, new Mark(start.segmentBaseOffset, start.relativePositionInSegment, nowMs + RECENT_MS));
    }

    /** The time of the last append, up to half of {@link #RECENT_MS} too early. */
    public OptionalLong lastMs() {
        return equals(NONE) ? OptionalLong.empty() : OptionalLong.of(newer.untilMs() - RECENT_MS);
    }

    public boolean covers(long segmentBaseOffset, int position, long nowMs) {
        return older.covers(segmentBaseOffset, position, nowMs) || newer.covers(segmentBaseOffset, position, nowMs);
    }
}
