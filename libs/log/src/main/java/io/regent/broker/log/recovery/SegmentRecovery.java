package io.regent.broker.log.recovery;

import io.regent.broker.log.SegmentFiles;
import io.regent.broker.log.files.ResumePoint;
import io.regent.broker.log.segment.BatchHeader;
import io.regent.broker.log.segment.DamagedRange;
import io.regent.broker.log.segment.EpochCheck;
import io.regent.broker.log.segment.IndexBuilder;
import io.regent.broker.log.segment.IndexWriter;
import io.regent.broker.log.segment.SegmentWalk;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.epoch.LeaderEpochFileCache;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.LogSegmentOffsetOverflowException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Walks through a segment, and rebuilds its indexes up to the first damaged batch outside the skipped ranges. For a
 * sound segment, the result is that of {@link LogSegment#recover}, which needs two system calls for each batch; this
 * class reads large chunks, and maps no index. Used once, by the thread that loads the log. It leaves the records as
 * they are.
 *
 * <p>{@link SegmentWalk} decides which batches are valid. Recovery adds two rules about the tail of a log, which has no
 * sound neighbour to be judged by: {@link #requireUnmoved} and {@link #requireNoReturn}.
 *
 * <p>A start after a kill recovers a segment of each active log, which takes Kafka's code several times as long.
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
    private final TransactionIndexRecovery transactions;
    private final LeaderEpochFileCache epochs;
    private final long flushedTo;
    private final long endOffset;
    private final long expectedEnd;
    private final Deque<DamagedRange> skipped = new ArrayDeque<>();

    /** The end of the batches that were found valid so far. */
    private int position;

    private boolean hasGaps;
    private Optional<ResumePoint> from = Optional.empty();
    private int previousEpoch = RecordBatch.NO_PARTITION_LEADER_EPOCH;
    private long nextOffset;
    private int latestEpoch;

    /**
     * @param truncatedBytes how much the caller must remove from the end of the file
     * @param nextOffset the offset after the last valid batch
     */
    record Result(int truncatedBytes, long nextOffset, boolean hasTimestamps) {}

    /**
     * @param segment its indexes must not be mapped, see {@code SegmentOpener.withUnmappedIndexes}
     * @param nextBase the base offset of the next segment, without which the log should end at the recovery point
     */
    SegmentRecovery(
            LogSegment segment,
            int indexInterval,
            TransactionIndexRecovery transactions,
            LeaderEpochFileCache epochs,
            LogLoader.Checkpoints origin,
            Optional<Long> nextBase) {
        this.segment = segment;
        this.indexInterval = indexInterval;
        this.transactions = transactions;
        // Batches that overlap the next segment must not end the log, unless no index could even hold their offsets.
        this.endOffset = nextBase.map(next -> Math.max(next, segment.baseOffset() + Integer.MAX_VALUE))
                .orElse(Long.MAX_VALUE);
        this.expectedEnd = nextBase.orElse(origin.recoveryPoint());
        this.epochs = epochs;
        this.flushedTo = origin.flushedTo();
        this.latestEpoch = epochs.latestEpoch().orElse(RecordBatch.NO_PARTITION_LEADER_EPOCH);
        this.nextOffset = segment.baseOffset();
    }

    /** Skips the batches below a point. The producers and the transaction index must be at that point already. */
    void skipTo(ResumePoint point) {
        position = point.last().end();
        nextOffset = point.offset();
        from = Optional.of(point);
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
        if (keptOffsetBytes() > 0) {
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

    private Result writeIndexes(File offsetIndex) throws IOException {
        if (position == 0) {
            transactions.begin();
        }
        try (IndexWriter offsets = new IndexWriter(offsetIndex, keptOffsetBytes());
                IndexWriter times = new IndexWriter(
                        segment.timeIndexFile(),
                        from.map(point -> point.times().bytes()).orElse(0))) {
            var indexes = new IndexBuilder(segment.baseOffset(), indexInterval, offsets.entries(), times.entries());
            from.map(ResumePoint::indexing)
                    .ifPresent(at -> indexes.resume(at.position(), at.timestamp(), at.largest()));
            try {
                replayFile(indexes);
            } catch (CorruptRecordException | InvalidRecordException e) {
                LOG.warn(
                        "Found an invalid batch at position {} of {}: {}",
                        position,
                        segment.log().file(),
                        e.getMessage());
            }
            indexes.indexLargest();
            return new Result(segment.size() - position, nextOffset, indexes.largest().timestamp >= 0);
        }
    }

    private int keptOffsetBytes() {
        return from.map(point -> point.offsets().bytes()).orElse(0);
    }

    private void replayFile(IndexBuilder indexes) throws IOException {
        SegmentWalk walk = walkBelow(endOffset);
        while (position < segment.size()) {
            if (isAtDamage()) {
                nextOffset = skipped.getFirst().endOffset();
                position = skipped.removeFirst().endPosition();
                walk = walkBelow(endOffset);
                continue;
            }
            switch (walk.next()) {
                case SegmentWalk.Sound sound -> replay(sound, indexes);
                case DamagedRange range -> {
                    replay(
                            flushedBatch().orElseThrow(() -> new CorruptRecordException("It " + range.reason())),
                            indexes);
                    walk = walkBelow(endOffset);
                }
            }
        }
    }

    /**
     * Returns the next batch if it is flushed, and sound by itself. If two batches overlap, the walk cannot always tell
     * which has moved, and that doubt must not delete a flushed one.
     */
    private Optional<SegmentWalk.Sound> flushedBatch() throws IOException {
        if (nextOffset >= flushedTo) {
            return Optional.empty();
        }
        return walkBelow(expectedEnd > nextOffset ? Math.min(expectedEnd, flushedTo) : flushedTo)
                .peek();
    }

    /** Begins a walk behind the batches that were found valid so far. It replaces the last one. */
    private SegmentWalk walkBelow(long offset) {
        var extent = new SegmentWalk.Extent(segment.baseOffset(), offset, segment.size());
        return SegmentWalk.toFirstDamage(segment.log().channel()::read, extent, position, nextOffset, CHUNK.get());
    }

    private boolean isAtDamage() {
        return !skipped.isEmpty() && skipped.getFirst().position() == position;
    }

    /**
     * Rejects a batch behind a gap if it would exactly fill the offsets up to whatever follows it, which may be torn.
     * Nothing follows the log's last unflushed batch, so that one is rejected if it makes the only gap, and by one high
     * bit. Compaction leaves smaller gaps of that form too often.
     */
    private void requireUnmoved(BatchHeader batch, long followingOffset) {
        long stored = batch.firstOffset();
        boolean isUnconfirmed =
                followingOffset <= nextOffset && batch.endPosition() == segment.size() && nextOffset >= flushedTo;
        boolean seemsFlipped = !hasGaps
                && batch.hasCurrentFormat()
                && Long.bitCount(stored ^ nextOffset) == 1
                && stored - nextOffset >= UNLIKELY_GAP;
        if (followingOffset == nextOffset + batch.nextOffset() - stored || (isUnconfirmed && seemsFlipped)) {
            throw new CorruptRecordException("Offset " + stored + " stands in the place of offset " + nextOffset);
        }
        hasGaps = true;
    }

    /**
     * Rejects a batch that has returned because the disk has lost a truncation. Such batches begin with a sector, and
     * have a lower leader epoch. Elsewhere, and among flushed records, that is legal, as after ZooKeeper was restored.
     */
    private void requireNoReturn(BatchHeader batch) {
        int epoch = batch.leaderEpoch();
        boolean mayHaveReturned =
                batch.firstOffset() >= flushedTo && Math.floorMod(-position, SECTOR_BYTES) < Records.MAGIC_OFFSET;
        if (mayHaveReturned && epoch >= 0 && epoch < previousEpoch) {
            throw new CorruptRecordException("Leader epoch " + epoch + " follows leader epoch " + previousEpoch);
        }
        previousEpoch = epoch;
    }

    private void replay(SegmentWalk.Sound sound, IndexBuilder indexes) throws IOException {
        BatchHeader batch = sound.header();
        requireNoReturn(batch);
        if (batch.firstOffset() > nextOffset) {
            requireUnmoved(batch, sound.followingOffset().orElse(expectedEnd));
        }
        if (batch.lastOffset() - segment.baseOffset() > Integer.MAX_VALUE) {
            throw new LogSegmentOffsetOverflowException(segment, batch.lastOffset());
        }
        indexes.add(batch);
        position = batch.endPosition();
        nextOffset = batch.nextOffset();
        if (!batch.hasCurrentFormat()) {
            return;
        }
        // The epochs of flushed records are in the checkpoint, which a batch's unverified field must not overrule.
        if (batch.leaderEpoch() > latestEpoch
                && nextOffset > flushedTo
                && !EpochCheck.seemsFlipped(batch.leaderEpoch(), latestEpoch)) {
            latestEpoch = batch.leaderEpoch();
            epochs.assign(latestEpoch, batch.firstOffset());
        }
        transactions.add(sound.batch());
    }
}
