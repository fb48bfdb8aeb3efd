package io.regent.broker.log.batch;

import com.google.common.io.ByteStreams;
import com.google.common.io.CountingInputStream;
import io.regent.common.ExpiryClock;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.DataFormatException;
import org.apache.kafka.common.record.DefaultRecord;
import org.apache.kafka.common.record.DefaultRecordBatch;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.storage.internals.log.LogAppendInfo;
import org.apache.kafka.storage.internals.log.LogConfig;

/**
 * A batch as clients usually send it, with valid records: format 2, alone, and in the codec in which it is stored. It
 * is validated in place, before the log's lock is taken.
 *
 * <p>All other records go to Kafka's {@link LogValidator}, which also supplies the error messages. So this class may
 * decline valid records, but must never accept what Kafka's validator refuses or stores differently.
 *
 * <p>Kafka's validator makes an object for each record and a decompressor for each batch, which this class avoids. It
 * streams a large batch, which would otherwise be decompressed twice.
 */
public final class UsualBatch {
    private static final int ATTRIBUTES_AT = 21;
    private static final int COUNT_AT = 57;

    /**
     * The attribute bits that may be set: the codec and the transactional flag. Log append time, control batch and
     * delete horizon are excluded.
     */
    private static final int USUAL_ATTRIBUTES = 0x07 | 0x10;

    /** The most decompressed bytes of a usual batch. */
    static final int MAX_STREAMED_BYTES = 16 << 20;

    private final DefaultRecordBatch batch;
    private final TimestampType timestampType;
    private final long maxTimestamp;

    private UsualBatch(DefaultRecordBatch batch, TimestampType timestampType, long maxTimestamp) {
        this.batch = batch;
        this.timestampType = timestampType;
        this.maxTimestamp = maxTimestamp;
    }

    /**
     * Validates the records without changing them. This method is thread-safe and never throws.
     *
     * @return empty when Kafka's validator has to decide
     */
    public static Optional<UsualBatch> validate(CheckedRecords checked, LogConfig config, long nowMs) {
        if (checked.batchCount() != 1 || !(checked.first() instanceof DefaultRecordBatch batch)) {
            return Optional.empty();
        }
        ByteBuffer bytes = checked.records().buffer();
        int start = bytes.position();
        int count = bytes.getInt(start + COUNT_AT);
        boolean isUsual = (bytes.getShort(start + ATTRIBUTES_AT) & ~USUAL_ATTRIBUTES) == 0
                && count > 0
                && batch.lastOffset() - batch.baseOffset() == count - 1L
                && (!batch.hasProducerId() || batch.baseSequence() >= 0)
                && keepsCodec(batch, config);
        if (!isUsual) {
            return Optional.empty();
        }
        long maxTimestamp =
                walk(batch, bytes.position(start + DefaultRecordBatch.RECORD_BATCH_OVERHEAD), count, config, nowMs);
        if (maxTimestamp == RecordWalk.DECLINED && batch.isCompressed()) {
            maxTimestamp = stream(batch, count, config, nowMs);
        }
        return maxTimestamp == RecordWalk.DECLINED
                ? Optional.empty()
                : Optional.of(new UsualBatch(batch, config.messageTimestampType, maxTimestamp));
    }

    /** Whether a log stores the batch in the codec in which it was sent. */
    static boolean keepsCodec(RecordBatch batch, LogConfig config) {
        return config.compression.isEmpty() || config.compression.get().type() == batch.compressionType();
    }

    private static long walk(DefaultRecordBatch batch, ByteBuffer payload, int count, LogConfig config, long nowMs) {
        try {
            if (!batch.isCompressed()) {
                return RecordWalk.maxTimestamp(payload, count, batch.baseTimestamp(), config, nowMs);
            }
            return Decompressor.read(
                            batch.compressionType(),
                            payload,
                            plain -> RecordWalk.maxTimestamp(plain, count, batch.baseTimestamp(), config, nowMs))
                    .orElse(RecordWalk.DECLINED);
        } catch (IOException | DataFormatException | RuntimeException | Error e) {
            // The bytes are invalid, or the codec cannot be loaded. Kafka's validator will hit the same problem and
            // report it.
            return RecordWalk.DECLINED;
        }
    }

    /**
     * Validates small records whose batch the {@link Decompressor} cannot hold. This takes one pass, where
     * {@link RecordHeapLimit} and Kafka's validator would each decompress them.
     */
    private static long stream(DefaultRecordBatch batch, int count, LogConfig config, long nowMs) {
        try (InputStream all = batch.recordInputStream(DecompressionBuffers.SHARED)) {
            var records = new CountingInputStream(ByteStreams.limit(all, MAX_STREAMED_BYTES));
            long max = RecordBatch.NO_TIMESTAMP;
            for (int index = 0; index < count; index++) {
                long start = records.getCount();
                Record record = DefaultRecord.readPartiallyFrom(records, 0, batch.baseTimestamp(), 0, null);
                if (record.sizeInBytes() != records.getCount() - start
                        || record.sizeInBytes() > DecompressedSize.TRUSTED_BYTES
                        || record.offset() != index
                        || !RecordWalk.isAllowed(record.hasKey(), record.timestamp(), config, nowMs)) {
                    return RecordWalk.DECLINED;
                }
                max = Math.max(max, record.timestamp());
            }
            return all.read() == -1 ? max : RecordWalk.DECLINED;
        } catch (IOException | RuntimeException | Error e) {
            return RecordWalk.DECLINED;
        }
    }

    /**
     * Writes offsets, leader epoch and timestamps into the batch and into {@code info}. Called under the log's lock, so
     * that log append times rise with the offsets. The checksum is computed again only if the timestamps change.
     */
    public void stamp(long firstOffset, int leaderEpoch, ExpiryClock clock, LogAppendInfo info) {
        long timestamp = maxTimestamp;
        if (timestampType == TimestampType.LOG_APPEND_TIME) {
            timestamp = clock.laterMs();
            info.setLogAppendTime(timestamp);
        }
        batch.setLastOffset(firstOffset + (batch.lastOffset() - batch.baseOffset()));
        batch.setPartitionLeaderEpoch(leaderEpoch);
        batch.setMaxTimestamp(timestampType, timestamp);
        info.setFirstOffset(firstOffset);
        info.setLastOffset(batch.lastOffset());
        info.setMaxTimestamp(timestamp);
    }
}
