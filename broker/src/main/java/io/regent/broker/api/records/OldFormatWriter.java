package io.regent.broker.api.records;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.zip.CRC32;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.CompressionType;
import org.apache.kafka.common.record.LegacyRecord;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.utils.ByteBufferOutputStream;

/**
 * Writes the records of one batch as messages of format 0 or 1. The bytes are those of Kafka's record builder, which
 * writes and checksums each number byte by byte. Used by one thread. Keys and values must be on the heap.
 *
 * <p>A message is its offset, size, checksum, format, attributes, timestamp (not in format 0), key and value. The value
 * of a compressed message holds further messages.
 */
final class OldFormatWriter {
    private static final int CHECKSUM_AT = Records.LOG_OVERHEAD + LegacyRecord.CRC_OFFSET;
    private static final int COVERED_AT = CHECKSUM_AT + LegacyRecord.CRC_LENGTH;
    private static final int FIRST_COMPRESSED_BYTES = 16 * 1024;

    private final byte format;
    private final TimestampType timestampType;
    private final CRC32 checksum = new CRC32();

    /** The fields of a message up to the length of its key. */
    private final ByteBuffer head = ByteBuffer.allocate(Records.LOG_OVERHEAD + LegacyRecord.RECORD_OVERHEAD_V1);

    private final ByteBuffer valueLength = ByteBuffer.allocate(Integer.BYTES);

    OldFormatWriter(byte format, TimestampType timestampType) {
        this.format = format;
        this.timestampType = timestampType;
    }

    /** Writes a message for each record, and returns their number. */
    int write(Iterator<Record> records, OutputStream out) throws IOException {
        int count = 0;
        for (; records.hasNext(); count++) {
            Record record = records.next();
            message(record.offset(), CompressionType.NONE, record.timestamp(), record.key(), record.value(), out);
        }
        return count;
    }

    /** Writes one message that holds all records, unless there are none, and returns their number. */
    int writeCompressed(Iterator<Record> records, CompressionType codec, OutputStream out) throws IOException {
        ByteBufferOutputStream compressed = new ByteBufferOutputStream(FIRST_COMPRESSED_BYTES);
        int count = 0;
        long baseOffset = 0;
        long lastOffset = 0;
        long maxTimestamp = RecordBatch.NO_TIMESTAMP;
        try (OutputStream inner = Compression.of(codec).build().wrapForOutput(compressed, format)) {
            for (; records.hasNext(); count++) {
                Record record = records.next();
                lastOffset = record.offset();
                if (count == 0 && format > RecordBatch.MAGIC_VALUE_V0) {
                    // In format 1, the inner offsets count from the first one.
                    baseOffset = lastOffset;
                }
                long timestamp = record.timestamp();
                maxTimestamp = Math.max(maxTimestamp, timestamp);
                message(lastOffset - baseOffset, CompressionType.NONE, timestamp, record.key(), record.value(), inner);
            }
        }
        if (count > 0) {
            message(lastOffset, codec, maxTimestamp, null, compressed.buffer().flip(), out);
        }
        return count;
    }

    private void message(
            long offset, CompressionType codec, long timestamp, ByteBuffer key, ByteBuffer value, OutputStream out)
            throws IOException {
        head.clear()
                .putLong(offset)
                .putInt(LegacyRecord.recordSize(format, Math.max(0, lengthOf(key)), Math.max(0, lengthOf(value))))
                .position(COVERED_AT)
                .put(format)
                .put(LegacyRecord.computeAttributes(format, codec, timestampType));
        if (format > RecordBatch.MAGIC_VALUE_V0) {
            head.putLong(timestamp);
        }
        head.putInt(lengthOf(key)).flip();
        valueLength.putInt(0, lengthOf(value));

        checksum.reset();
        checksum.update(head.array(), COVERED_AT, head.limit() - COVERED_AT);
        addToChecksum(key);
        addToChecksum(valueLength);
        addToChecksum(value);
        copy(head.putInt(CHECKSUM_AT, (int) checksum.getValue()), out);
        copy(key, out);
        copy(valueLength, out);
        copy(value, out);
    }

    private static int lengthOf(ByteBuffer field) {
        return field == null ? -1 : field.remaining();
    }

    private void addToChecksum(ByteBuffer field) {
        if (field != null) {
            checksum.update(field.array(), field.arrayOffset() + field.position(), field.remaining());
        }
    }

    private static void copy(ByteBuffer field, OutputStream out) throws IOException {
        if (field != null) {
            out.write(field.array(), field.arrayOffset() + field.position(), field.remaining());
        }
    }
}
