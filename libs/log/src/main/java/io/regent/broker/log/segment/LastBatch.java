package io.regent.broker.log.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.record.DefaultRecordBatch;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.common.utils.Crc32C;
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
        ByteBuffer chunk =
                ByteBuffer.allocate(Math.min(CHUNK_BYTES, end - from)).limit(0);
        int position = from;
        while (true) {
            if (chunk.remaining() < Math.min(HEADER_BYTES, end - position)) {
                segment.log().readInto(chunk.clear().limit(Math.min(chunk.capacity(), end - position)), position);
            }
            int size = sizeOfNext(chunk);
            if (size <= 0 || size > end - position) {
                return Optional.empty();
            }
            if (size == end - position) {
                int checksum = (int) Crc32C.compute(chunk, 0, Math.min(HEADER_BYTES, size));
                long lastOffset = lastOffset(chunk, chunk.position());
                return Optional.of(new LastBatch(position, end, lastOffset + 1, checksum));
            }
            position += size;
            chunk.position(chunk.position() + Math.min(size, chunk.remaining()));
        }
    }

    /** Returns the size of the batch at the buffer's position, or 0 if no whole header is there. */
    private static int sizeOfNext(ByteBuffer chunk) {
        if (chunk.remaining() < Records.HEADER_SIZE_UP_TO_MAGIC) {
            return 0;
        }
        int size = Records.LOG_OVERHEAD + chunk.getInt(chunk.position() + Records.SIZE_OFFSET);
        byte magic = chunk.get(chunk.position() + Records.MAGIC_OFFSET);
        int smallest = magic == RecordBatch.MAGIC_VALUE_V2 ? HEADER_BYTES : Records.HEADER_SIZE_UP_TO_MAGIC;
        boolean isKnown = magic >= 0 && magic <= RecordBatch.MAGIC_VALUE_V2;
        return isKnown && size >= smallest && chunk.remaining() >= Math.min(HEADER_BYTES, size) ? size : 0;
    }

    /** Before format 2, a batch begins with its last offset. */
    public static long lastOffset(ByteBuffer batches, int index) {
        long offset = batches.getLong(index + Records.OFFSET_OFFSET);
        return batches.get(index + Records.MAGIC_OFFSET) < RecordBatch.MAGIC_VALUE_V2
                ? offset
                : offset + batches.getInt(index + DefaultRecordBatch.LAST_OFFSET_DELTA_OFFSET);
    }
}
