package io.regent.broker.log;

import io.regent.broker.log.files.ResumePoint;
import io.regent.broker.log.segment.DamagedRange;
import io.regent.broker.log.segment.EpochCheck;
import io.regent.broker.log.segment.IndexWriter;
import io.regent.broker.log.segment.SegmentChunks;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.MutableRecordBatch;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.LogSegmentOffsetOverflowException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks every batch of a segment, and rebuilds its indexes up to the first invalid batch outside the skipped ranges.
 * For a sound segment, the result is that of {@link LogSegment#recover}, which needs two system calls for each batch;
 * this class reads large chunks, and maps no index. Used once, by the thread that loads the log. It leaves the records
 * as they are.
 */
final class SegmentRecovery {
    private static final int CHUNK_BYTES = 256 * 1024;
    private static final int SECTOR_BYTES = 512;
    private static final int UNLIKELY_GAP = 1024;

    /** A buffer on the heap would be cleared for each log, and each read into it would be copied once more. */
    private static final ThreadLocal<ByteBuffer> CHUNK =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(CHUNK_BYTES));

    private static final Logger LOG = LoggerFactory.getLogger(SegmentRecovery.class);

    private final LogSegment segment;
    private final int indexInterval;
    private final RecoveredTransactions transactions;
    private final LogEpochs epochs;
    private final long flushedTo;
    private final long expectedEnd;
    private final Deque<DamagedRange> skipped = new ArrayDeque<>();

    /** The end of the batches that were found valid so far. */
    private int position;

    private boolean hasGaps;
    private int keptOffsetBytes;
    private int keptTimeBytes;
    private int indexedPosition;
    private long indexedTimestamp = RecordBatch.NO_TIMESTAMP;
    private int previousEpoch = RecordBatch.NO_PARTITION_LEADER_EPOCH;
    private long nextOffset;
    private int latestEpoch;
    private long maxTimestamp = RecordBatch.NO_TIMESTAMP;
    private long offsetOfMaxTimestamp;

    /**
     * @param truncatedBytes how much the caller must remove from the end of the file
     * @param nextOffset the offset after the last valid batch
     */
    record Result(int truncatedBytes, long nextOffset) {}

    /**
     * @param segment its indexes must not be mapped, see {@link SegmentOpener#withUnmappedIndexes}
     * @param flushedTo the offset below which the records are known to have reached the disk
     * @param expectedEnd the next segment's base offset, or else the recovery point
     */
    SegmentRecovery(
            LogSegment segment,
            int indexInterval,
            RecoveredTransactions transactions,
            LogEpochs epochs,
            long flushedTo,
            long expectedEnd) {
        this.segment = segment;
        this.indexInterval = indexInterval;
        this.transactions = transactions;
        this.expectedEnd = expectedEnd;
        this.epochs = epochs;
        this.flushedTo = flushedTo;
        this.latestEpoch = epochs.latestEpoch().orElse(RecordBatch.NO_PARTITION_LEADER_EPOCH);
        this.offsetOfMaxTimestamp = segment.baseOffset();
        this.nextOffset = segment.baseOffset();
    }

    /** Skips the batches below a point. The producers and the transaction index must be at that point already. */
    void skipTo(ResumePoint point) {
        position = point.last().end();
        nextOffset = point.offset();
        keptOffsetBytes = point.offsets().bytes();
        keptTimeBytes = point.times().bytes();
        indexedPosition = point.indexing().position();
        indexedTimestamp = point.indexing().timestamp();
        maxTimestamp = point.indexing().largest().timestamp;
        offsetOfMaxTimestamp = point.indexing().largest().offset;
    }

    /** Lets recovery continue behind these ranges, which are in their order. */
    void skip(List<DamagedRange> damage) {
        skipped.addAll(damage);
    }

    /** Recovers the segment. Its indexes have no free space afterwards. */
    Result run() throws IOException {
        return writeIndexes(segment.offsetIndexFile());
    }

    /**
     * As {@link #run}, but the segment has no offset index until all is done, so that the start after a kill or a disk
     * error recovers it again. Below the recovery point it would otherwise trust unfinished indexes: aborted records
     * would be read as committed, and retention would take the segment for older than it is.
     */
    Result runRepeatably() throws IOException {
        Path index = segment.offsetIndexFile().toPath();
        Path unfinished = Path.of(index + SegmentFiles.CLEANED_SUFFIX);
        if (keptOffsetBytes > 0) {
            Files.move(index, unfinished, StandardCopyOption.ATOMIC_MOVE);
        } else {
            Files.deleteIfExists(index);
        }
        Utils.flushDir(index.getParent());
        try {
            Result result = writeIndexes(unfinished.toFile());
            // A power cut could otherwise keep the new name and lose the entries.
            Utils.flushFileIfExists(unfinished);
            Utils.flushFileIfExists(segment.timeIndexFile().toPath());
            segment.txnIndex().flush();
            Files.move(unfinished, index, StandardCopyOption.ATOMIC_MOVE);
            return result;
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }

    /** Whether any of the recovered batches has a timestamp. */
    boolean foundTimestamps() {
        return maxTimestamp >= 0;
    }

    private Result writeIndexes(File offsetIndex) throws IOException {
        if (position == 0) {
            transactions.begin();
        }
        try (IndexWriter offsets = new IndexWriter(offsetIndex, keptOffsetBytes);
                IndexWriter times = new IndexWriter(segment.timeIndexFile(), keptTimeBytes)) {
            try {
                replayFile(offsets, times);
            } catch (CorruptRecordException | InvalidRecordException e) {
                LOG.warn(
                        "Found an invalid batch at position {} of {}: {}",
                        position,
                        segment.log().file(),
                        e.getMessage());
            }
            indexMaxTimestamp(times);
        }
        return new Result(segment.size() - position, nextOffset);
    }

    private void replayFile(IndexWriter offsets, IndexWriter times) throws IOException {
        SegmentChunks chunks = new SegmentChunks(CHUNK.get());
        while (position < segment.size()) {
            if (isAtDamage()) {
                nextOffset = skipped.getFirst().endOffset();
                position = skipped.removeFirst().endPosition();
                continue;
            }
            int start = position;
            MemoryRecords chunk = chunks.readWhole(segment.log(), start);
            ByteBuffer bytes = chunk.buffer();
            Iterator<MutableRecordBatch> batches = chunk.batchIterator();
            while (!isAtDamage() && hasWholeBatch(bytes, position - start)) {
                RecordBatch batch = batches.next();
                batch.ensureValid();
                requireContinuation(batch);
                requireUnmoved(batch, bytes, position - start);
                index(batch, offsets, times);
                replay(batch);
            }
            if (position == start) {
                return;
            }
        }
    }

    private boolean isAtDamage() {
        return !skipped.isEmpty() && skipped.getFirst().position() == position;
    }

    /**
     * Rejects a batch behind a gap if it would exactly fill the offsets up to whatever follows it. Nothing follows the
     * log's last unflushed batch, so that one is rejected if it makes the only gap, and by one high bit. Compaction
     * leaves smaller gaps of that form too often.
     */
    private void requireUnmoved(RecordBatch batch, ByteBuffer chunk, int index) throws IOException {
        long stored = chunk.getLong(index);
        if (stored == nextOffset) {
            return;
        }
        long following = expectedEnd;
        int size = batch.sizeInBytes();
        if (chunk.limit() - index - size >= Long.BYTES) {
            following = chunk.getLong(index + size);
        } else if (segment.size() - position - size >= Long.BYTES) {
            ByteBuffer offset = ByteBuffer.allocate(Long.BYTES);
            segment.log().readInto(offset, position + size);
            following = offset.getLong();
        }
        boolean isUnconfirmed = following <= nextOffset && position + size == segment.size() && nextOffset >= flushedTo;
        boolean seemsFlipped = !hasGaps
                && batch.magic() >= RecordBatch.MAGIC_VALUE_V2
                && Long.bitCount(stored ^ nextOffset) == 1
                && stored - nextOffset >= UNLIKELY_GAP;
        if (following == nextOffset + batch.nextOffset() - stored || (isUnconfirmed && seemsFlipped)) {
            throw new CorruptRecordException("Offset " + stored + " stands in the place of offset " + nextOffset);
        }
        hasGaps = true;
    }

    /** Checks the offset and the leader epoch, which the checksum does not cover. */
    private void requireContinuation(RecordBatch batch) {
        long first = batch.magic() < RecordBatch.MAGIC_VALUE_V2 ? batch.lastOffset() : batch.baseOffset();
        if (first < nextOffset && (position > 0 || batch.magic() >= RecordBatch.MAGIC_VALUE_V2)) {
            throw new CorruptRecordException("Offset " + first + " follows offset " + (nextOffset - 1));
        }
        // If the disk has lost a truncation, the removed batches return from the start of a sector on. Elsewhere, and
        // among flushed records, a lower epoch is legal, as after ZooKeeper was restored from a backup.
        int epoch = batch.partitionLeaderEpoch();
        boolean mayHaveReturned = first >= flushedTo && Math.floorMod(-position, SECTOR_BYTES) < Records.MAGIC_OFFSET;
        if (mayHaveReturned && epoch >= 0 && epoch < previousEpoch) {
            throw new CorruptRecordException("Leader epoch " + epoch + " follows leader epoch " + previousEpoch);
        }
        previousEpoch = epoch;
    }

    /** The iterator's own check overflows if a damaged length is close to {@link Integer#MAX_VALUE}. */
    private static boolean hasWholeBatch(ByteBuffer bytes, int index) {
        int room = bytes.limit() - index - Records.LOG_OVERHEAD;
        return room > 0 && bytes.getInt(index + Records.SIZE_OFFSET) <= room;
    }

    private void replay(RecordBatch batch) throws IOException {
        position += batch.sizeInBytes();
        nextOffset = batch.nextOffset();
        if (batch.magic() < RecordBatch.MAGIC_VALUE_V2) {
            return;
        }
        // The epochs of flushed records are in the checkpoint, which a batch's unverified field must not overrule.
        if (batch.partitionLeaderEpoch() > latestEpoch
                && nextOffset > flushedTo
                && !EpochCheck.seemsFlipped(batch.partitionLeaderEpoch(), latestEpoch)) {
            latestEpoch = batch.partitionLeaderEpoch();
            epochs.assign(latestEpoch, batch.baseOffset());
        }
        transactions.add(batch);
    }

    private void index(RecordBatch batch, IndexWriter offsets, IndexWriter times) throws IOException {
        long offset = batch.lastOffset();
        if (offset < segment.baseOffset() || offset - segment.baseOffset() > Integer.MAX_VALUE) {
            throw new LogSegmentOffsetOverflowException(segment, offset);
        }
        if (batch.maxTimestamp() > maxTimestamp) {
            maxTimestamp = batch.maxTimestamp();
            offsetOfMaxTimestamp = offset;
        }
        if (position - indexedPosition > indexInterval) {
            offsets.appendPosition(relative(offset), position);
            indexedPosition = position;
            indexMaxTimestamp(times);
        }
    }

    private void indexMaxTimestamp(IndexWriter times) throws IOException {
        if (maxTimestamp > indexedTimestamp) {
            times.appendTimestamp(maxTimestamp, relative(offsetOfMaxTimestamp));
            indexedTimestamp = maxTimestamp;
        }
    }

    private int relative(long offset) {
        return Math.toIntExact(offset - segment.baseOffset());
    }
}
