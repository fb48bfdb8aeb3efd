package io.regent.broker.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.regent.broker.BrokerServer;
import io.regent.broker.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Transactional producers and consumers of Apache Kafka's Java client, with two brokers. */
@Tag("thorough")
class TransactionsTest {
    private static final Duration SOON = Duration.ofSeconds(20);
    private static final int PARTITIONS = 4;

    @TempDir
    private static Path dir;

    @AutoClose
    private static TestCluster cluster;

    @AutoClose
    private static Admin admin;

    private static BrokerServer first;

    @BeforeAll
    static void startCluster() throws Exception {
        cluster = new TestCluster(dir);
        Map<String, String> settings = Map.of(
                "transaction.state.log.num.partitions", "5",
                "transaction.state.log.replication.factor", "2",
                "transaction.state.log.min.isr", "1",
                "transaction.abort.timed.out.transaction.cleanup.interval.ms", "100");
        first = cluster.start(1, settings);
        cluster.start(2, settings);
        admin = TestCluster.admin(first);
    }

    @Test
    void committedRecordsAreReadAndAbortedOnesAreNot() throws Exception {
        create("outcomes");
        try (KafkaProducer<String, String> producer = producer("outcomes", Map.of())) {
            producer.initTransactions();
            for (int number = 0; number < 20; number++) {
                producer.beginTransaction();
                write(producer, "outcomes", (number % 2 == 0 ? "committed-" : "aborted-") + number);
                if (number % 2 == 0) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
            }
        }
        assertThat(committed("outcomes", 10 * PARTITIONS)).allMatch(value -> value.startsWith("committed-"));
        awaitNothingOpen("outcomes");
    }

    @Test
    void aSecondProducerWithTheSameIdFencesTheFirst() throws Exception {
        create("fenced");
        try (KafkaProducer<String, String> old = producer("fenced", Map.of());
                KafkaProducer<String, String> successor = producer("fenced", Map.of())) {
            old.initTransactions();
            old.beginTransaction();
            write(old, "fenced", "old");

            successor.initTransactions();

            assertThatThrownBy(old::commitTransaction).isInstanceOf(ProducerFencedException.class);
            successor.beginTransaction();
            write(successor, "fenced", "new");
            successor.commitTransaction();
        }
        assertThat(committed("fenced", PARTITIONS)).containsOnly("new");
        awaitNothingOpen("fenced");
    }

    @Test
    void offsetsAreCommittedWithTheRecords() throws Exception {
        create("input");
        create("output");
        try (KafkaProducer<String, String> producer = producer("copy", Map.of());
                KafkaConsumer<String, String> consumer = consumer("copier")) {
            producer.initTransactions();
            producer.beginTransaction();
            write(producer, "input", "in");
            producer.commitTransaction();
            consumer.subscribe(List.of("input"));
            int copied = 0;
            while (copied < PARTITIONS) {
                ConsumerRecords<String, String> records = consumer.poll(Duration.ofMillis(100));
                if (records.isEmpty()) {
                    continue;
                }
                producer.beginTransaction();
                Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
                for (ConsumerRecord<String, String> read : records) {
                    var _ = producer.send(new ProducerRecord<>("output", read.partition(), null, "copy"));
                    offsets.put(
                            new TopicPartition(read.topic(), read.partition()),
                            new OffsetAndMetadata(read.offset() + 1));
                    copied++;
                }
                producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
                producer.commitTransaction();
            }
            // A commit is answered before its markers are written.
            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(admin.listConsumerGroupOffsets("copier")
                                    .partitionsToOffsetAndMetadata()
                                    .get())
                            .hasSize(PARTITIONS)
                            .allSatisfy((partition, offset) ->
                                    assertThat(offset.offset()).isEqualTo(1)));
        }
        assertThat(committed("output", PARTITIONS)).containsOnly("copy");
    }

    @Test
    void aTransactionThatTakesLongerThanItsTimeoutIsAborted() throws Exception {
        create("overdue");
        try (KafkaProducer<String, String> producer =
                producer("overdue", Map.of(ProducerConfig.TRANSACTION_TIMEOUT_CONFIG, "3000"))) {
            producer.initTransactions();
            producer.beginTransaction();
            write(producer, "overdue", "late");
            awaitNothingOpen("overdue");
            assertThatThrownBy(producer::commitTransaction).isInstanceOf(KafkaException.class);
        }
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(admin.describeTransactions(List.of("overdue"))
                                .description("overdue")
                                .get()
                                .state())
                        .isEqualTo(TransactionState.COMPLETE_ABORT));
    }

    @Test
    void openTransactionsAreListedAndDescribed() throws Exception {
        create("described");
        try (KafkaProducer<String, String> producer = producer("described", Map.of())) {
            producer.initTransactions();
            producer.beginTransaction();
            write(producer, "described", "open");

            TransactionDescription description = admin.describeTransactions(List.of("described"))
                    .description("described")
                    .get();
            assertThat(description.state()).isEqualTo(TransactionState.ONGOING);
            assertThat(description.topicPartitions()).hasSize(PARTITIONS);
            assertThat(admin.listTransactions(
                                    new ListTransactionsOptions().filterStates(Set.of(TransactionState.ONGOING)))
                            .all()
                            .get())
                    .extracting(TransactionListing::transactionalId)
                    .contains("described");
            producer.abortTransaction();
        }
        awaitNothingOpen("described");
    }

    private static void create(String topic) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, PARTITIONS, (short) 1)))
                .all()
                .get();
    }

    private static KafkaProducer<String, String> producer(String transactionalId, Map<String, String> more) {
        Map<String, Object> settings = new HashMap<>(Map.of(
                ProducerConfig.BOOTSTRAP_SERVERS_CONFIG,
                TestCluster.address(first),
                ProducerConfig.TRANSACTIONAL_ID_CONFIG,
                transactionalId));
        settings.putAll(more);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private static KafkaConsumer<String, String> consumer(String group) {
        return new KafkaConsumer<>(
                Map.of(
                        ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, TestCluster.address(first),
                        ConsumerConfig.GROUP_ID_CONFIG, group,
                        ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed",
                        ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, "false",
                        ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest"),
                new StringDeserializer(),
                new StringDeserializer());
    }

    private static void write(KafkaProducer<String, String> producer, String topic, String value) throws Exception {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            producer.send(new ProducerRecord<>(topic, partition, null, value)).get();
        }
    }

    private static List<String> committed(String topic, int count) {
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer = consumer("reader-of-" + topic)) {
            consumer.subscribe(List.of(topic));
            await().atMost(SOON).until(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(read -> values.add(read.value()));
                return values.size() >= count;
            });
        }
        assertThat(values).hasSize(count);
        return values;
    }

    /** Both isolation levels end at the same offset. */
    private static void awaitNothingOpen(String topic) {
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(ends(topic, IsolationLevel.READ_COMMITTED))
                        .isEqualTo(ends(topic, IsolationLevel.READ_UNCOMMITTED)));
    }

    private static List<Long> ends(String topic, IsolationLevel level) throws Exception {
        Map<TopicPartition, OffsetSpec> latest = new HashMap<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            latest.put(new TopicPartition(topic, partition), OffsetSpec.latest());
        }
        return admin.listOffsets(latest, new ListOffsetsOptions(level)).all().get().entrySet().stream()
                .sorted(Comparator.comparingInt(entry -> entry.getKey().partition()))
                .map(entry -> entry.getValue().offset())
                .toList();
    }
}
