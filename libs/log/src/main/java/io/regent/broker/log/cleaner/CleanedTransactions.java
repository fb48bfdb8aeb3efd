package io.regent.broker.log.cleaner;

import com.google.common.base.Suppliers;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.storage.internals.log.AbortedTxn;
import org.apache.kafka.storage.internals.log.TransactionIndex;

/**
 * Finds out, while a log is read from front to back, which batches belong to aborted transactions, and which
 * transaction markers have no records left. Used by one thread for one pass, which may begin at any batch. It never
 * removes a marker before the records.
 */
final class CleanedTransactions {

    /** Each producer's indexed aborts whose markers the pass has not passed, in the order of the log. */
    private final Supplier<Map<Long, Queue<AbortedTxn>>> aborts;

    /** The first offset that the pass has read of each producer's current transaction, oldest first. */
    private final Map<Long, Long> firstOffsets = new LinkedHashMap<>();

    private Optional<TransactionIndex> cleanedIndex = Optional.empty();

    private boolean hasSkipped;

    /** @param indexed is called at the first batch of a transaction, if there is any */
    CleanedTransactions(Supplier<List<AbortedTxn>> indexed) {
        aborts = Suppliers.memoize(() -> indexed.get().stream()
                .collect(Collectors.groupingBy(
                        AbortedTxn::producerId, Collectors.toCollection(() -> new ArrayDeque<>(1)))));
    }

    /**
     * Notes that the pass leaves a segment out, which may have records and markers of any transaction. All later
     * markers therefore stay, and keep their index entries.
     */
    void skipSegment() {
        hasSkipped = true;
    }

    boolean hasSkipped() {
        return hasSkipped;
    }

    /** Sets the index that receives the aborted transactions whose records remain after cleaning. */
    void writeTo(TransactionIndex index) {
        cleanedIndex = Optional.of(index);
    }

    /** Reads the next batch. @return whether it may be dropped as far as transactions are concerned */
    boolean canDiscard(RecordBatch batch) throws IOException {
        if (batch.isControlBatch()) {
            return canDiscardMarker(batch);
        }
        if (!batch.isTransactional()) {
            return false;
        }
        firstOffsets.putIfAbsent(batch.producerId(), batch.baseOffset());
        return isAborted(batch);
    }

    private boolean canDiscardMarker(RecordBatch batch) throws IOException {
        if (hasSkipped) {
            Optional<AbortedTxn> entry = entryOf(batch);
            if (entry.isPresent()) {
                cleanedIndex.orElseThrow().append(entry.get());
            }
            return false;
        }
        Iterator<Record> records = batch.iterator();
        if (!records.hasNext()) {
            // The marker itself was removed in an earlier pass; the batch only kept the producer's state.
            return true;
        }
        return switch (ControlRecordType.parse(records.next().key())) {
            case ABORT -> abortEnds(batch);
            case COMMIT -> firstOffsets.remove(batch.producerId()) == null;
            default -> false;
        };
    }

    /**
     * Returns whether an abort marker has no records left. Otherwise it stays for one more pass, and so does its index
     * entry. That entry is derived from the batches, which also restores one that an older cleaner has dropped.
     */
    private boolean abortEnds(RecordBatch marker) throws IOException {
        Long first = firstOffsets.remove(marker.producerId());
        if (first != null && cleanedIndex.isPresent()) {
            long stable = firstOffsets.values().stream().findFirst().orElse(marker.nextOffset());
            cleanedIndex.get().append(new AbortedTxn(marker.producerId(), first, marker.lastOffset(), stable));
        }
        return first == null;
    }

    private Optional<AbortedTxn> entryOf(RecordBatch marker) {
        return nextAbort(marker).filter(abort -> abort.lastOffset() == marker.lastOffset());
    }

    private boolean isAborted(RecordBatch batch) {
        return nextAbort(batch)
                .filter(abort -> abort.firstOffset() <= batch.lastOffset())
                .isPresent();
    }

    /** The first abort of the batch's producer that does not end before the batch. */
    private Optional<AbortedTxn> nextAbort(RecordBatch batch) {
        Queue<AbortedTxn> own = aborts.get().get(batch.producerId());
        if (own == null) {
            return Optional.empty();
        }
        while (!own.isEmpty() && own.peek().lastOffset() < batch.baseOffset()) {
            own.remove();
        }
        return Optional.ofNullable(own.peek());
    }
}
