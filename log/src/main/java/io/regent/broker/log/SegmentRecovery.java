package io.regent.broker.log;

import io.regent.broker.log.batch.IndexRoom;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.Optional;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.MutableRecordBatch;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.CompletedTxn;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.LogSegmentOffsetOverflowException;
import org.apache.kafka.storage.internals.log.ProducerAppendInfo;
import org.apache.kafka.storage.internals.log.ProducerStateManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks every batch of a segment, rebuilds its indexes, and truncates it at the first invalid batch. The result is
 * that of {@link LogSegment#recover}, which needs two system calls for each batch; this class reads large chunks. Used
 * once, by the thread that loads the log. It flushes nothing.
 */
final class SegmentRecovery {
    private static final int CHUNK_BYTES = 256 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger(SegmentRecovery.class);

    private final LogSegment segment;
    private final int indexInterval;
    private final ProducerStateManager producers;
    private final LogEpochs epochs;

    /** The end of the batches that were found valid so far. */
    private int position;

    private int indexedPosition;
    private int latestEpoch;
    private long maxTimestamp = RecordBatch.NO_TIMESTAMP;
    private long offsetOfMaxTimestamp;

    /** @param producers the state at the segment's base offset, which advances with the batches */
    SegmentRecovery(LogSegment segment, int indexInterval, ProducerStateManager producers, LogEpochs epochs) {
        this.segment = segment;
        this.indexInterval = indexInterval;
        this.producers = producers;
        this.epochs = epochs;
        this.latestEpoch = epochs.latestEpoch().orElse(RecordBatch.NO_PARTITION_LEADER_EPOCH);
        this.offsetOfMaxTimestamp = segment.baseOffset();
    }

    /**
     * Recovers the segment. Its indexes keep their free space, as an active segment needs it.
     *
     * @return the number of truncated bytes
     */
    int run() throws IOException {
        dropFreeSpace(segment.offsetIndexFile());
        dropFreeSpace(segment.timeIndexFile());
        segment.offsetIndex().reset();
        segment.timeIndex().reset();
        segment.txnIndex().reset();
        try {
            replayFile();
        } catch (CorruptRecordException | InvalidRecordException e) {
            LOG.warn(
                    "Found an invalid batch at position {} of {}: {}",
                    position,
                    segment.log().file(),
                    e.getMessage());
        }
        segment.timeIndex().maybeAppend(maxTimestamp, offsetOfMaxTimestamp, true);
        int truncatedBytes = segment.log().truncateTo(position);
        if (truncatedBytes > 0) {
            // This removes nothing more, but makes the segment forget a largest timestamp that it may have cached.
            segment.truncateTo(Long.MAX_VALUE);
        }
        return truncatedBytes;
    }

    /**
     * Shortens an index file before it is mapped. A crash leaves it at segment.index.bytes, nearly all of it a hole.
     * Opening it reads its last entry, and the kernel's read-ahead would then fill more memory with zeros than a small
     * log has records.
     */
    private void dropFreeSpace(File index) throws IOException {
        long neededBytes = IndexRoom.bytesFor(segment.size(), indexInterval);
        if (index.length() > neededBytes) {
            try (RandomAccessFile file = new RandomAccessFile(index, "rw")) {
                file.setLength(neededBytes);
            }
        }
    }

    private void replayFile() throws IOException {
        SegmentChunks chunks = new SegmentChunks(Math.min(segment.size(), CHUNK_BYTES), bytes -> {});
        while (position < segment.size()) {
            int start = position;
            MemoryRecords chunk = chunks.readWhole(segment.log(), start);
            ByteBuffer bytes = chunk.buffer();
            Iterator<MutableRecordBatch> batches = chunk.batchIterator();
            while (hasWholeBatch(bytes, position - start)) {
                replay(batches.next());
            }
            if (position == start) {
                return;
            }
        }
    }

    /** The iterator's own check overflows if a damaged length is close to {@link Integer#MAX_VALUE}. */
    private static boolean hasWholeBatch(ByteBuffer bytes, int index) {
        int room = bytes.limit() - index - Records.LOG_OVERHEAD;
        return room > 0 && bytes.getInt(index + Records.SIZE_OFFSET) <= room;
    }

    private void replay(RecordBatch batch) throws IOException {
        batch.ensureValid();
        index(batch);
        position += batch.sizeInBytes();
        if (batch.magic() < RecordBatch.MAGIC_VALUE_V2) {
            return;
        }
        if (batch.partitionLeaderEpoch() > latestEpoch) {
            latestEpoch = batch.partitionLeaderEpoch();
            epochs.assign(latestEpoch, batch.baseOffset());
        }
        if (batch.hasProducerId()) {
            updateProducer(batch);
        }
        producers.updateMapEndOffset(batch.nextOffset());
    }

    private void index(RecordBatch batch) throws IOException {
        long offset = batch.lastOffset();
        if (!segment.offsetIndex().canAppendOffset(offset)) {
            throw new LogSegmentOffsetOverflowException(segment, offset);
        }
        if (batch.maxTimestamp() > maxTimestamp) {
            maxTimestamp = batch.maxTimestamp();
            offsetOfMaxTimestamp = offset;
        }
        if (position - indexedPosition > indexInterval) {
            indexedPosition = position;
            segment.offsetIndex().append(offset, position);
            segment.timeIndex().maybeAppend(maxTimestamp, offsetOfMaxTimestamp);
        }
    }

    private void updateProducer(RecordBatch batch) throws IOException {
        ProducerAppendInfo update = producers.prepareUpdate(batch.producerId(), AppendOrigin.REPLICATION);
        Optional<CompletedTxn> ended = update.append(batch, Optional.empty());
        producers.update(update);
        if (ended.isPresent()) {
            segment.updateTxnIndex(ended.get(), producers.lastStableOffset(ended.get()));
            producers.completeTxn(ended.get());
        }
    }
}
