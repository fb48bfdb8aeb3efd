package io.regent.broker.log.batch;

import io.regent.common.Blocking;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.storage.internals.log.LogConfig;

/**
 * Limits the heap that a producer's compressed records may take once they are decompressed. A batch of one megabyte can
 * hold gigabytes, and an allocation that only just fits would make another thread run out of memory. Thread-safe.
 */
public final class RecordHeapLimit {
    public static final String KEY = "regent.record.heap.percent";
    public static final int DEFAULT_PERCENT = 25;

    /** How many appends of equal size fit into the limit together. Larger ones run one at a time. */
    private static final int CONCURRENT_APPENDS = 16;

    private final Object largeAppend = new Object();
    private volatile long limitBytes;

    public RecordHeapLimit() {
        setPercent(DEFAULT_PERCENT);
    }

    /** Sets the limit as a share of the largest heap. With 0 there is no limit. */
    public void setPercent(int percent) {
        setBytes(percent == 0 ? Long.MAX_VALUE : Runtime.getRuntime().maxMemory() / 100 * percent);
    }

    public void setBytes(long bytes) {
        limitBytes = bytes;
    }

    /**
     * Runs the append of a producer's records, if they are within the limit.
     *
     * @throws RecordTooLargeException if they are not
     * @throws org.apache.kafka.common.InvalidRecordException if a record has another size than it declares
     */
    public <T> T admit(CheckedRecords checked, LogConfig config, Supplier<T> append) {
        long limit = limitBytes;
        long bytes = 0;
        for (RecordBatch batch : checked.batches()) {
            try {
                bytes += DecompressedSize.measure(batch, isReadAsAWhole(batch, config), limit - bytes);
            } catch (OutOfMemoryError e) {
                // Snappy decompresses a whole block before its first byte can be read.
                throw UnreadableRecords.tooLargeForMemory(e);
            }
            if (bytes > limit) {
                throw new RecordTooLargeException("The decompressed records need at least " + bytes
                        + " bytes of the broker's heap at once, and " + KEY + " allows " + limit);
            }
        }
        if (bytes <= limit / CONCURRENT_APPENDS) {
            return append.get();
        }
        Blocking.begins();
        synchronized (largeAppend) {
            return append.get();
        }
    }

    /** Whether all records of the batch will be in memory together: in a conversion, or later in the cleaner. */
    private static boolean isReadAsAWhole(RecordBatch batch, LogConfig config) {
        return batch.magic() < RecordBatch.MAGIC_VALUE_V2 || !UsualBatch.keepsCodec(batch, config) || config.compact;
    }
}
