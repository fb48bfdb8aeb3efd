package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.regent.broker.api.topic.BrokerShortage;
import io.regent.broker.network.LogLines;
import io.regent.broker.network.TestClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TopicDeletionDisabledException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that rules and stores nothing, beside a broker. */
@Tag("thorough")
class ControllerOnlyTest {
    private static final int BROKER = 1;
    private static final int CONTROLLER = 9;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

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

    @ParameterizedTest
    @CsvSource({"a, b, b, , b", "a, b, b, c, c", ", , , c, ", "a, , , , a"})
    void aControllerOnlyNodeIsShownWithARackOnlyIfBrokersHaveRacks(
            String first, String second, String third, String own, String shown) {
        List<String> racks = Arrays.asList(first, second, third);
        List<BrokerServer> brokers = IntStream.range(0, racks.size())
                .mapToObj(i ->
                        cluster.start(i + 1, withRack(racks.get(i), Map.of("controlled.shutdown.enable", "false"))))
                .toList();
        cluster.start(
                CONTROLLER,
                withRack(own, Map.of("regent.node.roles", "controller", "regent.controller.preferred", "true")));

        try (Admin admin = TestCluster.admin(brokers.getFirst())) {
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(
                                    admin.describeCluster().nodes().get())
                            .extracting(Node::id, Node::rack)
                            .containsExactlyInAnyOrder(
                                    tuple(1, first), tuple(2, second), tuple(3, third), tuple(CONTROLLER, shown)));
        }
    }

    private static Map<String, String> withRack(String rack, Map<String, String> others) {
        Map<String, String> keys = new HashMap<>(others);
        Optional.ofNullable(rack).ifPresent(name -> keys.put("broker.rack", name));
        return keys;
    }

    @Test
    void aControllerOnlyNodeStartsAlthoughItsEarlierProcessIsStillListed() throws Exception {
        cluster.start(BROKER).shutdown();
        try (ZooKeeper earlier = new ZooKeeper(cluster.zooKeeperConnect(), 30_000, event -> {})) {
            String listing =
                    "{\"regent_controller_only\":true,\"version\":4,\"endpoints\":[\"PLAINTEXT://127.0.0.1:1\"]}";
            earlier.create(
                    "/brokers/ids/9",
                    listing.getBytes(StandardCharsets.UTF_8),
                    Ids.OPEN_ACL_UNSAFE,
                    CreateMode.EPHEMERAL);

            startController(CONTROLLER);

            await().atMost(PATIENCE).until(() -> earlier.exists("/brokers/ids/9", false) == null);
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

    @Test
    void aNodeThatLacksTheBrokersProtectionsRefusesWhatTheyWouldRefuse() throws Exception {
        BrokerServer broker = cluster.start(
                BROKER,
                Map.of(
                        "regent.node.roles", "broker",
                        "controlled.shutdown.enable", "false",
                        "delete.topic.enable", "false",
                        "auto.create.topics.enable", "false",
                        "default.replication.factor", "3"));
        try (LogLines log = new LogLines();
                Admin admin = TestCluster.admin(broker)) {
            BrokerServer controller = startController(CONTROLLER);
            awaitController(admin, CONTROLLER);
            await().atMost(PATIENCE)
                    .until(() -> !log.containing("does not fit this cluster: setting-differs: delete.topic.enable")
                            .isEmpty());

            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                    .all()
                    .get();
            await().atMost(PATIENCE).until(() -> broker.knowsLeaderOf(new TopicPartition("orders", 0)));
            assertThatThrownBy(() -> admin.deleteTopics(List.of("orders")).all().get())
                    .hasCauseInstanceOf(TopicDeletionDisabledException.class);
            NewTopic byDefault = new NewTopic("single", Optional.empty(), Optional.empty());
            assertThatThrownBy(
                            () -> admin.createTopics(List.of(byDefault)).all().get())
                    .hasMessageContaining("default.replication.factor");
            assertThat(askFor("stray", controller).errorCounts()).containsOnlyKeys(Errors.UNKNOWN_TOPIC_OR_PARTITION);
            assertThat(admin.listTopics().names().get()).containsExactly("orders");
        }
    }

    @Test
    void aPreferredNodeTakesOverFromBrokersWithoutAutoCreationAndCreatesNoTopicEither() throws Exception {
        BrokerServer broker = cluster.start(
                BROKER, Map.of("controlled.shutdown.enable", "false", "auto.create.topics.enable", "false"));
        try (Admin admin = TestCluster.admin(broker)) {
            awaitController(admin, BROKER);
            BrokerServer controller = cluster.start(
                    CONTROLLER, Map.of("regent.node.roles", "controller", "regent.controller.preferred", "true"));
            awaitController(admin, CONTROLLER);

            assertThat(askFor("stray", controller).errorCounts()).containsOnlyKeys(Errors.UNKNOWN_TOPIC_OR_PARTITION);
            assertThat(admin.listTopics().names().get()).isEmpty();
        }
    }

    @Test
    void aNodeWithoutTheBrokersAuthorizerServesOnlyTheBrokers() throws Exception {
        BrokerServer broker = cluster.start(
                BROKER,
                Map.of(
                        "regent.node.roles", "broker",
                        "authorizer.class.name", "kafka.security.authorizer.AclAuthorizer",
                        "controlled.shutdown.enable", "false",
                        "allow.everyone.if.no.acl.found", "true"));
        try (LogLines log = new LogLines();
                Admin admin = TestCluster.admin(broker)) {
            BrokerServer controller = startController(CONTROLLER);
            awaitController(admin, CONTROLLER);
            await().atMost(PATIENCE)
                    .until(() -> !log.containing("setting-differs: authorizer.class.name")
                            .isEmpty());

            assertThatThrownBy(() -> admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                            .all()
                            .get())
                    .hasCauseInstanceOf(ClusterAuthorizationException.class);
            assertThatThrownBy(() -> askFor("stray", controller)).isInstanceOf(IOException.class);

            // The broker gets its producer ids from the controller.
            var idempotent = new InitProducerIdRequest.Builder(
                    new InitProducerIdRequestData().setTransactionalId(null).setTransactionTimeoutMs(1));
            try (TestClient client = new TestClient(Utils.getPort(TestCluster.address(broker)))) {
                await().atMost(PATIENCE)
                        .until(() ->
                                client.call(idempotent.build(), 0).errorCounts().containsKey(Errors.NONE));
            }
        }
    }

    @Test
    void aNodeWithoutTheBrokersPoliciesRefusesWhatTheyWouldJudge() throws Exception {
        BrokerServer broker = cluster.start(
                BROKER,
                Map.of(
                        "regent.node.roles",
                        "broker",
                        "controlled.shutdown.enable",
                        "false",
                        "create.topic.policy.class.name",
                        Lenient.class.getName(),
                        "alter.config.policy.class.name",
                        Lenient.class.getName()));
        try (LogLines log = new LogLines();
                Admin admin = TestCluster.admin(broker)) {
            BrokerServer controller = startController(CONTROLLER);
            awaitController(admin, CONTROLLER);
            await().atMost(PATIENCE)
                    .until(() -> log.containing("policy.class.name is unset").size() == 2);

            assertThatThrownBy(() -> admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                            .all()
                            .get())
                    .hasCauseInstanceOf(PolicyViolationException.class);
            var node = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(CONTROLLER));
            try (Admin atController = TestCluster.admin(controller)) {
                assertThatThrownBy(() -> atController
                                .incrementalAlterConfigs(Map.of(node, List.of()))
                                .all()
                                .get())
                        .hasCauseInstanceOf(PolicyViolationException.class);
            }
        }
    }

    /** Clients ask any node of the metadata for their coordinator, and that node creates the topic. */
    @ParameterizedTest
    @ValueSource(ints = {BROKER, CONTROLLER})
    void theControllerDoesNotCountAsABrokerForTheReplicasOfInternalTopics(int asked) {
        Map<Integer, BrokerServer> nodes = startBrokerAndController("regent.internal.topics.fit.enable", "true");

        await().atMost(PATIENCE).until(() -> findTransactionCoordinator(nodes.get(asked)) == Errors.NONE);
    }

    @Test
    void aShortageOfBrokersIsExplainedWithoutCountingTheController() {
        BrokerServer node = startBrokerAndController("transaction.state.log.replication.factor", "2")
                .get(BROKER);
        try (LogLines log = new LogLines()) {
            await().atMost(PATIENCE.plus(BrokerShortage.START_GAP))
                    .until(() -> findTransactionCoordinator(node) != Errors.NONE
                            && !log.containing("Transactions do not work").isEmpty());

            assertThat(log.containing("is 2 and only 1 broker is live")).hasSize(1);
        }
    }

    /** Starts both nodes with the same settings for {@code __transaction_state}, as the manual demands. */
    private Map<Integer, BrokerServer> startBrokerAndController(String key, String value) {
        Map<String, String> settings = new HashMap<>(
                Map.of(key, value, "transaction.state.log.num.partitions", "1", "controlled.shutdown.enable", "false"));
        settings.put("regent.node.roles", "broker");
        BrokerServer broker = cluster.start(BROKER, settings);
        settings.put("regent.node.roles", "controller");
        BrokerServer controller = cluster.start(CONTROLLER, settings);
        try (Admin admin = TestCluster.admin(broker)) {
            awaitController(admin, CONTROLLER);
        }
        return Map.of(BROKER, broker, CONTROLLER, controller);
    }

    private static Errors findTransactionCoordinator(BrokerServer node) throws IOException {
        var request = new FindCoordinatorRequestData()
                .setKeyType(CoordinatorType.TRANSACTION.id())
                .setKey("writer");
        try (TestClient client = new TestClient(Utils.getPort(TestCluster.address(node)))) {
            return ((FindCoordinatorResponse)
                            client.call(new FindCoordinatorRequest.Builder(request).build((short) 3), 0))
                    .error();
        }
    }

    /** Allows everything, which a node without this class cannot know. */
    public static final class Lenient implements CreateTopicPolicy, AlterConfigPolicy {
        @Override
        public void validate(CreateTopicPolicy.RequestMetadata topic) {}

        @Override
        public void validate(AlterConfigPolicy.RequestMetadata change) {}

        @Override
        public void configure(Map<String, ?> settings) {}

        @Override
        public void close() {}
    }

    private static AbstractResponse askFor(String topic, BrokerServer node) throws IOException {
        try (TestClient client = new TestClient(Utils.getPort(TestCluster.address(node)))) {
            return client.call(new MetadataRequest.Builder(List.of(topic), true).build(), 0);
        }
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
