package io.regent.it.cost;

import static io.regent.it.cost.Batches.batch;
import static io.regent.it.cost.Batches.write;

import io.regent.it.cost.Workload.Operation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.CompressionType;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.SimpleRecord;
import org.awaitility.Awaitility;

/** The workloads that write, compact and delete records. */
final class WriteWorkloads {
    private static final int USUAL_RECORDS = 300;
    private static final int LAST_VERSION_WITH_FORMAT_1 = 2;

    /** A topic is replaced when it has this size, so that a long run does not fill the disk. */
    private static final long FULL_BYTES = 1L << 30;

    private static final AtomicInteger TOPICS = new AtomicInteger();

    private WriteWorkloads() {}

    @FunctionalInterface
    private interface OnTopic {
        Operation on(Broker broker, String topic) throws Exception;
    }

    static List<Workload> all() {
        Map<String, String> toLz4 = Map.of("compression.type", "lz4");
        List<Workload> workloads = new ArrayList<>(List.of(
                writing("write-small", Map.of(), 1, batch(1)),
                writing("write-large", Map.of(), 1, batch(2 * USUAL_RECORDS)),
                writing("write-to-many", Map.of(), 100, batch(10)),
                writing("write-and-flush", Map.of("flush.messages", "1"), 1, batch(1)),
                writing("write-and-roll", Map.of("segment.bytes", "1048576"), 1, batch(2 * USUAL_RECORDS)),
                writing("write-and-compress", toLz4, 1, batch(USUAL_RECORDS)),
                writing("write-and-recompress", toLz4, 1, batch(USUAL_RECORDS, CompressionType.SNAPPY)),
                convertingUp("write-format-1", CompressionType.NONE),
                convertingUp("write-format-1-lz4", CompressionType.LZ4)));
        for (CompressionType codec : CompressionType.values()) {
            if (codec != CompressionType.NONE) {
                workloads.add(writing("write-" + codec, Map.of(), 1, batch(USUAL_RECORDS, codec)));
            }
        }
        workloads.add(onNewTopics("write-of-new-producer", Map.of(), 1, 10_000, WriteWorkloads::newProducers));
        workloads.add(new Workload("delete-records", WriteWorkloads::deletion));
        workloads.add(new Workload("compact", broker -> compaction(broker, CompressionType.NONE)));
        workloads.add(new Workload("compact-lz4", broker -> compaction(broker, CompressionType.LZ4)));
        return workloads;
    }

    private static Workload writing(String name, Map<String, String> configs, int partitions, MemoryRecords batch) {
        return onNewTopics(
                name,
                configs,
                partitions,
                FULL_BYTES / partitions / batch.sizeInBytes(),
                (broker, topic) -> broker.connect().repeating(write(topic, partitions, batch)));
    }

    private static Workload convertingUp(String name, CompressionType codec) {
        MemoryRecords batch = MemoryRecords.withRecords(
                RecordBatch.MAGIC_VALUE_V1, Compression.of(codec).build(), Batches.records(USUAL_RECORDS));
        return onNewTopics(
                name,
                Map.of(),
                1,
                FULL_BYTES / batch.sizeInBytes(),
                (broker, topic) -> broker.connect().repeating(write(topic, batch), LAST_VERSION_WITH_FORMAT_1));
    }

    /** A workload that gets a new topic before a slice, once it has made this many operations on the last one. */
    private static Workload onNewTopics(
            String name, Map<String, String> configs, int partitions, long maxOperations, OnTopic setUp) {
        return new Workload(name, broker -> new Operation() {
            private Operation current = onNewTopic();
            private long operations;

            private Operation onNewTopic() throws Exception {
                String topic = name + "-" + TOPICS.incrementAndGet();
                broker.createTopic(topic, partitions, configs);
                return setUp.on(broker, topic);
            }

            @Override
            public void run() throws Exception {
                current.run();
                operations++;
            }

            @Override
            public boolean prepare() throws Exception {
                if (operations < maxOperations) {
                    return false;
                }
                broker.endWorkload();
                current = onNewTopic();
                operations = 0;
                return true;
            }
        });
    }

    /** An idempotent producer gets its id and writes one record. */
    private static Operation newProducers(Broker broker, String topic) throws IOException {
        Connection connection = broker.connect();
        SimpleRecord[] record = Batches.records(1);
        ApiMessage request = new InitProducerIdRequestData().setTransactionalId(null);
        return () -> {
            InitProducerIdResponseData producer;
            try {
                producer = connection.call(request, InitProducerIdResponseData.class);
            } catch (IllegalStateException brokerAwaitsIds) {
                producer = connection.callUntilAccepted(request, InitProducerIdResponseData.class);
            }
            connection.call(write(
                    topic,
                    MemoryRecords.withIdempotentRecords(
                            Compression.NONE, producer.producerId(), producer.producerEpoch(), 0, record)));
        };
    }

    /** Each request deletes one more record. */
    private static Operation deletion(Broker broker) throws IOException {
        broker.createTopic("trimmed", 1, Map.of());
        Connection connection = broker.connect();
        MemoryRecords batch = batch(5_000);
        AtomicLong offset = new AtomicLong();
        return () -> {
            if (offset.get() % 5_000 == 0) {
                connection.call(write("trimmed", batch));
            }
            connection.call(new DeleteRecordsRequestData()
                    .setTimeoutMs(Broker.TIMEOUT_MS)
                    .setTopics(List.of(new DeleteRecordsTopic()
                            .setName("trimmed")
                            .setPartitions(
                                    List.of(new DeleteRecordsPartition().setOffset(offset.incrementAndGet()))))));
        };
    }

    /** Fills a segment with 64 values for each of 5,000 keys, and waits until the one before it is compacted. */
    private static Operation compaction(Broker broker, CompressionType codec) throws IOException {
        int batches = 64;
        MemoryRecords batch = batch(5_000, codec);
        long segmentBytes = (long) batches * batch.sizeInBytes();
        String topic = "compacted-" + codec;
        broker.createTopic(topic, 1, Map.of("cleanup.policy", "compact", "segment.bytes", Long.toString(segmentBytes)));
        Connection connection = broker.connect();
        connection.call(cleanerPause(OpType.SET));
        broker.afterwards(() -> connection.call(cleanerPause(OpType.DELETE)));
        Operation write = connection.repeating(write(topic, batch));
        return () -> {
            for (int i = 0; i < batches; i++) {
                write.run();
            }
            Awaitility.await("the compaction")
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(50))
                    .atMost(Duration.ofMillis(Broker.TIMEOUT_MS))
                    .until(() -> sizeOf(topic, connection) < 2 * segmentBytes);
        };
    }

    private static ApiMessage cleanerPause(OpType operation) {
        AlterConfigsResource resource = new AlterConfigsResource()
                .setResourceType(ConfigResource.Type.BROKER.id())
                .setResourceName(Integer.toString(Broker.ID));
        resource.configs()
                .add(new AlterableConfig()
                        .setName("log.cleaner.backoff.ms")
                        .setConfigOperation(operation.id())
                        .setValue("100"));
        var request = new IncrementalAlterConfigsRequestData();
        request.resources().add(resource);
        return request;
    }

    private static long sizeOf(String topic, Connection connection) throws IOException {
        var request = new DescribeLogDirsRequestData();
        request.topics().add(new DescribableLogDirTopic().setTopic(topic).setPartitions(List.of(0)));
        return connection.call(request, DescribeLogDirsResponseData.class).results().stream()
                .flatMap(directory -> directory.topics().stream())
                .flatMap(each -> each.partitions().stream())
                .mapToLong(partition -> partition.partitionSize())
                .sum();
    }
}
