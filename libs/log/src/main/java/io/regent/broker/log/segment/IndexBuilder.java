package io.regent.broker.log.segment;

import java.io.DataOutput;
import java.io.IOException;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.storage.internals.log.TimestampOffset;

/**
 * Derives the entries of a segment's offset index and time index from its batches, as Kafka's recovery does, and writes
 * them in the format of those files. Used by one thread.
 */
public final class IndexBuilder {
    private final long baseOffset;
    private final int intervalBytes;
    private final DataOutput offsets;
    private final DataOutput times;
    private TimestampOffset largest = TimestampOffset.UNKNOWN;
    private long indexedTimestamp = RecordBatch.NO_TIMESTAMP;
    private int indexedPosition;

    public IndexBuilder(long baseOffset, int intervalBytes, DataOutput offsets, DataOutput times) {
        this.baseOffset = baseOffset;
        this.intervalBytes = intervalBytes;
        this.offsets = offsets;
        this.times = times;
    }

    /** Continues indexes whose last entries have this position and this timestamp. */
    public void resume(int position, long timestamp, TimestampOffset largestSoFar) {
        indexedPosition = position;
        indexedTimestamp = timestamp;
        largest = largestSoFar;
    }

    public void add(BatchHeader batch) throws IOException {
        if (batch.maxTimestamp() > largest.timestamp) {
            largest = new TimestampOffset(batch.maxTimestamp(), batch.lastOffset());
        }
        if (batch.position() - indexedPosition > intervalBytes) {
            offsets.writeInt(Math.toIntExact(batch.lastOffset() - baseOffset));
            offsets.writeInt(batch.position());
            indexedPosition = batch.position();
            indexLargest();
        }
    }

    /** Gives the time index an entry for the largest timestamp so far, with which a finished one must end. */
    public void indexLargest() throws IOException {
        if (largest.timestamp > indexedTimestamp) {
            times.writeLong(largest.timestamp);
            times.writeInt(Math.toIntExact(largest.offset - baseOffset));
            indexedTimestamp = largest.timestamp;
        }
    }

    /** Returns the largest timestamp so far, with the last offset of the first batch that has it. */
    public TimestampOffset largest() {
        return largest;
    }
}
