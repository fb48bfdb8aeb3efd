package io.regent.broker.log;

import java.util.List;
import java.util.stream.Stream;

/** Where a log was last truncated, so that slices below those points stay valid. Immutable. */
record TruncationPoints(List<Point> newestFirst) {
    /**
     * How many truncations are remembered. A follower needs only a few to match its leader. A slice older than all
     * remembered points is invalid.
     */
    static final int MAX_POINTS = 8;

    static final TruncationPoints NONE = new TruncationPoints(List.of());

    /**
     * The first byte that a truncation removes.
     *
     * @param countAfter the value of {@link ChangeCounter#truncations} once the truncation is complete
     */
    record Point(int countAfter, long segmentBaseOffset, int position) {
        boolean spares(long baseOffset, int endPosition) {
            return baseOffset < segmentBaseOffset || (baseOffset == segmentBaseOffset && endPosition <= position);
        }
    }

    TruncationPoints with(Point next) {
        return new TruncationPoints(Stream.concat(Stream.of(next), newestFirst.stream())
                .limit(MAX_POINTS)
                .toList());
    }

    /**
     * Whether a segment's bytes below {@code endPosition} are unchanged since the truncation count was {@code count}.
     */
    boolean spare(int count, long segmentBaseOffset, int endPosition) {
        for (Point point : newestFirst) {
            if (point.countAfter <= count) {
                return true;
            }
            if (!point.spares(segmentBaseOffset, endPosition)) {
                return false;
            }
        }
        return newestFirst.size() < MAX_POINTS;
    }
}
