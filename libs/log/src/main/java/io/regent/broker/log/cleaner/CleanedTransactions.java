package io.regent.broker.log.cleaner;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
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
    private final Map<Long, Queue<AbortedTxn>> aborts = new HashMap<>();

    /** The first offset that the pass has read of each producer's current transaction, oldest first. */
    private final Map<Long, Long> firstOffsets = new LinkedHashMap<>();

    private Optional<TransactionIndex> cleanedIndex = Optional.empty();

    void add(Collection<AbortedTxn> aborted) {
        for (AbortedTxn each : aborted) {
            aborts.computeIfAbsent(each.producerId(), id -> new ArrayDeque<>(1)).add(each);
        }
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

    private boolean isAborted(RecordBatch batch) {
        Queue<AbortedTxn> own = aborts.get(batch.producerId());
        if (own == null) {
            return false;
        }
        while (!own.isEmpty() && own.peek().lastOffset() < batch.baseOffset()) {
            own.remove();
        }
        return !own.isEmpty() && own.peek().firstOffset() <= batch.lastOffset();
    }
}
