package io.regent.broker.log;

import io.regent.common.Invariant;
import java.util.Collection;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.apache.kafka.storage.internals.log.CompletedTxn;
import org.apache.kafka.storage.internals.log.LogOffsetMetadata;
import org.apache.kafka.storage.internals.log.LogSegments;
import org.apache.kafka.storage.internals.log.TxnMetadata;

/**
 * The transactions that hold back a log's last stable offset. A transaction is open from its first batch to its marker,
 * and then decided until the high watermark has passed that marker. All maps are keyed by first offset.
 *
 * <p>The high watermark moves without the partition log's lock. So the lock of {@link Watermarks} suffices for
 * {@link #dropDecidedBelow} and {@link #firstUnstable}, and all other changes need both locks.
 */
final class UnstableTransactions {
    private record Decided(LogOffsetMetadata start, long markerOffset) {}

    private final NavigableMap<Long, TxnMetadata> open = new TreeMap<>();
    private final NavigableMap<Long, Decided> decided = new TreeMap<>();

    /** When each open transaction began, on the monotonic clock, since clients' timestamps cannot be trusted. */
    private final NavigableMap<Long, Long> sinceMsByFirstOffset = new TreeMap<>();

    private volatile OptionalLong oldestSinceMs = OptionalLong.empty();

    void begin(TxnMetadata transaction, long nowMs) {
        open.put(transaction.firstOffset.messageOffset, transaction);
        sinceMsByFirstOffset.putIfAbsent(transaction.firstOffset.messageOffset, nowMs);
        publish();
    }

    void decide(CompletedTxn ended) {
        TxnMetadata begun = open.remove(ended.firstOffset);
        Invariant.check(begun != null, "Only an open transaction can end, but %s is not open", ended);
        decided.put(ended.firstOffset, new Decided(begun.firstOffset, ended.lastOffset));
        sinceMsByFirstOffset.remove(ended.firstOffset);
        publish();
    }

    /** Drops the transactions whose markers are below the offset. */
    void dropDecidedBelow(long offset) {
        if (hasDecided()) {
            decided.values().removeIf(transaction -> transaction.markerOffset() < offset);
        }
    }

    boolean hasDecided() {
        return !decided.isEmpty();
    }

    /** Returns the open transactions in the order of the log. */
    Collection<TxnMetadata> open() {
        return open.values();
    }

    /** Returns the first offset of the earliest open transaction that does not belong to the given producer. */
    OptionalLong firstOpenExcept(long producerId) {
        for (TxnMetadata transaction : open.values()) {
            if (transaction.producerId != producerId) {
                return OptionalLong.of(transaction.firstOffset.messageOffset);
            }
        }
        return OptionalLong.empty();
    }

    /** Returns the start of the earliest transaction, whether it is open or decided. */
    Optional<LogOffsetMetadata> firstUnstable() {
        if (hasDecided() && open.lowerKey(decided.firstKey()) == null) {
            return Optional.of(decided.firstEntry().getValue().start());
        }
        return open.isEmpty() ? Optional.empty() : Optional.of(open.firstEntry().getValue().firstOffset);
    }

    /** Removes all transactions. Their ages stay until {@link #dropUnusedAges}, so a replayed one keeps its age. */
    void clear() {
        open.clear();
        decided.clear();
    }

    void dropUnusedAges() {
        sinceMsByFirstOffset.keySet().retainAll(open.keySet());
        publish();
    }

    /** Backdates each open transaction to the last write of the segment where it began, as no file stores its age. */
    void dateBy(LogSegments segments, long wallClockMs, long nowMs) {
        sinceMsByFirstOffset.replaceAll((firstOffset, sinceMs) -> segments.floorSegment(firstOffset)
                .or(segments::firstSegment)
                .map(segment -> Math.min(sinceMs, nowMs - (wallClockMs - segment.lastModified())))
                .orElse(sinceMs));
        publish();
    }

    /** Returns the first open transaction's age, or 0. It takes no lock, so that a stalled disk cannot block it. */
    long oldestMs(long nowMs) {
        return nowMs - oldestSinceMs.orElse(nowMs);
    }

    private void publish() {
        oldestSinceMs = sinceMsByFirstOffset.isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(sinceMsByFirstOffset.firstEntry().getValue());
    }
}
