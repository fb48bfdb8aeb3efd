package io.regent.broker.log;

import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.storage.internals.log.LogSegments;

/**
 * Since when a log has had each of its open transactions, on the broker's monotonic clock. The timestamps of records
 * cannot show that, because clients choose them. Called under the partition log's lock, except for {@link #oldestMs}.
 */
final class TransactionAges {
    private final NavigableMap<Long, Long> sinceMsByFirstOffset = new TreeMap<>();
    private volatile OptionalLong oldestSinceMs = OptionalLong.empty();

    /** A transaction that is replayed after a truncation keeps its age. */
    void opened(long firstOffset, long nowMs) {
        sinceMsByFirstOffset.putIfAbsent(firstOffset, nowMs);
        publish();
    }

    void ended(long firstOffset) {
        sinceMsByFirstOffset.remove(firstOffset);
        publish();
    }

    void clear() {
        sinceMsByFirstOffset.clear();
        publish();
    }

    /** Drops the transactions that a truncation has removed. */
    void retain(Set<Long> firstOffsets) {
        sinceMsByFirstOffset.keySet().retainAll(firstOffsets);
        publish();
    }

    /** No file stores the age, but a transaction is at least as old as the last write to the segment where it began. */
    void dateBy(LogSegments segments, long wallClockMs, long nowMs) {
        sinceMsByFirstOffset.replaceAll((firstOffset, sinceMs) -> segments.floorSegment(firstOffset)
                .or(segments::firstSegment)
                .map(segment -> Math.min(sinceMs, nowMs - (wallClockMs - segment.lastModified())))
                .orElse(sinceMs));
        publish();
    }

    /** The age of the first open transaction, or 0 without one. It takes no lock, which a stalled disk could hold. */
    long oldestMs(long nowMs) {
        return nowMs - oldestSinceMs.orElse(nowMs);
    }

    private void publish() {
        oldestSinceMs = sinceMsByFirstOffset.isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(sinceMsByFirstOffset.firstEntry().getValue());
    }
}
