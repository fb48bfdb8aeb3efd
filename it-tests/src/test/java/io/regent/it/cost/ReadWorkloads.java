package io.regent.it.cost;

import static io.regent.it.cost.Batches.batch;
import static io.regent.it.cost.Batches.write;

import io.regent.it.cost.Workload.Operation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.CompressionType;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.awaitility.Awaitility;

/** The workloads that read records and look up offsets. */
final class ReadWorkloads {
    private static final int NEWEST_VERSION = ApiKeys.FETCH.latestVersion(false);
    private static final int LAST_VERSION_WITH_FORMAT_1 = 3;
    private static final int LAST_VERSION_OF_PRODUCERS = 3;

    /** The default of a consumer for each partition. */
    private static final int FETCH_BYTES = 1 << 20;

    private static final int SMALL_FETCH_BYTES = 4096;

    /** These fill about 16 KB, the default size of a producer's batch. */
    private static final int USUAL_RECORDS = 140;

    private ReadWorkloads() {}

    static List<Workload> all() {
        return List.of(
                ofAllPartitions("end-offsets-of-all", ListOffsetsRequest.LATEST_TIMESTAMP),
                ofAllPartitions("start-offsets-of-all", ListOffsetsRequest.EARLIEST_TIMESTAMP),
                new Workload("offset-by-time", ReadWorkloads::offsetByTime),
                new Workload("read-tail", broker -> tail(broker, batch(1), List.of())),
                new Workload("read-tail-large", broker -> tail(broker, batch(4 * USUAL_RECORDS), List.of())),
                new Workload("read-tail-among-many", broker -> tail(broker, batch(1), idlePartitions(broker))),
                new Workload(
                        "read-many-without-session",
                        broker -> broker.connect().repeating(new FetchRequestData().setTopics(idlePartitions(broker)))),
                ofOldRecords("read-old", batch(USUAL_RECORDS), NEWEST_VERSION),
                ofOldRecords("read-old-tiny-batches", batch(1), NEWEST_VERSION),
                new Workload("read-old-at-random", ReadWorkloads::atRandom),
                ofOldRecords("read-format-1", batch(USUAL_RECORDS), LAST_VERSION_WITH_FORMAT_1),
                ofOldRecords("read-format-1-tiny-batches", batch(1), LAST_VERSION_WITH_FORMAT_1),
                ofOldRecords(
                        "read-format-1-lz4", batch(USUAL_RECORDS, CompressionType.LZ4), LAST_VERSION_WITH_FORMAT_1),
                new Workload("read-committed", ReadWorkloads::behindAborts));
    }

    private static Workload ofAllPartitions(String name, long timestamp) {
        return new Workload(
                name,
                broker ->
                        broker.connect().repeating(offsets(broker.manyTopics(), Broker.PARTITIONS_OF_EACH, timestamp)));
    }

    private static ListOffsetsRequestData offsets(List<String> topics, int partitions, long timestamp) {
        ListOffsetsRequestData request = Broker.endOffsets(topics, partitions);
        request.topics().forEach(topic -> topic.partitions().forEach(each -> each.setTimestamp(timestamp)));
        return request;
    }

    private static Operation offsetByTime(Broker broker) throws Exception {
        fill(broker, "searched", batch(USUAL_RECORDS));
        Connection connection = broker.connect();
        long laterMs = System.currentTimeMillis() + 1;
        connection.call(
                write("searched", MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(laterMs, new byte[1]))));
        return connection.repeating(offsets(List.of("searched"), 1, laterMs));
    }

    /** Writes a batch, and reads it in a session that also has these partitions. */
    private static Operation tail(Broker broker, MemoryRecords batch, List<FetchTopic> others) throws IOException {
        String name = "tail-" + batch.sizeInBytes() + "-" + others.size();
        FetchTopic topic = partitionsOf(name, broker.createTopic(name, 1, Map.of()), 1, FETCH_BYTES);
        Connection connection = broker.connect();
        List<FetchTopic> all = new ArrayList<>(others);
        all.add(topic);
        int session = connection
                .call(
                        new FetchRequestData()
                                .setSessionEpoch(FetchMetadata.INITIAL_EPOCH)
                                .setTopics(all),
                        FetchResponseData.class)
                .sessionId();
        Operation write = connection.repeating(write(name, batch));
        AtomicInteger epoch = new AtomicInteger();
        return () -> {
            write.run();
            FetchResponseData response = connection.call(
                    new FetchRequestData()
                            .setSessionId(session)
                            .setSessionEpoch(epoch.incrementAndGet())
                            .setTopics(List.of(topic)),
                    FetchResponseData.class);
            var read = response.responses().getFirst().partitions().getFirst();
            if (FetchResponse.recordsSize(read) != batch.sizeInBytes()) {
                throw new IllegalStateException("The fetch has not returned exactly the last batch");
            }
            topic.partitions().getFirst().setFetchOffset(read.highWatermark());
        };
    }

    private static List<FetchTopic> idlePartitions(Broker broker) throws IOException {
        ApiMessage request = ClusterWorkloads.metadata(broker.manyTopics());
        return broker.connect().call(request, MetadataResponseData.class).topics().stream()
                .map(topic -> partitionsOf(topic.name(), topic.topicId(), Broker.PARTITIONS_OF_EACH, FETCH_BYTES))
                .toList();
    }

    private static Workload ofOldRecords(String name, MemoryRecords batch, int version) {
        return new Workload(name, broker -> {
            FetchTopic topic = partitionsOf(name, fill(broker, name, batch), 1, FETCH_BYTES);
            return broker.connect().repeating(new FetchRequestData().setTopics(List.of(topic)), version);
        });
    }

    private static Operation atRandom(Broker broker) throws Exception {
        MemoryRecords batch = batch(1);
        FetchTopic topic = partitionsOf("random", fill(broker, "random", batch), 1, SMALL_FETCH_BYTES);
        Connection connection = broker.connect();
        Random random = new Random(0);
        return () -> {
            topic.partitions().getFirst().setFetchOffset(random.nextInt(FETCH_BYTES / batch.sizeInBytes()));
            connection.call(new FetchRequestData().setTopics(List.of(topic)));
        };
    }

    /** Creates a topic with somewhat more copies of the batch than one fetch takes. */
    private static Uuid fill(Broker broker, String topic, MemoryRecords batch) throws Exception {
        Uuid id = broker.createTopic(topic, 1, Map.of());
        Operation write = broker.connect().repeating(write(topic, batch));
        for (int bytes = 0; bytes < FETCH_BYTES + FETCH_BYTES / 4; bytes += batch.sizeInBytes()) {
            write.run();
        }
        return id;
    }

    /** Reads the last of many aborted transactions, each of which is one record and its marker. */
    private static Operation behindAborts(Broker broker) throws IOException {
        String name = "aborted";
        FetchTopic topic = partitionsOf(name, broker.createTopic(name, 1, Map.of()), 1, SMALL_FETCH_BYTES);
        broker.awaitCoordinator(CoordinatorType.TRANSACTION, name);
        Connection connection = broker.connect();
        var producer = connection.callUntilAccepted(
                new InitProducerIdRequestData().setTransactionalId(name).setTransactionTimeoutMs(Broker.TIMEOUT_MS),
                InitProducerIdResponseData.class);
        long id = producer.producerId();
        short epoch = producer.producerEpoch();
        var addition = new AddPartitionsToTxnRequestData()
                .setV3AndBelowTransactionalId(name)
                .setV3AndBelowProducerId(id)
                .setV3AndBelowProducerEpoch(epoch);
        addition.v3AndBelowTopics()
                .add(new AddPartitionsToTxnTopic().setName(name).setPartitions(List.of(0)));
        int transactions = broker.scaled(500);
        for (int i = 0; i < transactions; i++) {
            // The coordinator refuses this until it has written the last transaction's marker.
            Awaitility.await("the next transaction")
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .atMost(Duration.ofMillis(Broker.TIMEOUT_MS))
                    .ignoreExceptionsInstanceOf(IllegalStateException.class)
                    .untilAsserted(() -> connection.call(addition, LAST_VERSION_OF_PRODUCERS, ApiMessage.class));
            MemoryRecords batch =
                    MemoryRecords.withTransactionalRecords(Compression.NONE, id, epoch, i, Batches.records(1));
            connection.call(write(name, batch).setTransactionalId(name));
            connection.call(new EndTxnRequestData()
                    .setTransactionalId(name)
                    .setProducerId(id)
                    .setProducerEpoch(epoch)
                    .setCommitted(false));
        }
        topic.partitions().getFirst().setFetchOffset(2L * (transactions - 10));
        return connection.repeating(new FetchRequestData()
                .setIsolationLevel(IsolationLevel.READ_COMMITTED.id())
                .setTopics(List.of(topic)));
    }

    private static FetchTopic partitionsOf(String name, Uuid id, int partitions, int maxBytes) {
        return new FetchTopic()
                .setTopic(name)
                .setTopicId(id)
                .setPartitions(IntStream.range(0, partitions)
                        .mapToObj(index ->
                                new FetchPartition().setPartition(index).setPartitionMaxBytes(maxBytes))
                        .toList());
    }
}
