package io.regent.broker.log.batch;

import java.nio.ByteBuffer;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.storage.internals.log.LogConfig;

/**
 * One pass over the uncompressed records of a batch of format 2. It reads numbers in place, and makes no object for a
 * record. A record is its length, attributes, timestamp delta, offset delta, key, value and headers.
 */
final class RecordWalk {
    /**
     * The result for records that are left to Kafka's validator. Every other result is at least
     * {@link RecordBatch#NO_TIMESTAMP}.
     */
    static final long DECLINED = Long.MIN_VALUE;

    /**
     * A varint may take four bytes, enough for lengths below 128 MB. Longer numbers may overflow, and are left to
     * Kafka's validator.
     */
    private static final int MAX_INT_BITS = 28;

    private static final int MAX_LONG_BITS = 63;

    private final ByteBuffer bytes;
    private int position;

    private RecordWalk(ByteBuffer bytes) {
        this.bytes = bytes;
        this.position = bytes.position();
    }

    /**
     * @param bytes must be exactly {@code count} records, from its position to its limit
     * @return the largest timestamp, or {@link #DECLINED}
     * @throws IndexOutOfBoundsException when a length leads out of the bytes
     * @throws IllegalArgumentException on a number that is too long, or a length that is too low
     */
    static long maxTimestamp(ByteBuffer bytes, int count, long baseTimestamp, LogConfig config, long nowMs) {
        RecordWalk walk = new RecordWalk(bytes);
        long max = RecordBatch.NO_TIMESTAMP;
        for (int index = 0; index < count; index++) {
            int length = walk.readInt();
            int end = walk.position + length;
            // The attributes of a record have no meaning.
            walk.position++;
            long timestamp = baseTimestamp + walk.readLong();
            int offsetDelta = walk.readInt();
            boolean hasKey = walk.skipField();
            walk.skipField();
            if (!walk.skipHeaders()
                    || walk.position != end
                    || offsetDelta != index
                    || !isAllowed(hasKey, timestamp, config, nowMs)) {
                return DECLINED;
            }
            max = Math.max(max, timestamp);
        }
        return walk.position == bytes.limit() ? max : DECLINED;
    }

    /**
     * Returns the largest size that one of the first {@code count} records declares. It reads nothing else of them.
     *
     * @throws IndexOutOfBoundsException when a size leads out of the bytes
     * @throws IllegalArgumentException on a number that is too long, or a negative size
     */
    static int largestSize(ByteBuffer bytes, int count) {
        RecordWalk walk = new RecordWalk(bytes);
        int largest = 0;
        for (int index = 0; index < count; index++) {
            int size = walk.readInt();
            if (size < 0) {
                throw new IllegalArgumentException("A record has a negative size");
            }
            largest = Math.max(largest, size);
            walk.position += size;
        }
        return largest;
    }

    /** Whether a log with this configuration accepts such a record. */
    static boolean isAllowed(boolean hasKey, long timestamp, LogConfig config, long nowMs) {
        return (hasKey || !config.compact)
                && (config.messageTimestampType != TimestampType.CREATE_TIME
                        || isWithinLimits(timestamp, config, nowMs));
    }

    private static boolean isWithinLimits(long timestamp, LogConfig config, long nowMs) {
        long ageMs = nowMs - timestamp;
        return timestamp == RecordBatch.NO_TIMESTAMP
                || (ageMs <= config.messageTimestampBeforeMaxMs && -ageMs <= config.messageTimestampAfterMaxMs);
    }

    /** @return whether the header count is valid and every header has a key */
    private boolean skipHeaders() {
        int left = readInt();
        while (left > 0 && skipField()) {
            skipField();
            left--;
        }
        return left == 0;
    }

    /** @return false if the field is null */
    private boolean skipField() {
        int length = readInt();
        if (length < -1) {
            throw new IllegalArgumentException("A field has a negative length");
        }
        position += Math.max(length, 0);
        return length >= 0;
    }

    private int readInt() {
        return (int) readZigZag(MAX_INT_BITS);
    }

    private long readLong() {
        return readZigZag(MAX_LONG_BITS);
    }

    private long readZigZag(int maxBits) {
        byte next = bytes.get(position++);
        long value = next & 0x7f;
        for (int bits = 7; next < 0; bits += 7) {
            if (bits == maxBits) {
                throw new IllegalArgumentException("A number is too long");
            }
            next = bytes.get(position++);
            value |= (long) (next & 0x7f) << bits;
        }
        return (value >>> 1) ^ -(value & 1);
    }
}
