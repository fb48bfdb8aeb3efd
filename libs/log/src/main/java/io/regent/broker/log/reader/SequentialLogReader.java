package io.regent.broker.log.reader;

import io.regent.broker.log.LogSlice;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.TombstoneState;
import io.regent.broker.log.batch.StoredRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.common.utils.CloseableIterator;
import org.apache.kafka.storage.internals.log.FetchIsolation;

/**
 * Reads and verifies a log from its start to its end, piece by piece into one buffer. Until it is closed, the cleaner
 * keeps the tombstones and markers of that log. Used by one thread.
 */
public final class SequentialLogReader implements AutoCloseable {
    private final Supplier<PartitionLog> log;
    /** The size of one read, which only a single larger batch exceeds. */
    private final int bufferBytes;

    private ByteBuffer buffer = ByteBuffer.allocate(0);
    private Optional<TombstoneState> held = Optional.empty();
    private boolean begun;
    private long nextOffset;

    /** @param log is called before each read, since the log may grow, or continue in another directory */
    public SequentialLogReader(Supplier<PartitionLog> log, int bufferBytes) {
        this.log = log;
        this.bufferBytes = bufferBytes;
    }

    /**
     * Returns the next batches, which are valid until the next call. The result is empty at the log end, even if
     * compaction removed the last records.
     *
     * @throws DamagedRecordsException if the next batch is damaged. The next call tries it again
     */
    public MemoryRecords next() throws IOException {
        PartitionLog now = log.get();
        now.tombstones().beginScan();
        held.ifPresent(TombstoneState::endScan);
        held = Optional.of(now.tombstones());
        if (!begun) {
            begun = true;
            nextOffset = now.logStartOffset();
        }
        if (nextOffset >= now.logEndOffset()) {
            return MemoryRecords.EMPTY;
        }
        MemoryRecords read = verified(now, now.read(nextOffset, bufferBytes, FetchIsolation.LOG_END, true).records);
        for (RecordBatch batch : read.batches()) {
            nextOffset = batch.nextOffset();
        }
        return read;
    }

    /** The offset after the last batch that was read. */
    public long nextOffset() {
        return nextOffset;
    }

    @Override
    public void close() {
        held.ifPresent(TombstoneState::endScan);
        held = Optional.empty();
        buffer = ByteBuffer.allocate(0);
    }

    private MemoryRecords verified(PartitionLog now, Records read) throws IOException {
        if (!(read instanceof LogSlice slice) || slice.sizeInBytes() == 0) {
            return MemoryRecords.EMPTY;
        }
        if (buffer.capacity() < slice.sizeInBytes()) {
            buffer = ByteBuffer.allocate(slice.sizeInBytes());
        }
        return VerifyingBatchReader.in(now, slice, buffer, false);
    }

    /**
     * Passes on each record of a batch, and returns their number. Iterating over the batch itself would allocate the
     * codec's buffers anew.
     */
    public static int forEachRecord(RecordBatch batch, Consumer<Record> action) {
        int count = 0;
        try (CloseableIterator<Record> records = StoredRecords.of(batch)) {
            for (; records.hasNext(); count++) {
                action.accept(records.next());
            }
        }
        return count;
    }
}
