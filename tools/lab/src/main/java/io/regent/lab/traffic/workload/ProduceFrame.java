package io.regent.lab.traffic.workload;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.CompressionType;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.RequestHeader;

/** A Produce request, serialized once and patched in place for each send. One thread. */
final class ProduceFrame {
    private static final int CORRELATION_ID_AT = 8;
    static final int CRC_AT = 17;
    static final int ATTRIBUTES_AT = 21;
    private static final int SEQUENCE_AT = 53;

    /** From the end of a batch: the last bytes of its last value, before that record's count of headers. */
    private static final int STAMP_FROM_END = Long.BYTES + 1;

    private static final int TIMEOUT_MS = 30_000;
    private static final List<String> EVENTS = List.of("viewed", "added-to-cart", "ordered", "paid", "shipped");

    private final ByteBuffer frame;
    private final Map<Integer, ByteBuffer> batches = new LinkedHashMap<>();
    private final CRC32C crc = new CRC32C();
    private final Writes writes;
    private int sequence;

    ProduceFrame(String topic, List<Integer> partitions, Writes writes, long producerId, short version) {
        this.writes = writes;
        MemoryRecords batch = batch(writes, producerId);
        var data = new ProduceRequestData.TopicProduceData().setName(topic);
        partitions.forEach(partition -> data.partitionData()
                .add(new ProduceRequestData.PartitionProduceData()
                        .setIndex(partition)
                        .setRecords(batch)));
        ProduceRequestData request = new ProduceRequestData()
                .setAcks((short) (writes.acksOne() ? 1 : -1))
                .setTimeoutMs(TIMEOUT_MS);
        request.topicData().add(data);
        ByteBuffer serialized = Frames.of(request, version, 0);
        frame = ByteBuffer.allocateDirect(serialized.remaining())
                .put(serialized)
                .flip();

        // Kafka's parser returns views of the frame, and so finds the batches in any version.
        ByteBuffer body = frame.duplicate().position(Integer.BYTES);
        var _ = RequestHeader.parse(body);
        for (var partition : new ProduceRequestData(new ByteBufferAccessor(body), version)
                .topicData()
                .find(topic)
                .partitionData()) {
            batches.put(partition.index(), ((MemoryRecords) partition.records()).buffer());
        }
    }

    static MemoryRecords batch(Writes writes, long producerId) {
        Random random = new Random(0);
        long nowMs = System.currentTimeMillis();
        SimpleRecord[] records = Stream.generate(() -> new SimpleRecord(nowMs, value(random, writes.valueBytes())))
                .limit(writes.records())
                .toArray(SimpleRecord[]::new);
        Compression compression = Compression.of(writes.codec()).build();
        return writes.acksOne()
                ? MemoryRecords.withRecords(compression, records)
                : MemoryRecords.withIdempotentRecords(compression, producerId, (short) 0, 0, records);
    }

    /** Text that compresses as an application's events do: the same names, other numbers. */
    private static byte[] value(Random random, int bytes) {
        StringBuilder text = new StringBuilder();
        while (text.length() < bytes) {
            text.append("{\"user\":")
                    .append(random.nextInt(1_000_000))
                    .append(",\"event\":\"")
                    .append(EVENTS.get(random.nextInt(EVENTS.size())))
                    .append("\",\"session\":\"")
                    .append(Long.toHexString(random.nextLong()))
                    .append("\",\"cents\":")
                    .append(random.nextInt(100_000))
                    .append('}');
        }
        return text.substring(0, bytes).getBytes(StandardCharsets.US_ASCII);
    }

    /**
     * The next request, with its size. It is valid until the next call.
     *
     * @param stamp for {@link #stampOf}; compressed batches carry none
     */
    ByteBuffer next(int correlationId, long stamp) {
        for (ByteBuffer batch : batches.values()) {
            if (!writes.acksOne()) {
                batch.putInt(SEQUENCE_AT, sequence);
            }
            if (writes.codec() == CompressionType.NONE) {
                batch.putLong(batch.limit() - STAMP_FROM_END, stamp);
            }
            crc.reset();
            crc.update(batch.position(ATTRIBUTES_AT));
            batch.putInt(CRC_AT, (int) crc.getValue());
        }
        sequence += writes.records();
        return frame.clear().putInt(CORRELATION_ID_AT, correlationId);
    }

    /** The stamp of the batch that ends at this index. */
    static long stampOf(ByteBuffer records, int end) {
        return records.getLong(end - STAMP_FROM_END);
    }

    /** The checksum of a partition's batch in the latest request. */
    long checksum(int partition) {
        return Integer.toUnsignedLong(batches.get(partition).getInt(CRC_AT));
    }

    int batches() {
        return batches.size();
    }

    int recordsInBatch() {
        return writes.records();
    }
}
