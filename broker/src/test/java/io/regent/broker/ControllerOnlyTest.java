package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that rules and stores nothing, beside a broker. */
class ControllerOnlyTest {
    private static final int BROKER = 1;
    private static final int CONTROLLER = 9;
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    @TempDir
    private Path dir;

    private TestCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = new TestCluster(dir);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aControllerOnlyNodeTakesTheTermStoresNothingAndHandsTheTermBack() throws Exception {
        BrokerServer broker = cluster.start(BROKER);
        try (Admin admin = TestCluster.admin(broker)) {
            awaitController(admin, BROKER);
            BrokerServer controller = startController(CONTROLLER);
            awaitController(admin, CONTROLLER);

            admin.createTopics(List.of(new NewTopic("orders", 3, (short) 1)))
                    .all()
                    .get(20, TimeUnit.SECONDS);
            // The controller answers when it knows the leaders itself; brokers learn of them a moment later.
            TopicDescription orders = await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(
                            () -> admin.describeTopics(List.of("orders"))
                                    .allTopicNames()
                                    .get()
                                    .get("orders"),
                            found -> found.partitions().size() == 3);
            assertThat(orders.partitions())
                    .allSatisfy(partition -> assertThat(partition.replicas())
                            .extracting(Node::id)
                            .containsExactly(BROKER));
            await().atMost(PATIENCE)
                    .untilAsserted(
                            () -> assertThat(admin.describeCluster().nodes().get())
                                    .extracting(Node::id)
                                    .contains(BROKER, CONTROLLER));
            produce(broker);
            try (Admin atController = TestCluster.admin(controller)) {
                assertThat(atController.listTopics().names().get(20, TimeUnit.SECONDS))
                        .contains("orders");
                assertThat(atController.listConsumerGroups().all().get(20, TimeUnit.SECONDS))
                        .isEmpty();
            }
            assertThat(controller.title()).isEqualTo("Controller 9 (preferred; stores nothing)");
            assertThat(Files.exists(cluster.logs(CONTROLLER))).isFalse();

            controller.shutdown();
            awaitController(admin, BROKER);
            await().atMost(PATIENCE)
                    .untilAsserted(
                            () -> assertThat(admin.describeCluster().nodes().get())
                                    .extracting(Node::id)
                                    .containsExactly(BROKER));
        }
    }

    @Test
    void aControllerOnlyNodeCreatesNoClusterAndNamesExistingOnes() throws Exception {
        cluster.start(BROKER);
        String connect = cluster.zooKeeperConnect();
        for (String path : List.of("x", "," + connect)) {
            assertThatThrownBy(() -> cluster.start(
                            CONTROLLER, Map.of("regent.node.roles", "controller", "zookeeper.connect", connect + path)))
                    .isInstanceOf(StartupException.class)
                    .hasMessageContaining("zookeeper.connect=" + connect + path + ": there is no cluster under")
                    .hasMessageContaining(connect.substring(connect.indexOf('/')));
        }
        try (ZooKeeper zooKeeper = new ZooKeeper(connect.substring(0, connect.indexOf('/')), 10_000, event -> {})) {
            assertThat(zooKeeper.getChildren("/", false))
                    .as("nothing new is in ZooKeeper")
                    .noneMatch(name -> name.endsWith("x") || name.contains(","));
        }
    }

    @Test
    void aControllerOnlyNodeCannotHaveTheIdOfABroker() {
        cluster.start(BROKER);
        assertThatThrownBy(() -> startController(BROKER))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining("/brokers/ids/1 exists")
                .hasMessageContaining("an id that no broker uses");
    }

    @Test
    void aBrokerCannotHaveTheIdOfAControllerOnlyNode() {
        cluster.start(BROKER);
        startController(CONTROLLER);
        assertThatThrownBy(() -> cluster.start(CONTROLLER))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining("/regent/controllers/9 exists");
    }

    @Test
    void aStandbyWithoutTheBrokerRoleClosesClientConnections() throws Exception {
        BrokerServer broker = cluster.start(BROKER);
        BrokerServer first = startController(8);
        BrokerServer second = startController(CONTROLLER);
        String bootstrap = TestCluster.address(second) + "," + TestCluster.address(broker);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
            awaitController(admin, 8);
            assertThat(admin.describeCluster().nodes().get())
                    .extracting(Node::id)
                    .doesNotContain(CONTROLLER);

            first.shutdown();
            awaitController(admin, CONTROLLER);
        }
    }

    @Test
    void aBrokerWithoutTheControllerRoleDoesNotBecomeTheController() {
        BrokerServer broker = cluster.start(BROKER, Map.of("regent.node.roles", "broker"));
        cluster.start(CONTROLLER, Map.of("regent.node.roles", "controller"));
        try (Admin admin = TestCluster.admin(broker)) {
            awaitController(admin, CONTROLLER);
        }
        assertThat(broker.title()).isEqualTo("Broker 1 (broker role only)");
        // While there is still a controller to ask for a controlled shutdown.
        broker.shutdown();
    }

    private static void produce(BrokerServer broker) throws Exception {
        Properties properties = new Properties();
        properties.setProperty("bootstrap.servers", TestCluster.address(broker));
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("orders", "key", "value")).get(20, TimeUnit.SECONDS);
        }
    }

    private static void awaitController(Admin admin, int id) {
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(
                        () -> Optional.ofNullable(
                                        admin.describeCluster().controller().get(5, TimeUnit.SECONDS))
                                .map(Node::id),
                        found -> found.equals(Optional.of(id)));
    }

    private BrokerServer startController(int id) {
        return cluster.start(id, Map.of("regent.node.roles", "controller", "regent.controller.preferred", "true"));
    }
}
