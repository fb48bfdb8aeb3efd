package io.regent.broker.log.batch;

import java.nio.ByteBuffer;
import org.apache.kafka.common.record.DefaultRecordBatch;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.Records;

/**
 * Keeps a replica from copying a damaged offset or leader epoch, which no checksum covers. Stateless.
 *
 * <p>The source verifies these fields for the first batch of each read. A later batch is believed if it continues the
 * one before it, or if the next batch lies behind it. Otherwise the copy stops there, so that the next read begins with
 * that batch.
 */
public final class ConfirmedBatches {
    private ConfirmedBatches() {}

    /**
     * Returns the leading batches that may be appended.
     *
     * @param highWatermark the source's. A new epoch above it is believed at once, since writes wait for this replica
     */
    public static MemoryRecords of(MemoryRecords fetched, long highWatermark) {
        ByteBuffer bytes = fetched.buffer();
        int confirmedEnd = 0;
        int position = 0;
        long nextOffset = 0;
        int lastEpoch = 0;
        while (hasWholeBatch(bytes, position)) {
            boolean isCurrent = bytes.get(position + Records.MAGIC_OFFSET) == RecordBatch.MAGIC_VALUE_V2;
            int size = Records.LOG_OVERHEAD + bytes.getInt(position + Records.SIZE_OFFSET);
            if (size < (isCurrent ? DefaultRecordBatch.RECORD_BATCH_OVERHEAD : Records.HEADER_SIZE_UP_TO_MAGIC)) {
                break;
            }
            long offset = bytes.getLong(position);
            int epoch =
                    isCurrent ? bytes.getInt(position + Records.LOG_OVERHEAD) : RecordBatch.NO_PARTITION_LEADER_EPOCH;
            if (position > 0 && (offset < nextOffset || epoch < lastEpoch)) {
                break;
            }
            boolean isRecent = nextOffset >= highWatermark;
            // A compressed batch of an old format always seems to follow a gap.
            boolean continues = (offset == nextOffset || (isRecent && !isCurrent)) && (epoch == lastEpoch || isRecent);
            confirmedEnd = position == 0 || continues ? position + size : position;
            nextOffset =
                    offset + 1 + (isCurrent ? bytes.getInt(position + DefaultRecordBatch.LAST_OFFSET_DELTA_OFFSET) : 0);
            lastEpoch = epoch;
            position += size;
        }
        // Without a whole first batch, the caller decides between damage and too small a fetch.
        return confirmedEnd == 0 ? fetched : BatchChecks.trimmed(fetched, confirmedEnd);
    }

    private static boolean hasWholeBatch(ByteBuffer bytes, int position) {
        int left = bytes.limit() - position;
        return left >= Records.HEADER_SIZE_UP_TO_MAGIC
                && bytes.getInt(position + Records.SIZE_OFFSET) <= left - Records.LOG_OVERHEAD;
    }
}
