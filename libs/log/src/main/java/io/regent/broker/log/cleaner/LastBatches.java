package io.regent.broker.log.cleaner;

import io.regent.broker.log.PartitionLog;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.storage.internals.log.LastRecord;

/**
 * Finds the batches that a pass keeps even without records, because a copy or a replay of the log takes the producers'
 * last sequence numbers and epochs from them. Used by one thread for one pass.
 *
 * <p>A producer's last batch may be above the high watermark, and then a truncation may remove it. In that case its
 * last batch in the dirty part stays, or all its batches if it has none there.
 */
final class LastBatches {
    private final Map<Long, LastRecord> lastRecords = new HashMap<>();

    /** The offset from which batches stay, for each producer whose last batch may be truncated. */
    private final Map<Long, Long> keptFrom = new HashMap<>();

    LastBatches(PartitionLog log) {
        long highWatermark = log.highWatermark();
        log.producers().active().forEach((producerId, entry) -> {
            long offset = entry.lastDataOffset();
            if (offset >= highWatermark) {
                keptFrom.put(producerId, 0L);
            }
            lastRecords.put(
                    producerId,
                    new LastRecord(
                            offset >= 0 ? OptionalLong.of(offset) : OptionalLong.empty(), entry.producerEpoch()));
        });
    }

    /** Notes the next batch of the dirty part. */
    void note(RecordBatch batch) {
        if (!batch.isControlBatch()) {
            keptFrom.replace(batch.producerId(), batch.lastOffset());
        }
    }

    boolean contains(RecordBatch batch) {
        LastRecord last = lastRecords.get(batch.producerId());
        if (last == null) {
            return false;
        }
        if (batch.isControlBatch()) {
            return last.lastDataOffset.isEmpty() && batch.producerEpoch() == last.producerEpoch;
        }
        return batch.lastOffset()
                >= keptFrom.getOrDefault(batch.producerId(), last.lastDataOffset.orElse(Long.MAX_VALUE));
    }
}
