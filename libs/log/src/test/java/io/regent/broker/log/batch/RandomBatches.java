package io.regent.broker.log.batch;

import com.github.luben.zstd.Zstd;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.Stream;
import net.jpountz.lz4.LZ4FrameOutputStream;
import net.jpountz.lz4.LZ4FrameOutputStream.BLOCKSIZE;
import net.jpountz.lz4.LZ4FrameOutputStream.FLG.Bits;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.CompressionType;
import org.apache.kafka.common.record.DefaultRecordBatch;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.utils.ByteBufferOutputStream;
import org.apache.kafka.common.utils.Crc32C;
import org.apache.kafka.common.utils.Utils;
import org.xerial.snappy.Snappy;

/** Seeded batches of format 2, in the frames that different clients write, whole or damaged. */
final class RandomBatches {
    static final long NOW_MS = 1_700_000_000_000L;

    /** No undamaged record is further from now. */
    static final int TIME_LIMIT_MS = 100_000;

    private static final int HEADER = DefaultRecordBatch.RECORD_BATCH_OVERHEAD;
    private static final int LENGTH_AT = 8;
    private static final int CHECKSUM_AT = 17;
    private static final int ATTRIBUTES_AT = 21;
    private static final int MAX_TIMESTAMP_AT = 35;

    /** All but the last have a correct checksum. */
    enum Damage {
        NONE,
        TIMESTAMPS,
        KEYS,
        HEADER,
        RECORDS,
        PAYLOAD,
        ANYWHERE
    }

    private final Random random;

    RandomBatches(Random random) {
        this.random = random;
    }

    byte[] next(CompressionType codec, boolean needsKeys, Damage damage) throws IOException {
        byte[] plain = plain(
                needsKeys && damage != Damage.KEYS, damage == Damage.TIMESTAMPS ? TIME_LIMIT_MS + 1 : TIME_LIMIT_MS);
        byte[] records = Arrays.copyOfRange(plain, HEADER, plain.length);
        byte[] compressed = compress(codec, damage == Damage.RECORDS ? damaged(records) : records);
        byte[] payload = damage == Damage.PAYLOAD ? damaged(compressed) : compressed;
        ByteBuffer batch = ByteBuffer.allocate(HEADER + payload.length)
                .put(plain, 0, HEADER)
                .put(payload);
        batch.putInt(LENGTH_AT, batch.limit() - Records.LOG_OVERHEAD);
        batch.putShort(ATTRIBUTES_AT, (short) (batch.getShort(ATTRIBUTES_AT) | codec.id));
        if (random.nextInt(4) == 0) {
            // Some clients leave this to the broker.
            batch.putLong(MAX_TIMESTAMP_AT, RecordBatch.NO_TIMESTAMP);
        }
        if (damage == Damage.HEADER) {
            change(batch.array(), random.nextBoolean() ? ATTRIBUTES_AT + 1 : random.nextInt(HEADER));
        }
        batch.putInt(CHECKSUM_AT, (int) Crc32C.compute(batch.array(), ATTRIBUTES_AT, batch.limit() - ATTRIBUTES_AT));
        return damage == Damage.ANYWHERE ? damaged(batch.array()) : batch.array();
    }

    private byte[] plain(boolean needsKeys, int furthestMs) {
        SimpleRecord[] records = new SimpleRecord[1 + random.nextInt(random.nextInt(10) == 0 ? 100 : 4)];
        for (int i = 0; i < records.length; i++) {
            long timestamp = switch (random.nextInt(6)) {
                case 0 -> RecordBatch.NO_TIMESTAMP;
                case 1 -> NOW_MS - furthestMs;
                case 2 -> NOW_MS + furthestMs;
                default -> NOW_MS - random.nextInt(1000);
            };
            Header[] headers = new Header[random.nextInt(3)];
            Arrays.setAll(headers, n -> new RecordHeader("h".repeat(random.nextInt(3)), bytesOrNull()));
            records[i] = new SimpleRecord(timestamp, needsKeys ? bytes() : bytesOrNull(), bytesOrNull(), headers);
        }
        MemoryRecords built = switch (random.nextInt(3)) {
            case 0 -> MemoryRecords.withRecords(Compression.NONE, records);
            case 1 -> MemoryRecords.withIdempotentRecords(Compression.NONE, 7, (short) 1, random.nextInt(3), records);
            default ->
                MemoryRecords.withTransactionalRecords(Compression.NONE, 7, (short) 1, random.nextInt(3), records);
        };
        return Utils.toArray(built.buffer());
    }

    private byte[] bytesOrNull() {
        return random.nextInt(4) == 0 ? null : bytes();
    }

    /** Mostly few, so that damage hits the structure; sometimes more than a block of any codec. */
    private byte[] bytes() {
        byte[] bytes = new byte[random.nextInt(random.nextInt(400) == 0 ? 200_000 : random.nextInt(8) == 0 ? 200 : 4)];
        if (random.nextBoolean()) {
            random.nextBytes(bytes);
        }
        return bytes;
    }

    private byte[] compress(CompressionType codec, byte[] records) throws IOException {
        boolean asJavaClient = random.nextBoolean();
        if (codec == CompressionType.ZSTD && !asJavaClient) {
            return Zstd.compress(records);
        }
        if (codec == CompressionType.SNAPPY && !asJavaClient) {
            return Snappy.compress(records);
        }
        ByteBufferOutputStream sink = new ByteBufferOutputStream(records.length);
        try (OutputStream out = codec == CompressionType.LZ4 && !asJavaClient
                ? lz4WithOptions(sink, records.length)
                : Compression.of(codec).build().wrapForOutput(sink, RecordBatch.MAGIC_VALUE_V2)) {
            out.write(records);
        }
        return Utils.toArray(sink.buffer().flip());
    }

    private OutputStream lz4WithOptions(OutputStream sink, int length) throws IOException {
        Bits[] flags = Stream.of(Bits.BLOCK_INDEPENDENCE, Bits.BLOCK_CHECKSUM, Bits.CONTENT_CHECKSUM, Bits.CONTENT_SIZE)
                .filter(flag -> flag == Bits.BLOCK_INDEPENDENCE || random.nextBoolean())
                .toArray(Bits[]::new);
        return new LZ4FrameOutputStream(
                sink, random.nextBoolean() ? BLOCKSIZE.SIZE_64KB : BLOCKSIZE.SIZE_256KB, length, flags);
    }

    private byte[] damaged(byte[] whole) {
        if (random.nextInt(5) == 0) {
            return Arrays.copyOf(whole, whole.length + (random.nextBoolean() ? 1 : -1) * random.nextInt(1, 6));
        }
        byte[] bytes = whole.clone();
        change(bytes, random.nextInt(random.nextBoolean() ? Math.min(bytes.length, 20) : bytes.length));
        return bytes;
    }

    private void change(byte[] bytes, int at) {
        bytes[at] ^= (byte) (random.nextBoolean() ? 1 << random.nextInt(8) : random.nextInt(1, 256));
    }
}
