package io.regent.it.cost;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.record.CompressionType;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;

/** The records that workloads write, and the requests that write them. */
final class Batches {
    private static final int VALUE_BYTES = 100;

    private Batches() {}

    /** Records with different keys, whose values compress to about a half. */
    static SimpleRecord[] records(int count) {
        Random random = new Random(count);
        long nowMs = System.currentTimeMillis();
        return IntStream.range(0, count)
                .mapToObj(number -> {
                    byte[] value = new byte[VALUE_BYTES];
                    for (int i = 0; i < value.length / 2; i++) {
                        value[i] = (byte) random.nextInt('a', 'z');
                    }
                    byte[] key =
                            ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
                    return new SimpleRecord(nowMs, key, value);
                })
                .toArray(SimpleRecord[]::new);
    }

    static MemoryRecords batch(int records) {
        return batch(records, CompressionType.NONE);
    }

    static MemoryRecords batch(int records, CompressionType codec) {
        return MemoryRecords.withRecords(Compression.of(codec).build(), records(records));
    }

    static ProduceRequestData write(String topic, MemoryRecords batch) {
        return write(topic, 1, batch);
    }

    /** Writes the batch to each of a topic's first partitions. */
    static ProduceRequestData write(String topic, int partitions, MemoryRecords batch) {
        List<PartitionProduceData> all = IntStream.range(0, partitions)
                .mapToObj(index -> new PartitionProduceData().setIndex(index).setRecords(batch))
                .toList();
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(Broker.TIMEOUT_MS);
        request.topicData().add(new TopicProduceData().setName(topic).setPartitionData(all));
        return request;
    }
}
