package io.regent.broker.log.verify;

import io.regent.broker.log.segment.DamagedRange;
import io.regent.broker.log.segment.SegmentWalk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.record.LegacyRecord;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.Records;

/** The first bytes of a range in a {@link StoredSegment}, which tell damage from an append in progress. */
record UnsoundBatch(SegmentWalk.Source source, SegmentWalk.Extent extent, DamagedRange range) {
    private static final int CHUNK_BYTES = 64 << 10;

    /** Returns why the last segment may harmlessly end here, as the rest of a sentence about the batch. */
    Optional<String> excuse(boolean isActive) throws IOException {
        if (isZerosFrom(range.position())) {
            return Optional.of("is not written yet. The rest of the file has only zeros, as after preallocation");
        }
        return isActive && (isHalfWritten() || isCompleteNow())
                ? Optional.of("is incomplete. The broker is writing it, or has crashed and removes it when it starts")
                : Optional.empty();
    }

    /** In a preallocated file, only zeros follow a half-written batch. */
    private boolean isHalfWritten() throws IOException {
        ByteBuffer header = header();
        long end = range.position() + (isValid(header) ? sizeIn(header) : header.limit());
        return range.endPosition() == extent.size()
                && (end > extent.size() || (end < extent.size() && isZerosFrom(end - 1)));
    }

    private boolean isCompleteNow() throws IOException {
        return new SegmentWalk(source, extent, range.position(), range.firstOffset()).next()
                instanceof SegmentWalk.Sound;
    }

    /** Returns what is wrong, as the rest of a sentence about the batch. */
    String fault() throws IOException {
        int left = extent.size() - range.position();
        if (left < Records.HEADER_SIZE_UP_TO_MAGIC) {
            return left == 0 ? range.reason() : "is truncated within its header";
        }
        ByteBuffer header = header();
        if (!isValid(header)) {
            return "has an invalid header (" + sizeIn(header) + " bytes, magic " + header.get(Records.MAGIC_OFFSET)
                    + ")";
        }
        return sizeIn(header) > left
                ? "is truncated: it declares " + sizeIn(header) + " bytes, but only " + left + " are left"
                : "(offset " + header.getLong(Records.OFFSET_OFFSET) + ") " + range.reason();
    }

    private static long sizeIn(ByteBuffer header) {
        return (long) Records.LOG_OVERHEAD + header.getInt(Records.SIZE_OFFSET);
    }

    private static boolean isValid(ByteBuffer header) {
        return sizeIn(header) >= Records.LOG_OVERHEAD + LegacyRecord.RECORD_OVERHEAD_V0
                && Byte.toUnsignedInt(header.get(Records.MAGIC_OFFSET)) <= RecordBatch.CURRENT_MAGIC_VALUE;
    }

    private ByteBuffer header() throws IOException {
        return read(range.position(), Records.HEADER_SIZE_UP_TO_MAGIC);
    }

    private boolean isZerosFrom(long position) throws IOException {
        ByteBuffer zeros = ByteBuffer.allocate(CHUNK_BYTES);
        for (long next = position; next < extent.size(); next += CHUNK_BYTES) {
            if (!read(next, CHUNK_BYTES).equals(zeros)) {
                return false;
            }
        }
        return true;
    }

    /** Bytes beyond the extent read as zeros. */
    private ByteBuffer read(long position, int bytes) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(bytes).limit((int) Math.min(bytes, extent.size() - position));
        int read = 0;
        while (read >= 0 && buffer.hasRemaining()) {
            read = source.read(buffer, position + buffer.position());
        }
        return buffer.clear();
    }
}
