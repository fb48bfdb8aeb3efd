package io.regent.broker.log.segment;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.CorruptIndexException;
import org.apache.kafka.storage.internals.log.LogFileUtils;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.OffsetIndex;
import org.apache.kafka.storage.internals.log.OffsetPosition;
import org.apache.kafka.storage.internals.log.TimestampOffset;

/**
 * The last entries of a closed segment's indexes, read without mapping the files. An entry is absent if its index is
 * empty or missing.
 */
public record IndexEnds(Optional<OffsetPosition> position, Optional<TimestampOffset> time) {
    public static final IndexEnds NONE = new IndexEnds(Optional.empty(), Optional.empty());

    private static final int POSITION_BYTES = 8;
    private static final int TIME_BYTES = 12;

    public static IndexEnds of(LogSegment segment) throws IOException {
        return of(segment.offsetIndexFile(), segment.timeIndexFile(), segment.baseOffset());
    }

    /** Reads the indexes of a segment that is not open. */
    public static IndexEnds of(File dir, long base) throws IOException {
        return of(LogFileUtils.offsetIndexFile(dir, base), LogFileUtils.timeIndexFile(dir, base), base);
    }

    /** Reads the indexes of a segment whose files are marked as deleted. */
    public static IndexEnds ofDeleted(File dir, long base) throws IOException {
        return of(
                LogFileUtils.offsetIndexFile(dir, base, LogFileUtils.DELETED_FILE_SUFFIX),
                LogFileUtils.timeIndexFile(dir, base, LogFileUtils.DELETED_FILE_SUFFIX),
                base);
    }

    /** Takes the entries from the mapped indexes, for a segment whose files may be renamed meanwhile. */
    public static IndexEnds mapped(LogSegment segment) throws IOException {
        OffsetIndex offsets = segment.offsetIndex();
        return new IndexEnds(
                Optional.of(offsets.lookup(offsets.baseOffset() + Integer.MAX_VALUE))
                        .filter(last -> last.position != 0),
                Optional.of(segment.timeIndex().lastEntry())
                        .filter(last -> last.timestamp != RecordBatch.NO_TIMESTAMP));
    }

    private static IndexEnds of(File offsetIndex, File timeIndex, long base) throws IOException {
        return new IndexEnds(
                lastEntry(offsetIndex, POSITION_BYTES)
                        .map(entry -> new OffsetPosition(base + entry.getInt(), entry.getInt())),
                lastEntry(timeIndex, TIME_BYTES)
                        .map(entry -> new TimestampOffset(entry.getLong(), base + entry.getInt())));
    }

    private static Optional<ByteBuffer> lastEntry(File index, int entryBytes) throws IOException {
        long entries = index.length() / entryBytes;
        if (entries == 0) {
            return Optional.empty();
        }
        try (FileChannel channel = FileChannel.open(index.toPath())) {
            ByteBuffer entry = ByteBuffer.allocate(entryBytes);
            Utils.readFullyOrFail(channel, entry, (entries - 1) * entryBytes, "the last entry of " + index);
            return Optional.of(entry.flip());
        }
    }

    /**
     * Checks for indexes that Kafka or an earlier release has closed without a flush.
     *
     * @throws CorruptIndexException if an index ends in zeros, or the time index lacks all its entries
     */
    public void requireWritten(LogSegment segment) {
        // The first batch never gets an entry in the offset index.
        if (position.filter(last -> last.position == 0).isPresent()) {
            throw new CorruptIndexException(segment.offsetIndexFile() + " ends in zeros");
        }
        long timestamp = timestamp();
        if (timestamp <= 0 && (segment.timeIndexFile().length() > TIME_BYTES || beginsAfter(segment, timestamp))) {
            throw new CorruptIndexException(segment.timeIndexFile() + " lacks its last entry");
        }
    }

    private static boolean beginsAfter(LogSegment segment, long timestamp) {
        try {
            RecordBatch first = segment.log().firstBatch();
            return first != null && first.maxTimestamp() > timestamp;
        } catch (CorruptRecordException e) {
            // Damaged records say nothing about the index.
            return false;
        }
    }

    /** Finds the offset after the segment's last batch. It is empty if the headers or these entries are damaged. */
    public OptionalLong nextOffsetOf(LogSegment segment) throws IOException {
        return LastBatch.find(segment, position.map(last -> last.position).orElse(0), segment.size()).stream()
                .mapToLong(LastBatch::nextOffset)
                .filter(next -> next >= segment.baseOffset() && lieBelow(next))
                .findFirst();
    }

    /** Whether both entries name offsets below this one. */
    public boolean lieBelow(long offset) {
        return position.map(last -> last.offset < offset).orElse(true)
                && time.map(last -> last.offset < offset).orElse(true);
    }

    /** Whether either entry names this offset. */
    public boolean names(long offset) {
        return position.filter(last -> last.offset == offset).isPresent()
                || time.filter(last -> last.offset == offset).isPresent();
    }

    /** The largest timestamp of the segment, according to its time index. */
    public long timestamp() {
        return time.map(last -> last.timestamp).orElse(RecordBatch.NO_TIMESTAMP);
    }
}
