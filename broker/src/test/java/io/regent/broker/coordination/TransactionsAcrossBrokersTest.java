package io.regent.broker.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.BrokerServer;
import io.regent.broker.TestCluster;
import io.regent.controller.core.decision.ControllerSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Transactions of Kafka's Java client while coordinators move and topics are deleted. Broker 1 coordinates at first.
 */
@Tag("thorough")
class TransactionsAcrossBrokersTest {
    private static final Duration SOON = Duration.ofSeconds(30);
    private static final String ID = "transfer";
    private static final String GROUP = "readers";
    private static final TopicPartition KEPT = new TopicPartition("kept", 0);
    private static final String GONE = "gone";
    private static final List<String> INTERNAL =
            List.of(Topic.GROUP_METADATA_TOPIC_NAME, Topic.TRANSACTION_STATE_TOPIC_NAME);

    @TempDir
    private Path dir;

    @AutoClose
    private TestCluster cluster;

    @AutoClose
    private Admin admin;

    private BrokerServer first;
    private BrokerServer second;

    private void start(Map<String, String> overrides) throws Exception {
        Map<String, String> settings = new HashMap<>(overrides);
        settings.put("transaction.state.log.num.partitions", "1");
        settings.put("offsets.topic.num.partitions", "1");
        settings.put("auto.create.topics.enable", "false");
        cluster = new TestCluster(dir);
        first = cluster.start(1, settings);
        second = cluster.start(2, settings);
        admin = TestCluster.admin(first);
        create(KEPT.topic(), 1);
        for (String topic : INTERNAL) {
            create(topic, 1, 2);
        }
    }

    @Test
    void bothCoordinatorsLoadFromPreallocatedSegments() throws Exception {
        start(Map.of("log.preallocate", "true", "log.segment.bytes", "1048576"));
        try (KafkaProducer<String, String> producer = producer()) {
            producer.beginTransaction();
            write(producer, KEPT.topic());
            producer.sendOffsetsToTransaction(
                    Map.of(KEPT, new OffsetAndMetadata(42)), new ConsumerGroupMetadata(GROUP));
            producer.commitTransaction();
        }
        TransactionDescription before = awaitCommitted();

        for (String topic : INTERNAL) {
            moveToSecond(new TopicPartition(topic, 0));
        }

        TransactionDescription after = await().atMost(SOON).until(this::describe, found -> found.coordinatorId() == 2);
        assertThat(after.producerId()).isEqualTo(before.producerId());
        assertThat(after.state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
        assertThat(admin.listConsumerGroupOffsets(GROUP)
                        .partitionsToOffsetAndMetadata()
                        .get()
                        .get(KEPT)
                        .offset())
                .isEqualTo(42);
        commitWithANewProducer(KEPT.topic());
    }

    @Test
    void aStoppingControllerHandsOverItsCoordinatorsAndMoreThanOneStepOfPartitions() throws Exception {
        start(Map.of("controlled.shutdown.enable", "true"));
        Map<Integer, List<Integer>> replicas = new HashMap<>();
        for (int number = 0; number <= ControllerSettings.DEFAULT_HANDOVER_STEP; number++) {
            replicas.put(number, List.of(1, 2));
        }
        admin.createTopics(List.of(new NewTopic("wide", replicas))).all().get();
        try (KafkaProducer<String, String> producer = producer();
                Admin survivor = TestCluster.admin(second)) {
            producer.beginTransaction();
            write(producer, "wide");

            first.shutdown();

            assertThat(survivor.describeTopics(List.of("wide"))
                            .allTopicNames()
                            .get()
                            .get("wide")
                            .partitions())
                    .hasSize(replicas.size())
                    .allMatch(partition ->
                            partition.leader().id() == 2 && partition.isr().size() == 1);
            producer.commitTransaction();
        }
    }

    @Test
    void aTransactionEndsWhileTheDeletionOfItsTopicWaitsForABroker() throws Exception {
        start(Map.of());
        create(GONE, 1, 2);
        try (KafkaProducer<String, String> producer = producer()) {
            producer.beginTransaction();
            write(producer, KEPT.topic(), GONE);
            second.shutdown();
            var _ = admin.deleteTopics(List.of(GONE));
            await().atMost(SOON).until(() -> !admin.listTopics().names().get().contains(GONE));

            producer.commitTransaction();
            awaitCommitted();

            producer.beginTransaction();
            write(producer, KEPT.topic());
            producer.commitTransaction();
        }
        commitWithANewProducer(KEPT.topic());
    }

    @Test
    void aTopicThatIsCreatedAgainDuringATransactionGetsItsMarker() throws Exception {
        start(Map.of());
        create(GONE, 1, 2);
        try (KafkaProducer<String, String> producer = producer()) {
            producer.beginTransaction();
            write(producer, GONE);
            admin.deleteTopics(List.of(GONE)).all().get();
            await().atMost(SOON).ignoreExceptions().untilAsserted(() -> create(GONE, 2, 1));
            write(producer, GONE);
            producer.commitTransaction();
        }

        awaitCommitted();
        TopicPartition partition = new TopicPartition(GONE, 0);
        await("a record and its marker")
                .atMost(SOON)
                .until(() -> admin.listOffsets(
                                        Map.of(partition, OffsetSpec.latest()),
                                        new ListOffsetsOptions(IsolationLevel.READ_COMMITTED))
                                .partitionResult(partition)
                                .get()
                                .offset()
                        == 2);
    }

    private void create(String topic, Integer... replicas) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(replicas)))))
                .all()
                .get();
    }

    private void moveToSecond(TopicPartition partition) throws Exception {
        admin.alterPartitionReassignments(Map.of(partition, Optional.of(new NewPartitionReassignment(List.of(2, 1)))))
                .all()
                .get();
        await().atMost(SOON).until(() -> {
            admin.electLeaders(ElectionType.PREFERRED, Set.of(partition))
                    .partitions()
                    .get();
            return admin.describeTopics(List.of(partition.topic()))
                            .allTopicNames()
                            .get()
                            .get(partition.topic())
                            .partitions()
                            .getFirst()
                            .leader()
                            .id()
                    == 2;
        });
    }

    private KafkaProducer<String, String> producer() {
        KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of(
                        ProducerConfig.BOOTSTRAP_SERVERS_CONFIG,
                        TestCluster.address(first),
                        ProducerConfig.TRANSACTIONAL_ID_CONFIG,
                        ID),
                new StringSerializer(),
                new StringSerializer());
        producer.initTransactions();
        return producer;
    }

    private void commitWithANewProducer(String topic) throws Exception {
        try (KafkaProducer<String, String> producer = producer()) {
            producer.beginTransaction();
            write(producer, topic);
            producer.commitTransaction();
        }
        awaitCommitted();
    }

    private static void write(KafkaProducer<String, String> producer, String... topics) throws Exception {
        for (String topic : topics) {
            producer.send(new ProducerRecord<>(topic, 0, null, "value")).get();
        }
    }

    private TransactionDescription describe() throws Exception {
        return admin.describeTransactions(List.of(ID)).description(ID).get();
    }

    private TransactionDescription awaitCommitted() {
        return await().atMost(SOON).until(this::describe, found -> found.state() == TransactionState.COMPLETE_COMMIT);
    }
}
