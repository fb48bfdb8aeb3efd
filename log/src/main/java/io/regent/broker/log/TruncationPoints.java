package io.regent.broker.log;

import java.util.List;
import java.util.stream.Stream;

/** Where a log was last truncated, so that slices below those points stay valid. Immutable. */
record TruncationPoints(List<Point> newestFirst) {
    /** A follower finds its leader's epoch in a few steps. A slice that is older than all remembered points is invalid. */
    static final int MAX_POINTS = 8;

    static final TruncationPoints NONE = new TruncationPoints(List.of());

    /**
     * The first byte that a truncation removes.
     *
     * @param countAfter the value of {@link SegmentStore#truncations} once it is complete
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

    /** Whether a segment's bytes up to a position are what they were at the given count of truncations. */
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
