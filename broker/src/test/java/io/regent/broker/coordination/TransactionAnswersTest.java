package io.regent.broker.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.TestCluster;
import io.regent.broker.network.TestClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicCollection;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceDataCollection;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AddOffsetsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnResponse;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.DescribeTransactionsRequest;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.InitProducerIdResponse;
import org.apache.kafka.common.requests.ListTransactionsRequest;
import org.apache.kafka.common.requests.ListTransactionsResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What clients of each version hear of their transactions, as Kafka 3.9.2 answers them. */
@Tag("thorough")
class TransactionAnswersTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final int TIMEOUT_MS = 10_000;
    private static final short LATEST_OF_CLIENTS = 3;

    @TempDir
    private static Path dir;

    @AutoClose
    private static TestCluster cluster;

    private static int port;

    @BeforeAll
    static void start() throws Exception {
        cluster = new TestCluster(dir);
        Map<String, String> settings = Map.of(
                "transaction.state.log.num.partitions", "1",
                "transaction.state.log.replication.factor", "1",
                "transaction.state.log.min.isr", "1",
                "offsets.topic.num.partitions", "1");
        String address = TestCluster.address(cluster.start(1, settings));
        port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        CreatableTopicCollection topics = new CreatableTopicCollection();
        topics.add(
                new CreatableTopic().setName(ORDERS.topic()).setNumPartitions(4).setReplicationFactor((short) 1));
        awaitNone(new CreateTopicsRequest.Builder(
                        new CreateTopicsRequestData().setTopics(topics).setTimeoutMs(TIMEOUT_MS))
                .build());
        for (CoordinatorType type : List.of(CoordinatorType.TRANSACTION, CoordinatorType.GROUP)) {
            awaitNone(new FindCoordinatorRequest.Builder(new FindCoordinatorRequestData()
                            .setKeyType(type.id())
                            .setCoordinatorKeys(List.of("any")))
                    .build());
        }
        Awaitility.await().until(() -> init("first", ProducerIdAndEpoch.NONE, 4).error() == Errors.NONE);
    }

    private static void awaitNone(AbstractRequest request) {
        Awaitility.await()
                .until(() -> call(request).errorCounts().keySet().stream()
                        .allMatch(error -> error == Errors.NONE || error == Errors.TOPIC_ALREADY_EXISTS));
    }

    /** Clients before 2.7 do not know the error of a fenced producer. */
    @ParameterizedTest
    @CsvSource({"3, 1, INVALID_PRODUCER_EPOCH", "4, 2, PRODUCER_FENCED"})
    void aFencedProducerHearsWhatItUnderstands(int initVersion, short version, Errors error) throws Exception {
        String id = "fenced-" + version;
        ProducerIdAndEpoch old = begin(id);
        Awaitility.await().until(() -> init(id, ProducerIdAndEpoch.NONE, 4).error() == Errors.NONE);

        assertThat(init(id, old, initVersion).error()).isEqualTo(error);
        assertThat(addPartitions(id, old, version, ORDERS)).containsOnlyKeys(error);
        assertThat(call(new AddOffsetsToTxnRequest.Builder(new AddOffsetsToTxnRequestData()
                                        .setTransactionalId(id)
                                        .setProducerId(old.producerId)
                                        .setProducerEpoch(old.epoch)
                                        .setGroupId("group"))
                                .build(version))
                        .errorCounts())
                .containsOnlyKeys(error);
        assertThat(end(id, old, version)).containsOnlyKeys(error);
    }

    @ParameterizedTest
    @CsvSource({"10, 3, INVALID_TXN_STATE", "11, 4, TRANSACTION_ABORTABLE"})
    void recordsAndOffsetsOfNoTransactionAreRefused(short produceVersion, short commitVersion, Errors error)
            throws Exception {
        String id = "outside-" + produceVersion;
        ProducerIdAndEpoch producer = initialize(id);

        assertThat(produce(id, producer, produceVersion)).containsOnlyKeys(error);
        assertThat(call(new TxnOffsetCommitRequest(
                                new TxnOffsetCommitRequestData()
                                        .setTransactionalId(id)
                                        .setProducerId(producer.producerId)
                                        .setProducerEpoch(producer.epoch)
                                        .setGroupId("group")
                                        .setTopics(List.of(new TxnOffsetCommitRequestTopic()
                                                .setName(ORDERS.topic())
                                                .setPartitions(List.of(new TxnOffsetCommitRequestPartition()
                                                        .setPartitionIndex(0)
                                                        .setCommittedOffset(1))))),
                                commitVersion))
                        .errorCounts())
                .containsOnlyKeys(error);
    }

    /** KAFKA-9144: also when the producer has written nothing for long. */
    @Test
    void aMarkerOfAFormerCoordinatorOrProducerIsRefused() throws Exception {
        ProducerIdAndEpoch producer = new ProducerIdAndEpoch(4711, (short) 3);

        assertThat(mark(producer, 5, ORDERS)).isEqualTo(Errors.NONE);
        assertThat(mark(producer, 4, ORDERS)).isEqualTo(Errors.TRANSACTION_COORDINATOR_FENCED);
        assertThat(mark(new ProducerIdAndEpoch(4711, (short) 2), 5, ORDERS)).isEqualTo(Errors.INVALID_PRODUCER_EPOCH);
        assertThat(mark(producer, 5, new TopicPartition("nowhere", 0))).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void partitionsAreAddedAllOrNone() throws Exception {
        ProducerIdAndEpoch producer = initialize("all");

        assertThat(addPartitions("all", producer, LATEST_OF_CLIENTS, ORDERS, new TopicPartition("nowhere", 0)))
                .containsOnlyKeys(Errors.OPERATION_NOT_ATTEMPTED, Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(addPartitions("all", producer, LATEST_OF_CLIENTS, new TopicPartition("__consumer_offsets", 0)))
                .containsOnlyKeys(Errors.TOPIC_AUTHORIZATION_FAILED);
        assertThat(end("all", producer, LATEST_OF_CLIENTS)).containsOnlyKeys(Errors.INVALID_TXN_STATE);
    }

    @Test
    void addedPartitionsAreReportedInTheOrderOfTheRequest() throws Exception {
        ProducerIdAndEpoch producer = initialize("ordered");
        List<Integer> order = List.of(1, 2, 0, 3);

        var response = (AddPartitionsToTxnResponse) call(AddPartitionsToTxnRequest.Builder.forClient(
                        "ordered",
                        producer.producerId,
                        producer.epoch,
                        order.stream()
                                .map(index -> new TopicPartition(ORDERS.topic(), index))
                                .toList())
                .build(LATEST_OF_CLIENTS));

        assertThat(response.errorCounts()).containsOnlyKeys(Errors.NONE);
        assertThat(response.data().resultsByTopicV3AndBelow().find(ORDERS.topic()).resultsByPartition().stream()
                        .map(result -> result.partitionIndex()))
                .containsExactlyElementsOf(order);
    }

    /** As Flink does, whose first process may die between a flush and the commit. */
    @Test
    void whoeverKnowsTheProducerMayCommitItsTransactionAndAskAgain() throws Exception {
        ProducerIdAndEpoch producer = begin("flink");
        assertThat(produce("flink", producer, (short) 11)).containsOnlyKeys(Errors.NONE);

        assertThat(end("flink", producer, LATEST_OF_CLIENTS)).containsOnlyKeys(Errors.NONE);
        Awaitility.await()
                .untilAsserted(() ->
                        assertThat(end("flink", producer, LATEST_OF_CLIENTS)).containsOnlyKeys(Errors.NONE));
    }

    @Test
    void whatNoCoordinatorKnowsHasItsErrors() throws Exception {
        ProducerIdAndEpoch stranger = new ProducerIdAndEpoch(1_000_000, (short) 0);
        assertThat(end("unknown", stranger, LATEST_OF_CLIENTS)).containsOnlyKeys(Errors.INVALID_PRODUCER_ID_MAPPING);
        assertThat(call(new DescribeTransactionsRequest.Builder(
                                        new DescribeTransactionsRequestData().setTransactionalIds(List.of("unknown")))
                                .build())
                        .errorCounts())
                .containsOnlyKeys(Errors.TRANSACTIONAL_ID_NOT_FOUND);
        ListTransactionsResponse list = (ListTransactionsResponse) call(new ListTransactionsRequest.Builder(
                        new ListTransactionsRequestData().setStateFilters(List.of("Empty", "Asleep")))
                .build());
        assertThat(list.data().unknownStateFilters()).containsExactly("Asleep");
    }

    private static ProducerIdAndEpoch initialize(String id) throws Exception {
        InitProducerIdResponse response = init(id, ProducerIdAndEpoch.NONE, 4);
        assertThat(response.error()).isEqualTo(Errors.NONE);
        return new ProducerIdAndEpoch(
                response.data().producerId(), response.data().producerEpoch());
    }

    /** A producer that has a transaction open. */
    private static ProducerIdAndEpoch begin(String id) throws Exception {
        ProducerIdAndEpoch producer = initialize(id);
        assertThat(addPartitions(id, producer, LATEST_OF_CLIENTS, ORDERS)).containsOnlyKeys(Errors.NONE);
        return producer;
    }

    private static InitProducerIdResponse init(String id, ProducerIdAndEpoch expected, int version) throws Exception {
        return (InitProducerIdResponse) call(new InitProducerIdRequest.Builder(new InitProducerIdRequestData()
                        .setTransactionalId(id)
                        .setTransactionTimeoutMs(TIMEOUT_MS)
                        .setProducerId(expected.producerId)
                        .setProducerEpoch(expected.epoch))
                .build((short) version));
    }

    private static Map<Errors, Integer> addPartitions(
            String id, ProducerIdAndEpoch producer, short version, TopicPartition... partitions) throws Exception {
        AddPartitionsToTxnRequest request = AddPartitionsToTxnRequest.Builder.forClient(
                        id, producer.producerId, producer.epoch, List.of(partitions))
                .build(version);
        return ((AddPartitionsToTxnResponse) call(request)).errorCounts();
    }

    private static Map<Errors, Integer> end(String id, ProducerIdAndEpoch producer, short version) throws Exception {
        return call(new EndTxnRequest.Builder(new EndTxnRequestData()
                                .setTransactionalId(id)
                                .setProducerId(producer.producerId)
                                .setProducerEpoch(producer.epoch)
                                .setCommitted(true))
                        .build(version))
                .errorCounts();
    }

    private static Map<Errors, Integer> produce(String id, ProducerIdAndEpoch producer, short version)
            throws Exception {
        MemoryRecords records = MemoryRecords.withTransactionalRecords(
                Compression.NONE,
                producer.producerId,
                producer.epoch,
                0,
                new SimpleRecord("order".getBytes(StandardCharsets.UTF_8)));
        TopicProduceDataCollection topics = new TopicProduceDataCollection();
        topics.add(new TopicProduceData()
                .setName(ORDERS.topic())
                .setPartitionData(List.of(new PartitionProduceData().setIndex(0).setRecords(records))));
        return call(new ProduceRequest(
                        new ProduceRequestData()
                                .setTransactionalId(id)
                                .setAcks((short) -1)
                                .setTimeoutMs(TIMEOUT_MS)
                                .setTopicData(topics),
                        version))
                .errorCounts();
    }

    private static Errors mark(ProducerIdAndEpoch producer, int coordinatorEpoch, TopicPartition partition)
            throws Exception {
        TxnMarkerEntry marker = new TxnMarkerEntry(
                producer.producerId, producer.epoch, coordinatorEpoch, TransactionResult.ABORT, List.of(partition));
        Map<Errors, Integer> errors = call(new WriteTxnMarkersRequest.Builder((short) 1, List.of(marker)).build())
                .errorCounts();
        assertThat(errors).hasSize(1);
        return errors.keySet().iterator().next();
    }

    private static AbstractResponse call(AbstractRequest request) throws Exception {
        try (TestClient client = new TestClient(port)) {
            return client.call(request, 1);
        }
    }
}
