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
 * writes and checksums each number byte by byte. Used by one thread.
 *
 * <p>A message is its offset, size, checksum, format, attributes, timestamp (not in format 0), key and value. The value
 * of a compressed message holds further messages.
 */
final class OldFormatWriter {
    private static final int FIRST_COMPRESSED_BYTES = 16 * 1024;

    private final byte format;
    private final TimestampType timestampType;
    private final CRC32 checksum = new CRC32();

    OldFormatWriter(byte format, TimestampType timestampType) {
        this.format = format;
        this.timestampType = timestampType;
    }

    /** Writes a message for each record, and returns their number. */
    int write(Iterator<Record> records, ByteBufferOutputStream out) {
        int count = 0;
        for (; records.hasNext(); count++) {
            Record record = records.next();
            message(record.offset(), CompressionType.NONE, record.timestamp(), record.key(), record.value(), out);
        }
        return count;
    }

    /** Writes one message that holds all records, unless there are none, and returns their number. */
    int writeCompressed(Iterator<Record> records, CompressionType codec, ByteBufferOutputStream out)
            throws IOException {
        ByteBufferOutputStream compressed = new ByteBufferOutputStream(FIRST_COMPRESSED_BYTES);
        ByteBufferOutputStream one = new ByteBufferOutputStream(0);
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
                message(lastOffset - baseOffset, CompressionType.NONE, timestamp, record.key(), record.value(), one);
                inner.write(one.buffer().array(), 0, one.position());
                one.position(0);
            }
        }
        if (count > 0) {
            message(lastOffset, codec, maxTimestamp, null, compressed.buffer().flip(), out);
        }
        return count;
    }

    private void message(
            long offset,
            CompressionType codec,
            long timestamp,
            ByteBuffer key,
            ByteBuffer value,
            ByteBufferOutputStream out) {
        int size = LegacyRecord.recordSize(
                format, key == null ? 0 : key.remaining(), value == null ? 0 : value.remaining());
        out.ensureRemaining(Records.LOG_OVERHEAD + size);
        ByteBuffer bytes = out.buffer().putLong(offset).putInt(size);
        int checksumAt = bytes.position();
        bytes.putInt(0).put(format).put(LegacyRecord.computeAttributes(format, codec, timestampType));
        if (format > RecordBatch.MAGIC_VALUE_V0) {
            bytes.putLong(timestamp);
        }
        putField(key, bytes);
        putField(value, bytes);
        checksum.reset();
        checksum.update(
                bytes.array(),
                bytes.arrayOffset() + checksumAt + LegacyRecord.CRC_LENGTH,
                size - LegacyRecord.CRC_LENGTH);
        bytes.putInt(checksumAt, (int) checksum.getValue());
    }

    private static void putField(ByteBuffer field, ByteBuffer bytes) {
        if (field == null) {
            bytes.putInt(-1);
        } else {
            bytes.putInt(field.remaining()).put(field);
        }
    }
}
