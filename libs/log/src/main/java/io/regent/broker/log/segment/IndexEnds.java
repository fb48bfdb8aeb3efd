package io.regent.broker.log.segment;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Optional;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.CorruptIndexException;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.OffsetPosition;
import org.apache.kafka.storage.internals.log.TimestampOffset;

/**
 * The last entries of a closed segment's indexes, read without mapping the files. An entry is absent if its index is
 * empty or missing.
 */
public record IndexEnds(Optional<OffsetPosition> position, Optional<TimestampOffset> time) {
    private static final int POSITION_BYTES = 8;
    private static final int TIME_BYTES = 12;

    public static IndexEnds of(LogSegment segment) throws IOException {
        long base = segment.baseOffset();
        return new IndexEnds(
                lastEntry(segment.offsetIndexFile(), POSITION_BYTES)
                        .map(entry -> new OffsetPosition(base + entry.getInt(), entry.getInt())),
                lastEntry(segment.timeIndexFile(), TIME_BYTES)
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
    public static IndexEnds requireWritten(LogSegment segment) throws IOException {
        IndexEnds ends = of(segment);
        // The first batch never gets an entry in the offset index.
        if (ends.position.filter(last -> last.position == 0).isPresent()) {
            throw new CorruptIndexException(segment.offsetIndexFile() + " ends in zeros");
        }
        long timestamp = ends.timestamp();
        if (timestamp <= 0 && (segment.timeIndexFile().length() > TIME_BYTES || beginsAfter(segment, timestamp))) {
            throw new CorruptIndexException(segment.timeIndexFile() + " lacks its last entry");
        }
        return ends;
    }

    private static boolean beginsAfter(LogSegment segment, long timestamp) {
        try {
            RecordBatch first = segment.log().firstBatch();
            return first != null && first.maxTimestamp() > timestamp;
        } catch (CorruptRecordException e) {
            // Damaged records say nothing about the index, and a rebuild would remove them.
            return false;
        }
    }

    /** Finds the offset after the segment's last batch. The offset index is mapped only if something is damaged. */
    public long nextOffsetOf(LogSegment segment) throws IOException {
        OffsetPosition indexed = position.orElse(new OffsetPosition(segment.baseOffset(), 0));
        Optional<LastBatch> last = LastBatch.find(segment, indexed.position, segment.size());
        return last.isPresent() && last.get().nextOffset() > indexed.offset
                ? last.get().nextOffset()
                : segment.readNextOffset();
    }

    /** The largest timestamp of the segment, according to its time index. */
    public long timestamp() {
        return time.map(last -> last.timestamp).orElse(RecordBatch.NO_TIMESTAMP);
    }
}
