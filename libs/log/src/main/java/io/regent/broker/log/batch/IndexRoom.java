package io.regent.broker.log.batch;

import org.apache.kafka.common.record.LegacyRecord;
import org.apache.kafka.common.record.Records;

/** Upper bounds on what records need of a segment's indexes, for a value of index.interval.bytes. Pure functions. */
public final class IndexRoom {
    private static final int SMALLEST_BATCH = Records.LOG_OVERHEAD + LegacyRecord.RECORD_OVERHEAD_V0;

    /** The size of a time index entry, which is larger than an offset index entry. */
    private static final int ENTRY_BYTES = 12;

    private IndexRoom() {}

    /** How many entries an append of several batches may add. */
    public static long entriesFor(long recordBytes, int interval) {
        return 1 + recordBytes / bytesPerEntry(interval);
    }

    /** The size of an index for a whole segment. A time index keeps its last entry for the roll. */
    public static long bytesFor(long recordBytes, int interval) {
        return (entriesFor(recordBytes, interval) + 1) * ENTRY_BYTES;
    }

    /** How many bytes of records the empty indexes of a new segment can take. */
    static long recordBytesFor(int indexBytes, int interval) {
        return Math.max(0, indexBytes / ENTRY_BYTES - 2L) * bytesPerEntry(interval);
    }

    private static long bytesPerEntry(int interval) {
        return Math.max(interval + 1L, SMALLEST_BATCH);
    }
}
