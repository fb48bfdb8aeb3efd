package io.regent.broker.log;

import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The elapsed times at which the checks of retention first saw a log reach the ends of its segments. The keys are
 * offsets, so the ages outlast a compaction. A truncation voids them, since its offsets are used again. Immutable.
 */
record SegmentAges(NavigableMap<Long, Long> sinceMs, int truncations, long nowMs) {
    static final SegmentAges NONE = new SegmentAges(new TreeMap<>(), 0, 0);

    /** The caller holds the log's lock. */
    SegmentAges next(SegmentStore store) {
        long elapsedMs = store.environment().clock().elapsedMs();
        NavigableMap<Long, Long> ends = new TreeMap<>();
        store.segments().baseOffsets().forEach(offset -> ends.put(offset, elapsedMs));
        ends.put(store.endOffset(), elapsedMs);
        ends.replaceAll(
                (end, ms) -> covers(store, end) ? sinceMs.ceilingEntry(end).getValue() : ms);
        return new SegmentAges(ends, store.truncations(), elapsedMs);
    }

    /** Returns for how long this process has certainly kept all records before the offset. */
    long keptMs(SegmentStore store, long endOffset) {
        return covers(store, endOffset)
                ? nowMs - sinceMs.ceilingEntry(endOffset).getValue()
                : 0;
    }

    private boolean covers(SegmentStore store, long endOffset) {
        return truncations == store.truncations() && sinceMs.ceilingKey(endOffset) != null;
    }
}
