package io.regent.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.cli.Main;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.local.cluster.NodeName;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A replica of compacted topics is away for longer than tombstones and transaction markers are retained. */
@Tag("thorough")
class AbsentReplicaIT {
    private static final String OFFSETS = Topic.GROUP_METADATA_TOPIC_NAME;
    private static final TopicPartition CONSUMED = new TopicPartition("deleted", 0);
    private static final String FILLER = "filler";
    private static final Map<String, String> SETTINGS = Map.ofEntries(
            Map.entry("log.cleanup.policy", "compact"),
            Map.entry("log.roll.ms", "200"),
            Map.entry("log.cleaner.backoff.ms", "200"),
            Map.entry("log.cleaner.min.cleanable.ratio", "0"),
            Map.entry("log.cleaner.delete.retention.ms", "200"),
            Map.entry("log.cleaner.dedupe.buffer.size", "2000000"),
            Map.entry("log.initial.task.delay.ms", "0"),
            Map.entry("producer.id.expiration.ms", "2000"),
            Map.entry("producer.id.expiration.check.interval.ms", "200"),
            Map.entry("offsets.topic.num.partitions", "1"),
            Map.entry("transaction.state.log.num.partitions", "1"),
            Map.entry("auto.leader.rebalance.enable", "false"));

    private ItCluster cluster;
    private Admin admin;
    private KafkaProducer<String, String> plain;
    private final List<KafkaProducer<String, String>> producers = new ArrayList<>();

    private void connect() {
        admin = cluster.admin();
        plain = producer("enable.idempotence", "false");
    }

    @AfterEach
    void close() {
        producers.forEach(producer -> producer.close(Duration.ZERO));
        Utils.closeQuietly(admin, "admin");
        cluster.close();
    }

    @Test
    void aReplicaThatReturnsGivesTheSameAnswersAsTheOthers() throws Exception {
        cluster = ItCluster.start(3, SETTINGS);
        connect();
        List<String> topics = List.of("deleted", "aborted", "committed", "reassigned", OFFSETS);
        for (String topic : topics) {
            cluster.create(
                    ItCluster.placed(topic, List.of(List.of(1, 2, 3))).configs(Map.of("min.insync.replicas", "2")));
        }
        write(plain, "deleted", "old");
        write(plain, "reassigned", "old");
        var aborting = inTransaction("aborting");
        write(aborting, "aborted", "aborted");
        var committing = inTransaction("committing");
        write(committing, "committed", "old");
        committing.sendOffsetsToTransaction(
                Map.of(CONSUMED, new OffsetAndMetadata(1)), new ConsumerGroupMetadata("group"));

        cluster.shutDown(3);
        cluster.reassign("reassigned", List.of(List.of(1, 2)));
        write(plain, "deleted", null);
        write(plain, "reassigned", null);
        aborting.abortTransaction();
        committing.commitTransaction();
        write(plain, "committed", "new");
        commitOffset("group");
        fillUntil(topics, () -> areHeldOrRemoved(topics, 1));
        String duringAbsence = health();
        commitAgain("aborting", "aborted");
        // Without a topic id, the broker does not delete the log that it finds unassigned.
        Files.delete(directoryOf("reassigned", 3).resolve("partition.metadata"));

        cluster.startBroker(3);
        cluster.awaitIsr("deleted", 3);
        for (String topic : topics) {
            cluster.reassign(topic, List.of(List.of(3, 1, 2)));
        }
        topics.forEach(topic -> cluster.awaitReassigned(topic, List.of(List.of(3, 1, 2))));
        topics.forEach(cluster::electPreferredLeaders);

        SoftAssertions softly = new SoftAssertions();
        softly.assertThat(committedValues("deleted")).as("deleted keys").isEmpty();
        softly.assertThat(committedValues("reassigned"))
                .as("deleted keys of a log that was assigned back")
                .isEmpty();
        softly.assertThat(committedValues("aborted")).as("aborted records").isEmpty();
        softly.assertThat(committedValues("committed"))
                .as("records after the transaction")
                .hasSize(10)
                .containsOnly("new");
        softly.assertThatCode(() -> assertThat(stableOffset()).isEqualTo(3))
                .as("the stable offset")
                .doesNotThrowAnyException();
        softly.assertThat(duringAbsence).contains("deleted-0", "for broker 3");
        softly.assertAll();
        assertThat(cluster.logOf(3)).contains("Copying reassigned-0 again").doesNotContain("Copying deleted-0");
        awaitRemovalWhileIdle("deleted", 1);
        awaitRemovalWhileIdle("deleted", 2);
    }

    @Test
    void regentWaitsForKafkasReplicaOnlyWhileItIsAway() throws Exception {
        cluster = ItCluster.startZooKeeperFor(2, SETTINGS, new MixedLauncher().kafka("kafka-3.9", 2));
        cluster.restore();
        connect();
        List<String> topics = List.of("led", "followed");
        cluster.create(ItCluster.placed("led", List.of(List.of(1, 2))).configs(Map.of("min.insync.replicas", "1")));
        cluster.create(ItCluster.placed("followed", List.of(List.of(2, 1))));
        write(plain, "led", null);
        write(plain, "followed", null);
        fillUntil(topics, () -> !hasTombstonesOrMarkers("led", 1) && !hasTombstonesOrMarkers("followed", 1));

        cluster.shutDown(2);
        write(plain, "led", null);
        fillUntil(List.of("led"), () -> areHeldOrRemoved(List.of("led"), 1));
        assertThat(cluster.logOf(1)).contains("led-0 have been held");

        // With an empty log, Kafka's follower also receives the tag about earlier removals.
        Utils.delete(directoryOf("led", 2).toFile());
        cluster.startBroker(2);
        awaitRemovalWhileIdle("led", 1);
    }

    private KafkaProducer<String, String> producer(String key, String value) {
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrap(), key, value);
        producers.add(new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer()));
        return producers.getLast();
    }

    private KafkaProducer<String, String> inTransaction(String id) {
        var producer = producer("transactional.id", id);
        producer.initTransactions();
        producer.beginTransaction();
        return producer;
    }

    /** On a replica without the earlier marker, this one would commit the aborted records of the same producer. */
    private void commitAgain(String id, String topic) throws Exception {
        var producer = inTransaction(id);
        producer.send(new ProducerRecord<>(topic, FILLER, "x")).get();
        producer.commitTransaction();
    }

    private static void write(KafkaProducer<String, String> producer, String topic, String value) throws Exception {
        for (int key = 0; key < 10; key++) {
            producer.send(new ProducerRecord<>(topic, "key" + key, value)).get();
        }
    }

    private void commitOffset(String group) throws Exception {
        admin.alterConsumerGroupOffsets(group, Map.of(CONSUMED, new OffsetAndMetadata(3)))
                .all()
                .get();
    }

    private long stableOffset() throws Exception {
        return admin.listConsumerGroupOffsets("group", new ListConsumerGroupOffsetsOptions().requireStable(true))
                .partitionsToOffsetAndMetadata()
                .get()
                .get(CONSUMED)
                .offset();
    }

    /** Only writes roll segments, and so make the cleaner run. */
    private void fillUntil(List<String> topics, Callable<Boolean> done) {
        await().atMost(ItCluster.TIMEOUT)
                .pollInterval(Duration.ofMillis(300))
                .ignoreException(NoSuchFileException.class)
                .until(() -> {
                    for (String topic : topics) {
                        if (topic.equals(OFFSETS)) {
                            commitOffset(FILLER);
                        } else {
                            plain.send(new ProducerRecord<>(topic, FILLER, "x")).get();
                        }
                    }
                    return done.call();
                });
    }

    private boolean areHeldOrRemoved(List<String> topics, int broker) throws IOException {
        String log = cluster.logOf(broker);
        for (String topic : topics) {
            boolean held = !topic.equals("reassigned") && log.contains(topic + "-0 have been held");
            if (!held && hasTombstonesOrMarkers(topic, broker)) {
                return false;
            }
        }
        return true;
    }

    private void awaitRemovalWhileIdle(String topic, int broker) {
        await().atMost(ItCluster.TIMEOUT)
                .ignoreException(NoSuchFileException.class)
                .until(() -> !hasTombstonesOrMarkers(topic, broker));
    }

    private Path directoryOf(String topic, int broker) {
        return cluster.local().files().logDir(NodeName.broker(broker), 1).resolve(topic + "-0");
    }

    private boolean hasTombstonesOrMarkers(String topic, int broker) throws IOException {
        // While the cleaner replaces a segment, only the file with the longer name may exist.
        try (DirectoryStream<Path> segments =
                Files.newDirectoryStream(directoryOf(topic, broker), "*.{log,log.swap}")) {
            for (Path segment : segments) {
                for (RecordBatch batch : MemoryRecords.readableRecords(ByteBuffer.wrap(Files.readAllBytes(segment)))
                        .batches()) {
                    for (Record each : batch) {
                        if (batch.isControlBatch() || !each.hasValue()) {
                            return true;
                        }
                    }
                }
            }
        }
        return false;
    }

    private String health() {
        StringWriter out = new StringWriter();
        String[] arguments = {"health", "--bootstrap-server=127.0.0.1:" + cluster.portOf(1)};
        var _ = Main.run(arguments, new PrintWriter(out), new PrintWriter(out));
        return out.toString().replaceAll("\\s+", " ");
    }

    private List<String> committedValues(String topic) {
        TopicPartition partition = new TopicPartition(topic, 0);
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                cluster.bootstrap(),
                "isolation.level",
                "read_committed",
                "fetch.max.wait.ms",
                "10");
        Map<String, String> values = new HashMap<>();
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            await().atMost(ItCluster.TIMEOUT).pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(100))
                        .forEach(each -> values.compute(each.key(), (key, old) -> each.value()));
                return consumer.position(partition) >= end;
            });
        }
        values.remove(FILLER);
        return List.copyOf(values.values());
    }
}
