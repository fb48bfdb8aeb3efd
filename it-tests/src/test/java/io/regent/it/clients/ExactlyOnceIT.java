package io.regent.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.regent.it.fixtures.CommittedRecords;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.RunningPeer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The programs by which Apache Kafka tests exactly once, while brokers and their own instances are killed in turn. */
@Tag("thorough")
class ExactlyOnceIT {
    private static final String STREAMS = "org.apache.kafka.streams.tests.StreamsEosTest";
    private static final String STREAMS_GROUP = "EosTest";
    private static final int COPIED = 100_000;

    @TempDir
    private Path directory;

    @AutoClose
    private ItCluster cluster;

    @AutoClose
    private Admin admin;

    @BeforeEach
    void startCluster() throws IOException {
        cluster = ItCluster.start(
                3,
                Map.of(
                        "min.insync.replicas", "2",
                        "offsets.topic.replication.factor", "3",
                        "transaction.state.log.num.partitions", "5",
                        "transaction.state.log.replication.factor", "3",
                        "transaction.state.log.min.isr", "2"));
        admin = cluster.admin();
    }

    /** The application has one instance of each version, as during its upgrade. */
    @Test
    void kafkaStreams4And39DeliverEachRecordOnce() throws Exception {
        for (String topic : List.of(StreamsInput.TOPIC, "echo", "min", "sum", "repartition", "max", "cnt")) {
            cluster.create(new NewTopic(topic, 3, (short) 3));
        }
        try (StreamsInput source = new StreamsInput(cluster.bootstrap());
                RunningPeer first = streams("first", "clients-4", "process-complex");
                RunningPeer second = streams("second", "streams-3.9", "process-complex")) {
            awaitCommit(STREAMS_GROUP);
            for (int broker = 1; broker <= 3; broker++) {
                cluster.kill(broker);
                awaitCommit(STREAMS_GROUP);
                restore();
                (broker == 2 ? second : first).killAndStartAgain();
                awaitCommit(STREAMS_GROUP);
            }
            int records = source.stop();
            assertThat(CommittedRecords.of(cluster.bootstrap(), StreamsInput.TOPIC))
                    .hasSize(records);
            await("all records counted")
                    .until(() -> CommittedRecords.of(cluster.bootstrap(), "cnt").size() >= records);
            first.stop();
            second.stop();
            assertThat(List.of(first.output(), second.output()))
                    .allSatisfy(output -> assertThat(output)
                            .contains(" records from topic=")
                            .doesNotContain("EOS-TEST-CLIENT-EXCEPTION"));
            assertThat(CommittedRecords.of(cluster.bootstrap(), "cnt")).hasSize(records);
        }
        try (RunningPeer verifier = streams("verifier", "streams-3.9", "verify-complex")) {
            assertThat(verifier.awaitEnd()).isZero();
            assertThat(verifier.output()).contains("ALL-RECORDS-DELIVERED");
        }
        HangingTransactions.assertNone(cluster);
        assertThat(cluster.linesWith(LateRequestsIT.LATE)).isEmpty();
    }

    private RunningPeer streams(String name, String peer, String command) throws IOException {
        Path properties = Files.write(
                directory.resolve(name + ".properties"),
                List.of(
                        "bootstrap.servers=" + cluster.bootstrap(),
                        "processing.guarantee=exactly_once_v2",
                        "session.timeout.ms=10000",
                        // The input arrives twice a second, so a transaction is open nearly all the time.
                        "commit.interval.ms=500",
                        "state.dir=" + directory.resolve(name)));
        return new RunningPeer(directory.resolve(name + ".log"), peer, STREAMS, properties.toString(), command);
    }

    @Test
    void theCopierWithRandomAbortsWritesExactlyItsInput() throws Exception {
        cluster.create(new NewTopic("input", 1, (short) 3));
        cluster.create(new NewTopic("output", 1, (short) 3));
        List<String> input =
                IntStream.range(0, COPIED).mapToObj(Integer::toString).toList();
        // A part for each kill, so that the copier cannot be done before the last one.
        List<List<String>> parts = Lists.partition(input, COPIED / 4);
        write(parts.getFirst());
        String options = "--broker-list " + cluster.bootstrap()
                + " --input-topic input --input-partition 0 --output-topic output"
                + " --transactional-id copier --consumer-group copier --transaction-size 250"
                + " --enable-random-aborts --group-mode --use-group-metadata";
        for (int broker = 1; broker <= 3; broker++) {
            write(parts.get(broker));
            try (RunningPeer copier = new RunningPeer(
                    directory.resolve("copier.log"),
                    "kafka-3.9",
                    "org.apache.kafka.tools.TransactionalMessageCopier",
                    options.split(" "))) {
                awaitCommit("copier");
                cluster.kill(broker);
                assertThat(copier.awaitEnd()).isZero();
                restore();
            }
        }
        assertThat(CommittedRecords.of(cluster.bootstrap(), "output")).isEqualTo(input);
        HangingTransactions.assertNone(cluster);
    }

    private void write(List<String> values) throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()), new StringSerializer(), new StringSerializer())) {
            for (var sent : values.stream()
                    .map(value -> producer.send(new ProducerRecord<>("input", value)))
                    .toList()) {
                sent.get();
            }
        }
    }

    private void restore() throws Exception {
        cluster.restore();
        for (String topic : admin.listTopics(new ListTopicsOptions().listInternal(true))
                .names()
                .get()) {
            cluster.awaitIsr(topic, 3);
        }
    }

    private void awaitCommit(String group) {
        long before =
                await("the offsets of " + group).ignoreExceptions().until(() -> committed(group), sum -> sum >= 0);
        await("a commit of " + group).ignoreExceptions().until(() -> committed(group) > before);
    }

    /** Gives up soon: a client that has found a coordinator just before its death does not look for another. */
    private long committed(String group) throws Exception {
        return admin
                .listConsumerGroupOffsets(group, new ListConsumerGroupOffsetsOptions().timeoutMs(2_000))
                .partitionsToOffsetAndMetadata()
                .get()
                .values()
                .stream()
                .mapToLong(OffsetAndMetadata::offset)
                .sum();
    }

    private static ConditionFactory await(String what) {
        return Awaitility.await(what).pollInterval(Duration.ofMillis(250)).atMost(ItCluster.TIMEOUT.multipliedBy(3));
    }
}
