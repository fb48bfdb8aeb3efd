package io.regent.admin.dump;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import org.apache.kafka.common.record.LegacyRecord;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.common.utils.Utils;

/**
 * Reads the batches of a segment up to the size that it had at first, and tells damage from an append in progress. It
 * holds one batch at a time. One thread.
 */
final class BatchReader {
    /** A damaged length must not exhaust the heap. By default, a broker accepts no request above 100 MiB. */
    private static final int MAX_BATCH_BYTES = 256 << 20;

    private static final int CHUNK_BYTES = 64 << 10;

    /** What a position of the file holds. */
    sealed interface Found {}

    /** A batch with a correct checksum. */
    record Batch(RecordBatch batch) implements Found {}

    /** @param next the position at which reading can continue, which may be the end of the file */
    record Damage(String reason, long next) implements Found {}

    /** The rest of the file has no batch, for a harmless reason. */
    record Tail(String reason) implements Found {}

    private static final Tail UNFINISHED =
            new Tail("is incomplete. The broker is writing it, or has crashed and removes it when it starts");

    private final Segment segment;
    private final FileChannel channel;
    private final long size;

    BatchReader(Segment segment, FileChannel channel) throws IOException {
        this.segment = segment;
        this.channel = channel;
        this.size = channel.size();
    }

    long size() {
        return size;
    }

    Found at(long position) throws IOException {
        long left = size - position;
        ByteBuffer header = read(position, Math.min(left, Records.HEADER_SIZE_UP_TO_MAGIC));
        if (segment.isLast() && isZeros(header) && isZerosFrom(position)) {
            return new Tail("is not written yet. The rest of the file has only zeros, as after preallocation");
        }
        if (left < Records.HEADER_SIZE_UP_TO_MAGIC) {
            return segment.isActive() ? UNFINISHED : new Damage("is truncated within its header", size);
        }
        long bytes = (long) Records.LOG_OVERHEAD + header.getInt(Records.SIZE_OFFSET);
        byte magic = header.get(Records.MAGIC_OFFSET);
        if (bytes < Records.LOG_OVERHEAD + LegacyRecord.RECORD_OVERHEAD_V0
                || magic < 0
                || magic > RecordBatch.CURRENT_MAGIC_VALUE) {
            return isBeingWritten(position, header)
                    ? UNFINISHED
                    : new Damage(
                            "has an invalid header (" + bytes + " bytes, magic " + magic + "), so the last " + left
                                    + " bytes cannot be read",
                            size);
        }
        if (bytes > MAX_BATCH_BYTES) {
            return new Damage(
                    "declares " + bytes + " bytes. This command reads batches of up to " + MAX_BATCH_BYTES + " bytes",
                    size);
        }
        if (bytes > left) {
            return segment.isActive()
                    ? UNFINISHED
                    : new Damage("is truncated: it declares " + bytes + " bytes, but only " + left + " are left", size);
        }
        ByteBuffer content = read(position, bytes);
        RecordBatch batch = MemoryRecords.readableRecords(content).firstBatch();
        if (batch.isValid()) {
            return new Batch(batch);
        }
        return isBeingWritten(position, content)
                ? UNFINISHED
                : new Damage(
                        "(offset " + header.getLong(Records.OFFSET_OFFSET) + ") has a wrong checksum",
                        position + bytes);
    }

    /** In a preallocated file, only zeros follow a half-written batch, unless the broker has completed it meanwhile. */
    private boolean isBeingWritten(long position, ByteBuffer seen) throws IOException {
        long end = position + seen.limit();
        return segment.isActive()
                && ((end < size && isZerosFrom(end - 1))
                        || !read(position, seen.limit()).equals(seen));
    }

    private boolean isZerosFrom(long position) throws IOException {
        for (long next = position; next < size; next += CHUNK_BYTES) {
            if (!isZeros(read(next, Math.min(CHUNK_BYTES, size - next)))) {
                return false;
            }
        }
        return true;
    }

    private static boolean isZeros(ByteBuffer bytes) {
        return bytes.equals(ByteBuffer.allocate(bytes.limit()));
    }

    private ByteBuffer read(long position, long bytes) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(Math.toIntExact(bytes));
        Utils.readFullyOrFail(channel, buffer, position, "a batch");
        return buffer.flip();
    }
}
