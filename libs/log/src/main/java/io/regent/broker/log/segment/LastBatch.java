package io.regent.broker.log.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.apache.kafka.common.record.DefaultRecordBatch;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.storage.internals.log.LogSegment;

/**
 * The batch that ends at a position of a segment.
 *
 * @param headerChecksum identifies the batch, since the header has its offset, its leader epoch and its own checksum
 */
public record LastBatch(int start, int end, long nextOffset, int headerChecksum) {
    private static final int HEADER_BYTES = DefaultRecordBatch.RECORD_BATCH_OVERHEAD;

    /** One read of this size usually has all headers that follow the last entry of an offset index. */
    private static final int CHUNK_BYTES = 4096 + HEADER_BYTES;

    /**
     * Follows the headers from the batch at {@code from}. The result is empty unless they lead exactly to {@code end}.
     * An empty range yields a batch of no bytes at the segment's base offset.
     */
    public static Optional<LastBatch> find(LogSegment segment, int from, int end) throws IOException {
        if (end == 0) {
            return Optional.of(new LastBatch(0, 0, segment.baseOffset(), 0));
        }
        if (from < 0 || from >= end || end > segment.size()) {
            return Optional.empty();
        }
        FileWindow file = new FileWindow(
                segment.log().channel()::read, end, ByteBuffer.allocate(Math.min(CHUNK_BYTES, end - from)));
        Optional<BatchHeader> batch = BatchHeader.at(file, from, end);
        while (batch.isPresent() && batch.get().endPosition() < end) {
            batch = BatchHeader.at(file, batch.get().endPosition(), end);
        }
        if (batch.isEmpty()) {
            return Optional.empty();
        }
        int start = batch.get().position();
        long checksum = file.checksum(new CRC32C(), start, Math.min(end, start + HEADER_BYTES));
        return Optional.of(new LastBatch(start, end, batch.get().nextOffset(), (int) checksum));
    }

    /** Before format 2, a batch begins with its last offset. */
    public static long lastOffset(ByteBuffer batches, int index) {
        long offset = batches.getLong(index + Records.OFFSET_OFFSET);
        return batches.get(index + Records.MAGIC_OFFSET) < RecordBatch.MAGIC_VALUE_V2
                ? offset
                : offset + batches.getInt(index + DefaultRecordBatch.LAST_OFFSET_DELTA_OFFSET);
    }
}
