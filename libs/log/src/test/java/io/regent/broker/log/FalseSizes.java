package io.regent.broker.log;

import com.sun.management.ThreadMXBean;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.CompressionType;
import org.apache.kafka.common.record.DefaultRecordBatch;
import org.apache.kafka.common.record.LegacyRecord;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.utils.ByteBufferOutputStream;
import org.apache.kafka.common.utils.ByteUtils;
import org.apache.kafka.common.utils.Crc32C;
import org.apache.kafka.common.utils.Utils;

/** Makes compressed batches that declare a false or a huge size, and measures what reading them allocates. */
public final class FalseSizes {
    public static final int DECLARED_BYTES = 100 << 20;

    /** The real length of the record in a {@link #batch} of format 2. */
    public static final int TRUE_BYTES = 8;

    /** The most bytes that one instruction of snappy copies. */
    private static final int COPIED_BYTES = 64;

    private static final int CRC_AT = 17;
    private static final int ATTRIBUTES_AT = 21;

    private FalseSizes() {}

    /** Returns a batch at offset 0 with a correct checksum. */
    public static MemoryRecords batch(byte magic, CompressionType codec, int declaredBytes) {
        Compression compression = Compression.of(codec).build();
        ByteBufferOutputStream compressed = new ByteBufferOutputStream(100);
        try {
            try (DataOutputStream out = new DataOutputStream(compression.wrapForOutput(compressed, magic))) {
                if (magic < RecordBatch.MAGIC_VALUE_V2) {
                    out.writeLong(0);
                    out.writeInt(declaredBytes);
                } else {
                    ByteUtils.writeVarint(declaredBytes, out);
                }
                // In format 2, this is a record with the key k and the value v.
                out.write(new byte[] {0, 0, 0, 2, 'k', 2, 'v', 0});
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        byte[] payload = Utils.toArray(compressed.buffer().flip());
        return magic < RecordBatch.MAGIC_VALUE_V2 ? oldFormat(magic, codec, payload) : format2(compression, payload);
    }

    /** Returns a batch whose one block of snappy really holds more bytes than this JVM's heap. */
    static MemoryRecords snappyBlockBeyondTheHeap() {
        int copies = Math.toIntExact(Runtime.getRuntime().maxMemory() / COPIED_BYTES);
        ByteBuffer stream = ByteBuffer.allocate(3 * copies + 100);
        // The header of snappy-java's format, and room for the length of the block.
        stream.putLong(0x82534E4150505900L).putInt(1).putInt(1).putInt(0);
        int start = stream.position();
        // The block has its decompressed length, a literal of one byte, and copies of that byte.
        ByteUtils.writeUnsignedVarint(Math.toIntExact(1 + (long) copies * COPIED_BYTES), stream);
        stream.putShort((short) 0);
        for (int i = 0; i < copies; i++) {
            stream.put((byte) ((COPIED_BYTES - 1) << 2 | 2)).put((byte) 1).put((byte) 0);
        }
        stream.putInt(start - Integer.BYTES, stream.position() - start);
        return format2(Compression.snappy().build(), Utils.toArray(stream.flip()));
    }

    private static MemoryRecords oldFormat(byte magic, CompressionType codec, byte[] payload) {
        ByteBuffer wrapper = LegacyRecord.create(
                        magic, LogFixture.START_MS, null, payload, codec, TimestampType.CREATE_TIME)
                .buffer();
        return MemoryRecords.readableRecords(ByteBuffer.allocate(Records.LOG_OVERHEAD + wrapper.remaining())
                .putLong(0)
                .putInt(wrapper.remaining())
                .put(wrapper)
                .flip());
    }

    private static MemoryRecords format2(Compression compression, byte[] payload) {
        ByteBuffer header = MemoryRecords.withRecords(compression, LogFixture.record("k", "v"))
                .buffer()
                .limit(DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
        ByteBuffer bytes = ByteBuffer.allocate(header.limit() + payload.length)
                .put(header)
                .put(payload)
                .flip();
        bytes.putInt(Records.SIZE_OFFSET, bytes.limit() - Records.LOG_OVERHEAD);
        bytes.putInt(CRC_AT, (int) Crc32C.compute(bytes, ATTRIBUTES_AT, bytes.limit() - ATTRIBUTES_AT));
        return MemoryRecords.readableRecords(bytes);
    }

    /** Returns the bytes that this thread allocates during an action. */
    public static long allocatedBy(Runnable action) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        action.run();
        return threads.getCurrentThreadAllocatedBytes() - before;
    }
}
