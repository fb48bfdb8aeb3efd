package io.regent.broker.log;

import io.regent.broker.log.segment.TransactionIndexReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.storage.internals.log.AbortedTxn;
import org.apache.kafka.storage.internals.log.LogSegment;

/**
 * Searches the transaction indexes of a log. Any thread may call it, without a lock.
 *
 * <p>An abort is indexed in the segment of its marker, which may lie far behind its records. Each entry has a stable
 * offset, below which no later entry begins, so the search ends at the first entry that is stable up to the wanted
 * bound. A right stable offset never exceeds the offset after the marker. The followers of Kafka and of Regent 1.1.0
 * and older write higher ones, which are limited to that offset here. Their indexes thus need no repair.
 *
 * <p>Those followers also count transactions that begin later in the same fetch.
 *
 * <p>Replicas can have different last stable offsets in two cases, in which no consumer gets an aborted record. A new
 * copy does not know of an open transaction whose records were deleted. And after a restart, a transaction counts as
 * ended even if its marker is still above the high watermark; its coordinator has decided it by then.
 */
final class AbortedTransactions {
    private AbortedTransactions() {}

    /**
     * Finds the aborted transactions that overlap a range of offsets.
     *
     * @param first the segment in which the search begins
     * @return empty if a segment was replaced or removed meanwhile, since entries may then have been missed
     */
    static Optional<List<AbortedTxn>> find(SegmentStore store, LogSegment first, long fromOffset, long upperBound) {
        List<AbortedTxn> found = new ArrayList<>();
        Optional<LogSegment> next = Optional.of(first);
        while (next.isPresent()) {
            LogSegment segment = next.get();
            boolean isComplete = TransactionIndexReader.readFrom(segment.txnIndex(), fromOffset, entry -> {
                if (entry.lastOffset() >= fromOffset && entry.firstOffset() < upperBound) {
                    found.add(entry);
                }
                return stableOffsetOf(entry) >= upperBound;
            });
            next = isComplete ? Optional.empty() : store.segments().higherSegment(segment.baseOffset());
            // The cleaner replaces a segment before it removes those that it has merged into it.
            if (!store.holds(segment)) {
                return Optional.empty();
            }
        }
        // A closed index looks empty.
        store.status().requireOpen();
        return Optional.of(found);
    }

    private static long stableOffsetOf(AbortedTxn entry) {
        return Math.min(entry.lastStableOffset(), entry.lastOffset() + 1);
    }
}
