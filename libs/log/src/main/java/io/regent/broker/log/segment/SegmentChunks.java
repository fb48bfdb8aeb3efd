package io.regent.broker.log.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.FileRecords;
import org.apache.kafka.common.record.MemoryRecords;

/**
 * Reads a segment file in chunks of whole batches through one buffer, which grows for a batch that is longer. Used by
 * one thread. What it returns is valid until the next read.
 */
public final class SegmentChunks {

    private ByteBuffer buffer;

    public SegmentChunks(int usualSize) {
        this(ByteBuffer.allocate(usualSize));
    }

    public SegmentChunks(ByteBuffer buffer) {

        this.buffer = buffer;
    }

    /**
     * Reads at least one whole batch, starting at {@code position}.
     *
     * @throws CorruptRecordException when the file ends within a batch
     */
    public MemoryRecords read(FileRecords file, int position) throws IOException {
        MemoryRecords records = readWhole(file, position);
        if (records.validBytes() == 0) {
            throw new CorruptRecordException("Incomplete batch at position " + position + " of " + file.file()
                    + ": its length is " + records.firstBatchSize() + " bytes, and "
                    + (file.sizeInBytes() - position) + " are left");
        }
        return records;
    }

    /**
     * Reads whole batches, starting at {@code position}. The result has no batch if the file ends within the first
     * batch.
     */
    public MemoryRecords readWhole(FileRecords file, int position) throws IOException {
        MemoryRecords records = fill(file, position);
        Integer size = records.firstBatchSize();
        boolean isLonger = size != null && size > buffer.capacity() && size <= file.sizeInBytes() - position;
        if (isLonger) {
            buffer = ByteBuffer.allocate(size);
            records = fill(file, position);
        }
        return records;
    }

    private MemoryRecords fill(FileRecords file, int position) throws IOException {
        // Read no further than the records, because a preallocated file continues with zeros.
        buffer.clear().limit(Math.min(buffer.capacity(), file.sizeInBytes() - position));
        file.readInto(buffer, position);

        return MemoryRecords.readableRecords(buffer);
    }
}
