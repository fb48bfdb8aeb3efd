package io.regent.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Iterator;
import java.util.Random;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.CompressionType;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.MemoryRecordsBuilder;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.utils.ByteBufferOutputStream;
import org.apache.kafka.common.utils.Time;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class OldFormatWriterTest {
    private static final TimestampType[] TIMESTAMP_TYPES = {TimestampType.CREATE_TIME, TimestampType.LOG_APPEND_TIME};

    @ParameterizedTest
    @EnumSource(names = {"NONE", "GZIP", "SNAPPY", "LZ4"})
    void writesTheBytesOfKafkasConversion(CompressionType codec) throws IOException {
        Random random = new Random(1);
        for (byte stored = RecordBatch.MAGIC_VALUE_V1; stored <= RecordBatch.MAGIC_VALUE_V2; stored++) {
            for (byte format = RecordBatch.MAGIC_VALUE_V0; format < stored; format++) {
                for (TimestampType type : TIMESTAMP_TYPES) {
                    for (int count : new int[] {1, 7, 900}) {
                        MemoryRecords batch = batch(random, stored, codec, type, count);
                        OldFormatWriter writer = new OldFormatWriter(format, type);
                        Iterator<Record> records = batch.records().iterator();
                        ByteBufferOutputStream out = new ByteBufferOutputStream(0);

                        int written = codec == CompressionType.NONE
                                ? writer.write(records, out)
                                : writer.writeCompressed(records, codec, out);

                        assertThat(written).isEqualTo(count);
                        assertThat(out.buffer().flip())
                                .as("%d records with %s, from format %d to %d", count, type, stored, format)
                                .isEqualTo(batch.downConvert(format, 0, Time.SYSTEM)
                                        .records()
                                        .buffer());
                    }
                }
            }
        }
    }

    @Test
    void aCompressedBatchWithoutRecordsGetsNoMessage() throws IOException {
        ByteBufferOutputStream out = new ByteBufferOutputStream(0);

        int written = new OldFormatWriter(RecordBatch.MAGIC_VALUE_V1, TimestampType.CREATE_TIME)
                .writeCompressed(Collections.emptyIterator(), CompressionType.GZIP, out);

        assertThat(written).isZero();
        assertThat(out.position()).isZero();
    }

    /** The records have gaps between their offsets, unordered timestamps, and null or empty fields. */
    private static MemoryRecords batch(
            Random random, byte format, CompressionType codec, TimestampType type, int count) {
        MemoryRecordsBuilder builder = MemoryRecords.builder(
                ByteBuffer.allocate(1024), format, Compression.of(codec).build(), type, 100, 5_000L);
        long offset = 100;
        for (int i = 0; i < count; i++) {
            offset += 1 + random.nextInt(3);
            builder.appendWithOffset(offset, random.nextLong(-1, 50), field(random), field(random));
        }
        return builder.build();
    }

    private static byte[] field(Random random) {
        byte[] bytes = new byte[random.nextInt(4) == 0 ? 0 : random.nextInt(200)];
        random.nextBytes(bytes);
        return random.nextInt(4) == 0 ? null : bytes;
    }
}
