package io.regent.broker.log.segment;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.util.List;
import org.apache.kafka.common.utils.OperatingSystem;
import org.apache.kafka.storage.internals.log.AbstractIndex;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.OffsetIndex;
import org.apache.kafka.storage.internals.log.TimestampOffset;

/** Gives the indexes of an active segment room for appends, and takes it away again. Called under the log's lock. */
public final class ActiveIndexes {
    private ActiveIndexes() {}

    /**
     * Gives an index its free space. segment.index.bytes may have changed since the index was written or opened. The
     * index must neither shrink below its contents nor outgrow the limit that it was opened with, because a truncation
     * resizes it to that limit.
     */
    public static void makeRoom(AbstractIndex index, LogConfig config) throws IOException {
        if (index.isFull()) {
            // After a failed mapping the index has its new length but no room, and would skip the same resizing.
            index.trimToValidSize();
        }
        index.resize(Math.max(Math.min(config.maxIndexSize, index.maxIndexSize()), index.sizeInBytes()));
        // A write through the mapping to a page that is not cached makes Linux fill its whole read-ahead window with
        // zeros, often 512 KB or more for each index. A plain read caches only a few pages.
        try (RandomAccessFile file = new RandomAccessFile(index.file(), "rw")) {
            if (file.length() < index.length()) {
                // The file was trimmed beneath its mapping when the segment was sealed.
                file.setLength(index.length());
            }
            file.seek(index.sizeInBytes());
            file.read();
        }
    }

    /**
     * Ends the offset index of a segment that is being closed with its last batch, if the index has room. In a
     * compacted log, nothing else would tell a file that has lost its end from one that the cleaner has shortened.
     */
    public static void indexLastBatch(LogSegment segment, long endOffset) throws IOException {
        OffsetIndex index = segment.offsetIndex();
        int indexed = index.lookup(index.lastOffset()).position;
        long limit = Math.min(endOffset, segment.baseOffset() + Integer.MAX_VALUE);
        try {
            LastBatch.find(segment, indexed, segment.size())
                    .filter(last -> last.start() > indexed && !index.isFull())
                    .filter(last -> index.lastOffset() + 1 < last.nextOffset() && last.nextOffset() <= limit)
                    .ifPresent(last -> index.append(last.nextOffset() - 1, last.start()));
        } catch (IOException unreadable) {
            // The scan or a read reports these bytes.
        }
    }

    /** Ends the time index with the largest timestamp, and both files with their last entries. */
    public static void trim(LogSegment active) throws IOException {
        TimestampOffset largest = active.readMaxTimestampAndOffsetSoFar();
        active.timeIndex().maybeAppend(largest.timestamp, largest.offset, true);
        for (AbstractIndex index : List.of(active.offsetIndex(), active.timeIndex())) {
            if (OperatingSystem.IS_WINDOWS || OperatingSystem.IS_ZOS) {
                index.trimToValidSize();
            } else {
                // The mapping stays, and no lookup reads beyond its entries. Resizing would leave it to the garbage
                // collector, so that thousands of logs could exhaust the mappings of the process.
                SegmentTruncation.truncateFile(index.file(), index.sizeInBytes());
            }
        }
    }
}
