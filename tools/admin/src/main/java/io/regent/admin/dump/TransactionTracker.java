package io.regent.admin.dump;

import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.record.RecordBatch;

/**
 * Tracks the transactions that are certainly open after the batches that were read. Retention and compaction can hide a
 * transaction or its first batches, so these give only an upper bound of the stable offset. One thread.
 */
final class TransactionTracker {
    /** Bounds the memory to about 10 MB. Further transactions are ignored. */
    private static final int MAX_TRANSACTIONS = 100_000;

    /** The first offset of each transaction by its producer's id, oldest first. */
    private Map<Long, Long> firstOffsets = new LinkedHashMap<>();

    private long nextOffset;

    void add(RecordBatch batch, long baseOffset) {
        // The skipped offsets may be those of a missing segment or a damaged batch, with any transaction's marker.
        if (baseOffset != nextOffset) {
            firstOffsets = new LinkedHashMap<>();
        }
        nextOffset = batch.nextOffset();
        if (batch.isControlBatch()) {
            firstOffsets.remove(batch.producerId());
        } else if (batch.isTransactional() && firstOffsets.size() < MAX_TRANSACTIONS) {
            firstOffsets.putIfAbsent(batch.producerId(), baseOffset);
        }
    }

    /** The highest stable offset that the log can have had after the last batch. */
    long maxStableOffset() {
        return firstOffsets.values().stream().findFirst().orElse(nextOffset);
    }
}
