package io.regent.broker.log;

import io.regent.broker.log.batch.IndexRoom;
import java.io.File;
import java.io.IOException;
import org.apache.kafka.common.record.FileRecords;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.LazyIndex;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogFileUtils;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.TransactionIndex;

/**
 * Opens segments that cannot be rolled when an index is full: those found on disk, and those that the cleaner writes.
 * Their records may have been written under another segment.index.bytes or index.interval.bytes, so their indexes may
 * be larger than configured. Stateless.
 */
final class SegmentOpener {
    private SegmentOpener() {}

    static LogSegment existing(File dir, long baseOffset, LogConfig config, Time time) throws IOException {
        FileRecords records = FileRecords.open(LogFileUtils.logFile(dir, baseOffset), true, 0, false);
        long present = Math.max(
                LogFileUtils.offsetIndexFile(dir, baseOffset).length(),
                LogFileUtils.timeIndexFile(dir, baseOffset).length());
        long indexBytes = Math.max(present, IndexRoom.bytesFor(records.sizeInBytes(), config.indexInterval));
        return open(records, baseOffset, "", config, indexBytes, time);
    }

    /** @param sourceBytes the size of the segments whose batches will be copied into the new segment */
    static LogSegment empty(File dir, long baseOffset, String suffix, LogConfig config, long sourceBytes)
            throws IOException {
        FileRecords records = FileRecords.open(
                LogFileUtils.logFile(dir, baseOffset, suffix), false, config.initFileSize(), config.preallocate);
        // Batches may grow a little when they are compressed again or get a delete horizon.
        return open(
                records,
                baseOffset,
                suffix,
                config,
                IndexRoom.bytesFor(2 * sourceBytes, config.indexInterval),
                Time.SYSTEM);
    }

    private static LogSegment open(
            FileRecords records, long baseOffset, String suffix, LogConfig config, long indexBytes, Time time)
            throws IOException {
        File dir = records.file().getParentFile();
        int maxIndexBytes = Math.clamp(indexBytes, config.maxIndexSize, Integer.MAX_VALUE);
        return new LogSegment(
                records,
                LazyIndex.forOffset(LogFileUtils.offsetIndexFile(dir, baseOffset, suffix), baseOffset, maxIndexBytes),
                LazyIndex.forTime(LogFileUtils.timeIndexFile(dir, baseOffset, suffix), baseOffset, maxIndexBytes),
                new TransactionIndex(baseOffset, LogFileUtils.transactionIndexFile(dir, baseOffset, suffix)),
                baseOffset,
                config.indexInterval,
                config.randomSegmentJitter(),
                time);
    }
}
