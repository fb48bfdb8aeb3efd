package io.regent.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.fixtures.AckedLoad;
import io.regent.it.fixtures.MixedCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.local.cluster.NodeName;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A single broker switches between Apache Kafka and Regent several times, with the same id and log directory. Each
 * finds all data of the other.
 */
@Tag("thorough")
class LogDirectoryIT {

    private static final int BROKER = 1;
    private static final String TOPIC = "kept";
    private static final String GROUP = "keeping";
    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
    private static final String KAFKA_PEER = "kafka-3.9";

    @AutoClose
    private static MixedCluster cluster;

    @BeforeAll
    static void startKafka() throws Exception {
        // The internal topics have one copy, and several segments of the topic are rolled.
        cluster = MixedCluster.startWithController(
                BROKER,
                1,
                new MixedLauncher().kafka(KAFKA_PEER, BROKER),
                Map.of("log.segment.bytes", "16384", "log.index.size.max.bytes", "4096"),
                MixedCluster.withShortSessions(BROKER));
    }

    @Test
    void kafkaAndRegentTakeOverEachOthersLogDirectoryAndLoseNothing() throws Exception {
        cluster.nodes().create(new NewTopic(TOPIC, 3, (short) 1));
        Uuid topicId = topicId();
        try (AckedLoad load = AckedLoad.inLargeBursts(cluster.nodes(), TOPIC)) {
            load.awaitMore(500);
            commit(200);

            stopCleanly();
            startAsRegent();
            assertThat(log())
                    .as("Regent recognizes Kafka's clean shutdown")
                    .doesNotContain("after an unclean shutdown");
            load.awaitMore(500);
            assertThat(committed()).isEqualTo(200);
            commit(400);

            // A clean stop leaves resume points, which Kafka ignores while it appends to the logs.
            stopCleanly();
            startAsRegent();
            load.awaitMore(100);
            cluster.nodes().kill(BROKER);
            assertThat(cluster.nodes()
                            .local()
                            .files()
                            .logDir(NodeName.broker(BROKER), 1)
                            .resolve(PARTITION + "/resume-point"))
                    .exists();
            startAsKafka();
            load.awaitMore(500);
            assertThat(committed()).isEqualTo(400);
            commit(600);

            cluster.nodes().kill(BROKER);
            startAsRegent();
            load.awaitMore(500);
            assertThat(committed()).isEqualTo(600);
            commit(800);
            assertThat(log())
                    .as("neither takes a kill for a clean shutdown")
                    .contains("after an unclean shutdown")
                    .doesNotContain("since clean shutdown file was found");

            stopCleanly();
            startAsKafka();
            assertThat(log())
                    .as("Kafka recognizes Regent's clean shutdown")
                    .contains("since clean shutdown file was found");
            load.awaitMore(500);
            assertThat(committed()).isEqualTo(800);
            load.stopAndVerify();
            assertThat(load.failures()).isZero();
        }
        assertThat(topicId()).isEqualTo(topicId);
        assertThat(cluster.errorsOf(BROKER)).isEmpty();
    }

    private static Uuid topicId() throws Exception {
        try (Admin admin = cluster.nodes().admin()) {
            return admin.describeTopics(List.of(TOPIC))
                    .allTopicNames()
                    .get()
                    .get(TOPIC)
                    .topicId();
        }
    }

    private static void commit(long offset) throws Exception {
        try (Admin admin = cluster.nodes().admin()) {
            admin.alterConsumerGroupOffsets(GROUP, Map.of(PARTITION, new OffsetAndMetadata(offset)))
                    .all()
                    .get();
        }
    }

    private static long committed() throws Exception {
        try (Admin admin = cluster.nodes().admin()) {
            return admin.listConsumerGroupOffsets(GROUP)
                    .partitionsToOffsetAndMetadata()
                    .get()
                    .get(PARTITION)
                    .offset();
        }
    }

    private static void stopCleanly() {
        cluster.nodes().shutDown(BROKER);
    }

    private static void startAsRegent() {
        cluster.launcher().regent(BROKER);
        cluster.nodes().startBroker(BROKER);
        cluster.nodes().awaitServing(BROKER);
    }

    private static void startAsKafka() {
        cluster.nodes().awaitUnregistered(BROKER);
        cluster.launcher().kafka(KAFKA_PEER, BROKER);
        cluster.nodes().startBroker(BROKER);
        cluster.nodes().awaitServing(BROKER);
    }

    private static String log() throws IOException {
        return cluster.nodes().logOf(BROKER);
    }
}
