package io.regent.broker.log.batch;

import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.MutableRecordBatch;
import org.apache.kafka.storage.internals.log.LogAppendInfo;

/**
 * Whole batches whose headers were checked. They share their bytes with the records that arrived.
 *
 * @param batches the batches of {@code records}, kept so that an append need not parse them again
 */
public record CheckedRecords(
        MemoryRecords records, Iterable<MutableRecordBatch> batches, int batchCount, LogAppendInfo info) {
    /** Returns the first batch. The records must not be empty. */
    public MutableRecordBatch first() {
        return batches.iterator().next();
    }

    public CheckedRecords with(LogAppendInfo other) {
        return new CheckedRecords(records, batches, batchCount, other);
    }
}
