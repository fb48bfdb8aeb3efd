package io.regent.view;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.BrokerConfig;
import io.regent.broker.BrokerServer;
import io.regent.broker.assembly.AdminListener;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.curator.test.TestingServer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The probes of real nodes in this JVM. */
@Tag("thorough")
class ProbesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String THROTTLED = "follower.replication.throttled.replicas";

    private final Map<Integer, BrokerServer> nodes = new ConcurrentHashMap<>();
    private final Map<String, String> addresses = new ConcurrentHashMap<>();
    private final Map<String, Object> client = Map.of("bootstrap.servers", address("broker1"));

    @AutoClose
    private final HttpClient http = HttpClient.newHttpClient();

    @TempDir
    private Path directory;

    private TestingServer zooKeeper;

    @BeforeEach
    void createZooKeeper() throws Exception {
        zooKeeper = new TestingServer(TestPorts.next(), false);
    }

    @AfterEach
    void stop() throws IOException {
        nodes.values().forEach(BrokerServer::kill);
        zooKeeper.close();
    }

    @Test
    void nodesAreAliveWithoutZooKeeperAndStayInSyncOnceTheyHaveJoined() throws Exception {
        AdminListener.serveDuring(config(1, Map.of()), () -> awaitProbe(1, "/livez", "200"));
        CompletableFuture<Void> starting = CompletableFuture.runAsync(() -> start(1, Map.of()));
        awaitProbe(1, "/livez", "200");
        assertThat(probe(1, "/insyncz")).startsWith("503").contains("ZooKeeper");
        assertThat(probe(1, "/readyz")).startsWith("503");

        zooKeeper.start();
        starting.get();
        start(2, Map.of("regent.node.roles", "controller"));
        awaitProbe(1, "/insyncz", "200");
        awaitProbe(2, "/insyncz", "200");

        zooKeeper.stop();
        for (int id : nodes.keySet()) {
            assertThat(probe(id, "/livez")).startsWith("200");
            assertThat(probe(id, "/insyncz")).startsWith("200");
        }
    }

    @Test
    void aRestartedBrokerWaitsForItsBacklogButNotForAThrottledNewReplica() throws Exception {
        zooKeeper.start();
        start(1, Map.of());
        start(2, Map.of());
        await().atMost(TIMEOUT).until(() -> nodes.get(1).liveBrokerIds().size() == 2);
        try (Admin admin = Admin.create(client)) {
            admin.createTopics(
                            List.of(topic("idle", 1, 2).configs(Map.of()), topic("backlog", 1, 2), topic("moved", 1)))
                    .all()
                    .get();
            set(admin, ConfigResource.Type.BROKER, "2", "follower.replication.throttled.rate", "1");
            fill("moved");
            TopicPartition moved = new TopicPartition("moved", 0);
            nodes.get(2).shutdown();
            assertThat(nodes.get(2).syncObstacle()).contains("The node is shutting down");
            fill("backlog");

            start(2, Map.of());
            awaitProbe(2, "/insyncz", "503 Waiting for 1 replica to catch up");
            assertThat(probe(2, "/readyz")).startsWith("200");

            admin.alterPartitionReassignments(Map.of(moved, Optional.of(new NewPartitionReassignment(List.of(1, 2)))))
                    .all()
                    .get();
            await().atMost(TIMEOUT).until(directory.resolve("2/moved-0").toFile()::exists);
            set(admin, ConfigResource.Type.TOPIC, "backlog", THROTTLED, "");
            awaitProbe(2, "/insyncz", "200");
            assertThat(admin.listPartitionReassignments().reassignments().get()).containsKey(moved);
        }
    }

    @Test
    void aBrokerThatNoControllerReachesWaitsOnlyIfItHasReplicas() throws Exception {
        zooKeeper.start();
        start(1, Map.of());
        try (Admin admin = Admin.create(client)) {
            admin.createTopics(List.of(topic("orders", 1))).all().get();
        }
        nodes.get(1).shutdownWithCluster();

        start(1, Map.of("regent.node.roles", "broker"));
        start(2, Map.of("regent.node.roles", "broker"));

        awaitProbe(2, "/insyncz", "200");
        assertThat(probe(1, "/insyncz")).startsWith("503").contains("publishNotReadyAddresses");
    }

    private static NewTopic topic(String name, Integer... replicas) {
        return new NewTopic(name, Map.of(0, List.of(replicas))).configs(Map.of(THROTTLED, "*"));
    }

    private static void set(Admin admin, ConfigResource.Type type, String name, String key, String value)
            throws Exception {
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(type, name), List.of(change)))
                .all()
                .get();
    }

    /** Each record needs a fetch of its own, and the throttle allows one in about ten seconds. */
    private void fill(String topic) throws Exception {
        try (var producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < 30; i++) {
                producer.send(new ProducerRecord<>(topic, "x".repeat(1_000))).get();
            }
        }
    }

    private String address(String name) {
        return addresses.computeIfAbsent(name, any -> "127.0.0.1:" + TestPorts.next());
    }

    private BrokerConfig config(int id, Map<String, String> more) {
        Map<String, String> keys = new HashMap<>(more);
        keys.put("broker.id", Integer.toString(id));
        keys.put("listeners", "PLAINTEXT://" + address("broker" + id));
        keys.put("regent.admin.listener", address("page" + id));
        keys.put("log.dirs", directory.resolve(Integer.toString(id)).toString());
        keys.put("log.cleaner.enable", "false");
        keys.put("replica.fetch.max.bytes", "1500");
        keys.put("zookeeper.connect", zooKeeper.getConnectString());
        keys.put("zookeeper.connection.timeout.ms", Long.toString(TIMEOUT.toMillis()));
        return BrokerConfig.fromMap(keys);
    }

    private void start(int id, Map<String, String> more) {
        nodes.put(id, BrokerServer.start(config(id, more)));
    }

    private String probe(int id, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address("page" + id) + path))
                .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    private void awaitProbe(int id, String path, String expected) {
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> assertThat(probe(id, path)).startsWith(expected));
    }
}
