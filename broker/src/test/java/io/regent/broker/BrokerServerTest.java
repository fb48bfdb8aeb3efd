package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.regent.testing.TcpProxy;
import io.regent.testing.TestPorts;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.test.TestingServer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.replica.RackAwareReplicaSelector;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class BrokerServerTest {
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
    void aBrokerServesProducersConsumerGroupsAndAdministrators() throws Exception {
        BrokerServer broker = cluster.start(
                1, Map.of("broker.rack", "r1", "replica.selector.class", RackAwareReplicaSelector.class.getName()));
        try (Admin admin = TestCluster.admin(broker)) {
            admin.createTopics(List.of(new NewTopic("orders", 3, (short) 1)))
                    .all()
                    .get(20, TimeUnit.SECONDS);
            assertThat(admin.describeCluster()
                            .controller()
                            .get(10, TimeUnit.SECONDS)
                            .id())
                    .isEqualTo(broker.brokerId());
        }
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(client(broker), new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < 100; i++) {
                var _ = producer.send(new ProducerRecord<>("orders", "key" + i, "value" + i));
            }
            producer.flush();
        }
        assertThat(consume(broker, "orders", 100)).hasSize(100);
    }

    @Test
    void aRestartedBrokerHasItsRecordsAndItsGroupsOffsets() throws Exception {
        BrokerServer first = cluster.start(7);
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(client(first), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("orders", "key", "value")).get(20, TimeUnit.SECONDS);
        }
        assertThat(consume(first, "orders", 1)).containsExactly("value");
        first.shutdown();

        BrokerServer second = cluster.start(7);

        assertThat(read(second, "others", "orders", 1)).containsExactly("value");
        try (Admin admin = TestCluster.admin(second)) {
            assertThat(admin.listConsumerGroupOffsets("readers")
                            .partitionsToOffsetAndMetadata()
                            .get(20, TimeUnit.SECONDS))
                    .hasSize(1)
                    .allSatisfy(
                            (partition, offset) -> assertThat(offset.offset()).isEqualTo(1));
        }
    }

    @Test
    void aBrokerWithoutMetadataDoesNotReportATopicAsUnknown() throws Exception {
        BrokerServer first = cluster.start(1);
        try (Admin admin = TestCluster.admin(first)) {
            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                    .all()
                    .get(20, TimeUnit.SECONDS);
        }
        first.shutdown();

        BrokerServer unruled =
                cluster.start(1, Map.of("regent.node.roles", "broker", "controlled.shutdown.enable", "false"));

        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(client(unruled), new StringDeserializer(), new StringDeserializer())) {
            assertThatThrownBy(() -> consumer.partitionsFor("orders", Duration.ofSeconds(3)))
                    .as("it asks again until it has an answer or gives up, and finds no topic empty that is full")
                    .isInstanceOf(TimeoutException.class);
        }
    }

    @Test
    void anUnreachableZooKeeperIsAClearError() {
        assertThatThrownBy(() -> cluster.start(
                        1,
                        Map.of(
                                "zookeeper.connect", "127.0.0.1:1",
                                "zookeeper.connection.timeout.ms", "300")))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining("127.0.0.1:1");
    }

    @Test
    void aBrokerStopsEvenIfZooKeeperIsUnreachable() throws Exception {
        // KAFKA-9189
        try (TestingServer own = TestCluster.newZooKeeper(null, TestPorts.next())) {
            BrokerServer broker = cluster.start(1, Map.of("zookeeper.connect", own.getConnectString()));
            own.stop();
            assertThat(CompletableFuture.runAsync(broker::shutdown)).succeedsWithin(Duration.ofSeconds(60));
        }
    }

    @Test
    void aBrokerThatStopsDuringAShortOutageOfZooKeeperStillMovesItsLeaders() throws Exception {
        try (TestingServer own = TestCluster.newZooKeeper(null, TestPorts.next());
                TcpProxy proxy = new TcpProxy(own.getPort());
                CuratorFramework znodes =
                        CuratorFrameworkFactory.newClient(own.getConnectString(), new RetryOneTime(100))) {
            znodes.start();
            BrokerServer first = cluster.start(
                    1, Map.of("zookeeper.connect", proxy.address(), "zookeeper.session.timeout.ms", "60000"));
            // No other controller can move the leader afterwards.
            BrokerServer second = cluster.start(
                    2,
                    Map.of(
                            "zookeeper.connect",
                            own.getConnectString(),
                            "zookeeper.session.timeout.ms",
                            "60000",
                            "regent.node.roles",
                            "broker"));
            try (Admin admin = TestCluster.admin(second)) {
                admin.createTopics(List.of(new NewTopic("orders", Map.of(0, List.of(1, 2)))))
                        .all()
                        .get(60, TimeUnit.SECONDS);
            }
            proxy.closeNewConnections(true);
            proxy.disconnect();
            awaitAttemptsToConnect(proxy);

            CompletableFuture<Void> stopped = CompletableFuture.runAsync(first::shutdown);
            awaitAttemptsToConnect(proxy);
            proxy.closeNewConnections(false);

            assertThat(stopped).succeedsWithin(Duration.ofSeconds(60));
            assertThat(znodes.getData().forPath("/brokers/topics/orders/partitions/0/state"))
                    .asString()
                    .contains("\"leader\":2");
            second.shutdownWithCluster();
        }
    }

    private static void awaitAttemptsToConnect(TcpProxy proxy) {
        int before = proxy.accepted();
        await().atMost(Duration.ofSeconds(60)).until(() -> proxy.accepted() >= before + 2);
    }

    @Test
    void aPortInUseIsAClearErrorAndLeavesNoRegistration() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String listener = "PLAINTEXT://127.0.0.1:" + taken.getLocalPort();
            assertThatThrownBy(() -> cluster.start(1, Map.of("listeners", listener)))
                    .isInstanceOf(StartupException.class)
                    .hasMessageContaining("127.0.0.1:" + taken.getLocalPort());
        }
        cluster.start(1);
    }

    @Test
    void aLogDirectoryOfAnotherBrokerIsAClearError() throws Exception {
        cluster.start(1).shutdown();

        assertThatThrownBy(() -> cluster.start(2, logsOfFirst()))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining("meta.properties");
    }

    @Test
    void aLogDirectoryInUseIsAClearError() throws Exception {
        cluster.start(1);

        assertThatThrownBy(() -> cluster.start(2, logsOfFirst()))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining(cluster.logs(1).toString());
    }

    @Test
    void aBrokerWithoutAnIdGetsOneAndKeepsIt() throws Exception {
        BrokerServer first = cluster.start(-1);
        int generated = first.brokerId();
        first.shutdown();

        BrokerServer second = cluster.start(-1);

        assertThat(generated).isGreaterThan(1000);
        assertThat(second.brokerId()).isEqualTo(generated);
    }

    private Map<String, String> logsOfFirst() {
        return Map.of("log.dirs", cluster.logs(1).toString());
    }

    private static Properties client(BrokerServer broker) {
        Properties properties = new Properties();
        properties.setProperty("bootstrap.servers", TestCluster.address(broker));
        return properties;
    }

    private static List<String> consume(BrokerServer broker, String topic, int count) {
        return read(broker, "readers", topic, count);
    }

    private static List<String> read(BrokerServer broker, String group, String topic, int count) {
        Properties properties = client(broker);
        properties.setProperty(ConsumerConfig.GROUP_ID_CONFIG, group);
        properties.setProperty(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
            while (values.size() < count && System.nanoTime() < deadlineNs) {
                consumer.poll(Duration.ofMillis(200)).forEach(read -> values.add(read.value()));
            }
            consumer.commitSync();
        }
        return values;
    }
}
