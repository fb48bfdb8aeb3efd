package io.regent.broker.standby;

import io.regent.broker.log.reader.SequentialLogReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;

/**
 * Compacts batches in memory, to the last committed record of each key and the records of open transactions. Tombstones
 * stay, since that of a classic group also ends a modern group of the same name. Not thread-safe.
 */
final class LastValues {
    private final Map<ByteBuffer, KeptRecord> committed = new HashMap<>();
    private final Map<Long, Map<ByteBuffer, KeptRecord>> openByProducer = new HashMap<>();
    private long heapBytes;
    private long tombstones;

    /**
     * @return the number of records in the batch
     * @throws InvalidRecordException for a record that no coordinator writes
     */
    int add(RecordBatch batch) {
        return SequentialLogReader.forEachRecord(batch, entry -> add(batch, entry));
    }

    private void add(RecordBatch batch, Record entry) {
        if (batch.isControlBatch()) {
            end(batch.producerId(), ControlRecordType.parse(entry.key()));
        } else if (entry.hasKey() && !batch.hasProducerId()) {
            KeptRecord kept = KeptRecord.copyOf(entry, ProducerIdAndEpoch.NONE);
            keep(committed, kept);
            if (!kept.hasValue()) {
                openByProducer.values().forEach(open -> forget(open.remove(kept.key())));
            }
        } else if (entry.hasKey() && entry.hasValue() && batch.isTransactional()) {
            keep(
                    openByProducer.computeIfAbsent(batch.producerId(), first -> new HashMap<>()),
                    KeptRecord.copyOf(entry, new ProducerIdAndEpoch(batch.producerId(), batch.producerEpoch())));
        } else {
            throw new InvalidRecordException("The record at offset " + entry.offset() + " is not a coordinator's");
        }
    }

    private void end(long producerId, ControlRecordType marker) {
        boolean commits = marker == ControlRecordType.COMMIT;
        if (!openByProducer.containsKey(producerId) || !(commits || marker == ControlRecordType.ABORT)) {
            return;
        }
        openByProducer.remove(producerId).forEach((key, pending) -> {
            forget(pending);
            // As in compaction, the place of the record decides, and not that of its marker.
            KeptRecord current = committed.get(key);
            if (commits && (current == null || current.offset() < pending.offset())) {
                keep(committed, pending.committed());
            }
        });
    }

    private void keep(Map<ByteBuffer, KeptRecord> records, KeptRecord kept) {
        heapBytes += kept.heapBytes();
        tombstones += kept.hasValue() ? 0 : 1;
        forget(records.put(kept.key(), kept));
    }

    private void forget(KeptRecord removed) {
        if (removed != null) {
            heapBytes -= removed.heapBytes();
            tombstones -= removed.hasValue() ? 0 : 1;
        }
    }

    List<KeptRecord> inLogOrder() {
        List<KeptRecord> all = new ArrayList<>(committed.values());
        openByProducer.values().forEach(open -> all.addAll(open.values()));
        all.sort(Comparator.comparingLong(KeptRecord::offset));
        return all;
    }

    long heapBytes() {
        return heapBytes;
    }

    long tombstones() {
        return tombstones;
    }
}
