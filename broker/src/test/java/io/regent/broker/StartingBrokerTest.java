package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.network.TestClient;
import io.regent.testing.Programs;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.serialization.StringSerializer;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients reach a restarted leader before its first metadata does. The cluster has no controller meanwhile. */
@Tag("thorough")
class StartingBrokerTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String TOPIC = "orders";
    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);

    private final int port = TestPorts.next();

    @TempDir
    private Path dir;

    private TestCluster cluster;
    private BrokerServer other;
    private Uuid topicId;

    @BeforeEach
    void restartTheLeader() throws Exception {
        cluster = new TestCluster(dir);
        BrokerServer leader = startBroker(1, port);
        other = startBroker(2, 0);
        BrokerServer controller = startController();
        await().atMost(TIMEOUT).until(() -> other.liveBrokerIds().containsAll(List.of(1, 2)));
        try (Admin admin = TestCluster.admin(other);
                var producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", TestCluster.address(other)),
                        new StringSerializer(),
                        new StringSerializer())) {
            topicId = admin.createTopics(List.of(new NewTopic(TOPIC, Map.of(0, List.of(1)))))
                    .topicId(TOPIC)
                    .get();
            await().atMost(TIMEOUT).until(() -> other.knowsLeaderOf(PARTITION));
            producer.send(new ProducerRecord<>(TOPIC, "first")).get();
        }
        controller.shutdown();
        leader.shutdown();
        startBroker(1, port);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private BrokerServer startBroker(int id, int listenerPort) {
        return cluster.start(
                id,
                Map.of(
                        "regent.node.roles", "broker",
                        "controlled.shutdown.enable", "false",
                        "listeners", "PLAINTEXT://127.0.0.1:" + listenerPort));
    }

    private BrokerServer startController() {
        return cluster.start(3, Map.of("regent.node.roles", "controller"));
    }

    @Test
    void noRequestCallsATopicUnknownUntilTheMetadataHasArrived() throws Exception {
        SampleRequests existing =
                new SampleRequests(TOPIC, topicId).with("path", cluster.logs(1).toString());
        SampleRequests missing = new SampleRequests("nowhere", Uuid.randomUuid());
        SoftAssertions softly = new SoftAssertions();
        for (ApiKeys key : ApiKeys.zkBrokerApis()) {
            for (short version : key.allVersions()) {
                if (namesTopicsForClients(key, version)) {
                    softly.assertThat(errors(existing.of(key, version)))
                            .as("%s, version %d", key, version)
                            .doesNotContain(
                                    Errors.UNKNOWN_TOPIC_OR_PARTITION,
                                    Errors.UNKNOWN_TOPIC_ID,
                                    Errors.UNKNOWN_SERVER_ERROR);
                }
            }
        }
        softly.assertAll();
        assertThat(errors(existing.of(ApiKeys.TXN_OFFSET_COMMIT, (short) 1)))
                .as("older producers take COORDINATOR_LOAD_IN_PROGRESS as fatal")
                .containsExactly(Errors.COORDINATOR_NOT_AVAILABLE);
        assertThat(errors(existing.of(ApiKeys.API_VERSIONS))).containsExactly(Errors.NONE);
        assertThat(errors(existing.of(ApiKeys.DESCRIBE_CONFIGS))).containsExactly(Errors.NONE);
        assertThat(errors(missing.of(ApiKeys.LIST_OFFSETS))).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER);

        startController();

        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(errors(missing.of(ApiKeys.LIST_OFFSETS)))
                        .containsExactly(Errors.UNKNOWN_TOPIC_OR_PARTITION));
        assertThat(errors(missing.of(ApiKeys.FETCH))).contains(Errors.UNKNOWN_TOPIC_ID);
    }

    /** Each Metadata request is held for two seconds, so only its last version is tried. */
    private static boolean namesTopicsForClients(ApiKeys key, short version) {
        String schema = key.messageType.requestSchemas()[version].toString();
        return (schema.contains("topic") || schema.contains("resources"))
                && !key.clusterAction
                && key != ApiKeys.CONSUMER_GROUP_HEARTBEAT
                && key.isVersionEnabled(version, false)
                && (key != ApiKeys.METADATA || version == key.latestVersion());
    }

    private Set<Errors> errors(AbstractRequest request) throws IOException {
        try (TestClient client = new TestClient(port).withTimeout(TIMEOUT)) {
            return client.call(request, 1).errorCounts().keySet();
        }
    }

    @Test
    void kcatReadsFromTheBeginningAlthoughItAskedForTheOffsetTooEarly() throws Exception {
        Programs.require("kcat");
        Path records = dir.resolve("records");
        Path log = dir.resolve("kcat.log");
        Process kcat = new ProcessBuilder(
                        "kcat",
                        "-b" + TestCluster.address(other),
                        "-Ce",
                        "-t" + TOPIC,
                        "-obeginning",
                        "-m60",
                        "-dprotocol")
                .redirectOutput(records.toFile())
                .redirectError(log.toFile())
                .start();
        try {
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(Files.readString(log)).contains("Received ListOffsetsResponse"));

            startController();

            assertThat(kcat.onExit()).succeedsWithin(TIMEOUT);
            assertThat(records)
                    .as("the records of kcat, which logged %s", Files.readString(log))
                    .hasContent("first");
        } finally {
            kcat.destroyForcibly();
        }
    }
}
