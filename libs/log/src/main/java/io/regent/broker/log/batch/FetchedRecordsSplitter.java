package io.regent.broker.log.batch;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.storage.internals.log.LogConfig;

/**
 * Splits records that a follower fetched into pieces that fit into a segment. A fetch may return more than
 * segment.bytes, as the leader's segments may be older than that setting, and more batches than a small index has
 * entries for. Pure functions.
 */
public final class FetchedRecordsSplitter {
    private FetchedRecordsSplitter() {}

    /** Returns the pieces in order. A batch that exceeds the limit by itself becomes a separate piece. */
    public static List<MemoryRecords> of(MemoryRecords records, LogConfig config) {
        int limit = limit(config);
        if (records.sizeInBytes() <= limit) {
            return List.of(records);
        }
        List<MemoryRecords> pieces = new ArrayList<>();
        int from = 0;
        int to = 0;
        for (RecordBatch batch : records.batches()) {
            if (to > from && to - from + batch.sizeInBytes() > limit) {
                pieces.add(BatchChecks.slice(records, from, to));
                from = to;
            }
            to += batch.sizeInBytes();
        }
        pieces.add(BatchChecks.slice(records, from, to));
        return List.copyOf(pieces);
    }

    private static int limit(LogConfig config) {
        return (int) Math.min(config.segmentSize, IndexRoom.recordBytesFor(config.maxIndexSize, config.indexInterval));
    }
}
