package io.regent.broker.log.segment;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.TimeIndex;
import org.apache.kafka.storage.internals.log.TimestampOffset;

/** Reads the batches of a segment, and works out the time index that they should have. Used by one thread. */
public final class TimeIndexScan {
    /** The entries are kept in memory, so there is at most one for each page of records. */
    private static final int MIN_INTERVAL_BYTES = 4096;

    private final LogSegment segment;
    private final ByteArrayOutputStream entries = new ByteArrayOutputStream();
    private final IndexBuilder indexes;
    private int position;
    private long nextOffset;
    private int matchingEntries;

    public TimeIndexScan(LogSegment segment, int position, int intervalBytes) {
        this.segment = segment;
        this.position = position;
        this.nextOffset = segment.baseOffset();
        this.indexes = new IndexBuilder(
                nextOffset,
                Math.max(intervalBytes, MIN_INTERVAL_BYTES),
                new DataOutputStream(OutputStream.nullOutputStream()),
                new DataOutputStream(entries));
    }

    /**
     * Continues up to a position at which a batch ends.
     *
     * @throws CorruptRecordException at the first damaged batch
     */
    public void readTo(int end) throws IOException {
        var extent = new SegmentWalk.Extent(segment.baseOffset(), segment.baseOffset() + Integer.MAX_VALUE + 1L, end);
        SegmentWalk walk = SegmentWalk.toFirstDamage(
                segment.log().channel()::read, extent, position, nextOffset, ByteBuffer.allocate(0));
        while (walk.hasNext()) {
            if (!(walk.next() instanceof SegmentWalk.Sound sound)) {
                throw new CorruptRecordException("The batch at position " + position + " is damaged");
            }
            long before = largestTimestamp();
            indexes.add(sound.header());
            if (largestTimestamp() > before) {
                compareNextEntry(indexes.largest());
            }
            position = walk.position();
            nextOffset = walk.nextOffset();
        }
    }

    /** An entry with too low an offset only makes a lookup begin earlier, so it counts as matching. */
    private void compareNextEntry(TimestampOffset largest) throws IOException {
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

    public long largestTimestamp() {
        return indexes.largest().timestamp;
    }

    /** How many leading entries of the present index the batches have confirmed. */
    public int matchingEntries() {
        return matchingEntries;
    }

    /** Writes the index as a new file, because readers may still have the old file mapped. */
    public void writeIndex() throws IOException {
        indexes.indexLargest();
        File file = segment.timeIndexFile();
        Files.deleteIfExists(file.toPath());
        try (IndexWriter writer = new IndexWriter(file, 0)) {
            entries.writeTo(writer.entries());
        }
    }
}
