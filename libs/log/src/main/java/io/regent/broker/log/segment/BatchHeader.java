package io.regent.broker.log.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.record.DefaultRecordBatch;
import org.apache.kafka.common.record.LegacyRecord;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.Records;

/**
 * What a stored batch says about its place in the log. Its checksum covers only its timestamp and the number of its
 * offsets.
 *
 * @param firstOffset equals the last offset before format 2, where only decompression would show another
 */
public record BatchHeader(
        int position, int size, byte magic, long firstOffset, long lastOffset, int leaderEpoch, long maxTimestamp) {
    private static final int MAX_TIMESTAMP_AT = 35;
    private static final int OLD_TIMESTAMP_AT = Records.LOG_OVERHEAD + LegacyRecord.TIMESTAMP_OFFSET;

    private static final int SMALLEST_BYTES = Records.LOG_OVERHEAD + LegacyRecord.RECORD_OVERHEAD_V0;

    /** Reads a header. The result is empty unless the batch has a known format, and ends by {@code endPosition}. */
    static Optional<BatchHeader> at(FileWindow file, int position, int endPosition) throws IOException {
        int left = endPosition - position;
        if (position < 0 || left < SMALLEST_BYTES) {
            return Optional.empty();
        }
        int index = file.load(position, Math.min(left, DefaultRecordBatch.RECORD_BATCH_OVERHEAD));
        ByteBuffer bytes = file.buffer();
        int size = Records.LOG_OVERHEAD + bytes.getInt(index + Records.SIZE_OFFSET);
        byte magic = bytes.get(index + Records.MAGIC_OFFSET);
        boolean isCurrent = magic == RecordBatch.MAGIC_VALUE_V2;
        int smallest = isCurrent ? DefaultRecordBatch.RECORD_BATCH_OVERHEAD : SMALLEST_BYTES;
        if (magic < 0 || magic > RecordBatch.MAGIC_VALUE_V2 || size < smallest || size > left) {
            return Optional.empty();
        }
        int epoch = isCurrent ? bytes.getInt(index + Records.LOG_OVERHEAD) : RecordBatch.NO_PARTITION_LEADER_EPOCH;
        long timestamp = magic == RecordBatch.MAGIC_VALUE_V0
                ? RecordBatch.NO_TIMESTAMP
                : bytes.getLong(index + (isCurrent ? MAX_TIMESTAMP_AT : OLD_TIMESTAMP_AT));
        return Optional.of(new BatchHeader(
                position,
                size,
                magic,
                bytes.getLong(index + Records.OFFSET_OFFSET),
                LastBatch.lastOffset(bytes, index),
                epoch,
                timestamp));
    }

    public int endPosition() {
        return position + size;
    }

    public long nextOffset() {
        return lastOffset + 1;
    }

    public boolean hasCurrentFormat() {
        return magic == RecordBatch.MAGIC_VALUE_V2;
    }
}
