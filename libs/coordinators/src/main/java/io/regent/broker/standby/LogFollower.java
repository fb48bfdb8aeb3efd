package io.regent.broker.standby;

import io.regent.broker.log.LogSlice;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.reader.VerifyingBatchReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.storage.internals.log.FetchIsolation;

/** Reads one log into its {@link LastValues}, and notices when those may no longer match it. Not thread-safe. */
final class LogFollower {
    /** The more a read holds, the more of it is overwritten within it. This much fits one region of a small heap. */
    private static final int READ_BYTES = 1_000_000;

    /** So few tombstones are not worth reading the log again. */
    private static final long TOLERATED_TOMBSTONES = 10_000;

    private final PartitionLog log;
    private final long startOffset;
    private final long removedBelowAtStart;
    private final LastValues values = new LastValues();
    private long nextOffset;
    private Optional<LogSlice> lastRead = Optional.empty();
    private boolean isFirstPass = true;
    private long tombstonesOfFirstPass;

    LogFollower(PartitionLog log) {
        this.log = log;
        this.startOffset = log.logStartOffset();
        this.removedBelowAtStart = log.tombstones().removedBelow();
        this.nextOffset = startOffset;
    }

    /** A partition has another log after its deletion, or after a move to another directory. */
    boolean follows(PartitionLog current) {
        return log.equals(current);
    }

    /**
     * Reads the next batches.
     *
     * @return whether there may be more
     * @throws IOException if the values must not be used any more
     * @throws io.regent.broker.log.DamagedRecordsException at damage
     */
    boolean read(FetchIsolation upTo) throws IOException {
        long endOffset = upTo == FetchIsolation.LOG_END ? log.logEndOffset() : log.highWatermark();
        Records read =
                nextOffset < endOffset ? log.read(nextOffset, READ_BYTES, upTo, true).records : MemoryRecords.EMPTY;
        // The new slice notices only later truncations, so the previous one is checked after it was taken.
        requireUnchanged();
        if (read instanceof LogSlice slice && slice.sizeInBytes() > 0) {
            add(slice);
            if (nextOffset < endOffset) {
                return true;
            }
        } else if (upTo == FetchIsolation.LOG_END && nextOffset < endOffset) {
            throw new IOException("Compaction has removed the last records");
        }
        if (isFirstPass && lastRead.isPresent()) {
            isFirstPass = false;
            tombstonesOfFirstPass = values.tombstones();
        }
        return false;
    }

    private void requireUnchanged() throws IOException {
        if (log.logStartOffset() != startOffset || log.logEndOffset() < nextOffset) {
            throw new IOException("Records were removed from the start or the end of the log");
        }
        if (log.tombstones().removedBelow() > Math.max(removedBelowAtStart, nextOffset)) {
            throw new IOException("Compaction may have removed tombstones or markers that were not read yet");
        }
        if (lastRead.isPresent()) {
            lastRead.get().requireUntruncated();
        }
    }

    private void add(LogSlice slice) throws IOException {
        MemoryRecords read = VerifyingBatchReader.in(log, slice, ByteBuffer.allocate(slice.sizeInBytes()), false);
        slice.requireUntruncated();
        lastRead = Optional.of(slice);
        long from = nextOffset;
        long records = 0;
        Set<Long> overwritten = OverwrittenBatches.in(read);
        for (RecordBatch batch : read.batches()) {
            records += overwritten.contains(batch.baseOffset()) ? batch.countOrNull() : values.add(batch);
            nextOffset = batch.nextOffset();
        }
        if (nextOffset <= from) {
            throw new IOException("There is no whole batch at offset " + from);
        }
        // A missing record may have been the tombstone or the marker of one that is kept.
        if (!isFirstPass && records != nextOffset - from) {
            throw new IOException("Compaction has removed records that were not read yet");
        }
    }

    /** Whether to start again, in order to forget the tombstones that the cleaner has removed. */
    boolean hasManyTombstones() {
        return values.tombstones() > 2 * tombstonesOfFirstPass + TOLERATED_TOMBSTONES;
    }

    long nextOffset() {
        return nextOffset;
    }

    long heapBytes() {
        return values.heapBytes();
    }

    CompactedLog compacted() {
        return new CompactedLog(values.inLogOrder(), nextOffset);
    }
}
