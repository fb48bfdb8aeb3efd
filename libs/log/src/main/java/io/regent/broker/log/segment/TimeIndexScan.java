package io.regent.broker.log.segment;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.TimeIndex;
import org.apache.kafka.storage.internals.log.TimestampOffset;

/** Reads the batches of a segment, and works out the time index that they should have. Used by one thread. */
public final class TimeIndexScan {
    private static final int CHUNK_BYTES = 256 * 1024;

    /** The entries are kept in memory, so there is at most one for each page of records. */
    private static final int MIN_INTERVAL_BYTES = 4096;

    private final LogSegment segment;
    private final int intervalBytes;
    private final List<TimestampOffset> entries = new ArrayList<>();
    private TimestampOffset largest = TimestampOffset.UNKNOWN;
    private int position;
    private int indexedPosition;
    private int matchingEntries;

    public TimeIndexScan(LogSegment segment, int position, int intervalBytes) {
        this.segment = segment;
        this.position = position;
        this.indexedPosition = position;
        this.intervalBytes = Math.max(intervalBytes, MIN_INTERVAL_BYTES);
    }

    /** Continues up to a position at which a batch ends. */
    public void readTo(int end) throws IOException {
        SegmentChunks chunks = new SegmentChunks(Math.min(end - position, CHUNK_BYTES));
        while (position < end) {
            for (RecordBatch batch : chunks.read(segment.log(), position).batches()) {
                if (position < end) {
                    add(batch);
                }
            }
        }
    }

    private void add(RecordBatch batch) throws IOException {
        batch.ensureValid();
        if (batch.maxTimestamp() > largest.timestamp) {
            largest = new TimestampOffset(batch.maxTimestamp(), batch.lastOffset());
            compareNextEntry();
        }
        if (position - indexedPosition > intervalBytes) {
            indexLargest();
            indexedPosition = position;
        }
        position += batch.sizeInBytes();
    }

    /** An entry with too low an offset only makes a lookup begin earlier, so it counts as matching. */
    private void compareNextEntry() throws IOException {
        TimeIndex index = segment.timeIndex();
        if (matchingEntries < index.entries()) {
            TimestampOffset entry = index.entry(matchingEntries);
            if (entry.timestamp == largest.timestamp
                    && entry.offset >= segment.baseOffset()
                    && entry.offset <= largest.offset) {
                matchingEntries++;
            }
        }
    }

    private void indexLargest() {
        if (largest.timestamp > (entries.isEmpty() ? RecordBatch.NO_TIMESTAMP : entries.getLast().timestamp)) {
            entries.add(largest);
        }
    }

    public long largestTimestamp() {
        return largest.timestamp;
    }

    /** How many leading entries of the present index the batches have confirmed. */
    public int matchingEntries() {
        return matchingEntries;
    }

    /** Writes the index as a new file, because readers may still have the old file mapped. */
    public void writeIndex() throws IOException {
        indexLargest();
        File file = segment.timeIndexFile();
        Files.deleteIfExists(file.toPath());
        try (IndexWriter writer = new IndexWriter(file)) {
            for (TimestampOffset entry : entries) {
                writer.appendTimestamp(entry.timestamp, Math.toIntExact(entry.offset - segment.baseOffset()));
            }
        }
    }
}
