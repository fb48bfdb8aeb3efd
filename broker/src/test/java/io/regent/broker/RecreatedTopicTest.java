package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A topic is deleted and created again under Java clients. One producer runs throughout. */
@Tag("thorough")
class RecreatedTopicTest {
    @AutoClose
    private static TestCluster cluster;

    private static BrokerServer broker;

    @AutoClose
    private final Admin admin = TestCluster.admin(broker);

    @AutoClose
    private final KafkaProducer<String, String> producer = new KafkaProducer<>(
            Map.of("bootstrap.servers", TestCluster.address(broker)), new StringSerializer(), new StringSerializer());

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        cluster = new TestCluster(dir);
        broker = cluster.start(
                1,
                Map.of(
                        "auto.create.topics.enable", "false",
                        "group.initial.rebalance.delay.ms", "0",
                        "offsets.topic.num.partitions", "1",
                        "offsets.topic.replication.factor", "1"));
    }

    @Test
    void aRunningConsumerReadsEachNewTopicFromItsStart() throws Exception {
        try (KafkaConsumer<String, String> consumer = subscribe("orders")) {
            assertReads(consumer, createAndWrite("orders", 10));
            for (int count : List.of(30, 50)) {
                admin.deleteTopics(List.of("orders")).all().get();
                assertReads(consumer, createAndWrite("orders", count));
            }
        }
    }

    @Test
    void aRestartedConsumerReadsFromTheStartAlthoughItHasCommittedItsOldPosition() throws Exception {
        List<String> written;
        try (KafkaConsumer<String, String> consumer = subscribe("refunds")) {
            assertReads(consumer, createAndWrite("refunds", 10));
            admin.deleteTopics(List.of("refunds")).all().get();
            written = createAndWrite("refunds", 30);
            consumer.commitSync();
        }

        try (KafkaConsumer<String, String> consumer = subscribe("refunds")) {
            assertReads(consumer, written);
            consumer.commitSync();
        }

        // A position in the new topic is kept.
        producer.send(new ProducerRecord<>("refunds", "later")).get();
        try (KafkaConsumer<String, String> consumer = subscribe("refunds")) {
            assertReads(consumer, List.of("later"));
        }
    }

    @Test
    void aClientThatAlwaysSendsEpochZeroKeepsItsOffsets() throws Exception {
        createAndWrite("bills", 1);
        admin.deleteTopics(List.of("bills")).all().get();
        createAndWrite("bills", 3);
        var offsets = Map.of(new TopicPartition("bills", 0), new OffsetAndMetadata(2, Optional.of(0), ""));

        admin.alterConsumerGroupOffsets("bills", offsets).all().get();

        assertThat(admin.listConsumerGroupOffsets("bills")
                        .partitionsToOffsetAndMetadata()
                        .get())
                .isEqualTo(offsets);
    }

    private List<String> createAndWrite(String topic, int count) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
        List<String> values = IntStream.rangeClosed(1, count)
                .mapToObj(i -> i + " of " + count)
                .toList();
        for (String value : values) {
            producer.send(new ProducerRecord<>(topic, value)).get();
        }
        return values;
    }

    private static KafkaConsumer<String, String> subscribe(String topic) {
        KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        TestCluster.address(broker),
                        "group.id",
                        topic,
                        "auto.offset.reset",
                        "earliest"),
                new StringDeserializer(),
                new StringDeserializer());
        consumer.subscribe(List.of(topic));
        return consumer;
    }

    private static void assertReads(KafkaConsumer<String, String> consumer, List<String> expected) {
        List<String> read = new ArrayList<>();
        await().pollInSameThread().atMost(Duration.ofMinutes(1)).until(() -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> read.add(record.value()));
            return read.contains(expected.getLast());
        });
        assertThat(read).isEqualTo(expected);
    }
}
