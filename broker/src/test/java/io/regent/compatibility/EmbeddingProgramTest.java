package io.regent.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.BrokerConfig;
import io.regent.broker.BrokerServer;
import io.regent.broker.ListenerConfig;
import io.regent.broker.RegentConfigs;
import io.regent.broker.StartupException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.curator.test.InstanceSpec;
import org.apache.curator.test.TestingServer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A program that embeds a broker, written against commit 1b3762d: it calls every public method that there was. It
 * changes only where it did not compile at that commit.
 */
class EmbeddingProgramTest {
    private static final ListenerName INSIDE = new ListenerName("INSIDE");

    @TempDir
    private Path dir;

    @Tag("thorough")
    @Test
    void startsABrokerUsesItAndStopsIt() throws Exception {
        try (TestingServer zooKeeper = new TestingServer(InstanceSpec.newInstanceSpec(), true)) {
            BrokerConfig config = BrokerConfig.load(
                    write("broker.id=5\nlisteners=PLAINTEXT://127.0.0.1:0\nlog.dirs=nowhere\n"),
                    Map.of(
                            "zookeeper.connect", zooKeeper.getConnectString(),
                            "log.dirs", dir.resolve("logs").toString(),
                            "log.cleaner.dedupe.buffer.size", "2097152"));

            BrokerServer broker = BrokerServer.start(config);

            assertThat(broker.brokerId()).isEqualTo(5);
            assertThat(broker.title()).isEqualTo("Broker 5");
            assertThat(broker.listeners()).singleElement().asString().matches("PLAINTEXT://127\\.0\\.0\\.1:[1-9]\\d*");
            String address = broker.listeners().get(0).replace("PLAINTEXT://", "");
            try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                    Map.of("bootstrap.servers", address), new StringSerializer(), new StringSerializer())) {
                assertThat(producer.send(new ProducerRecord<>("orders", "key", "value"))
                                .get(30, TimeUnit.SECONDS)
                                .offset())
                        .isZero();
            }
            CompletableFuture<Void> waiting = CompletableFuture.runAsync(broker::awaitTermination);
            assertThat(waiting).isNotDone();
            broker.shutdown();
            assertThat(waiting).succeedsWithin(Duration.ofSeconds(10));
            broker.shutdown();
        }
    }

    @Test
    void isToldInOneLineWhyABrokerCannotStart() {
        BrokerConfig config = BrokerConfig.fromMap(Map.of(
                "broker.id", "1",
                "listeners", "PLAINTEXT://127.0.0.1:0",
                "log.dirs", dir.resolve("logs").toString(),
                "zookeeper.connect", "127.0.0.1:1",
                "zookeeper.connection.timeout.ms", "300"));

        assertThatThrownBy(() -> BrokerServer.start(config))
                .isInstanceOf(StartupException.class)
                .isInstanceOf(RuntimeException.class)
                .hasMessageContaining("127.0.0.1:1")
                .hasMessageNotContaining("\n");
        assertThat(new StartupException("why")).hasMessage("why");
    }

    @Test
    void isToldWhatIsWrongWithAConfiguration() {
        assertThatThrownBy(() -> BrokerConfig.load(dir.resolve("missing"), Map.of()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("missing does not exist");
        assertThatThrownBy(() -> BrokerConfig.fromMap(
                        Map.of("zookeeper.connect", "localhost:2181", "num.io.threads", "many", "num.partitions", "0")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("2 problems", "num.io.threads", "num.partitions");
    }

    @Test
    void readsTheListeners() {
        BrokerConfig config = BrokerConfig.fromMap(Map.of(
                "zookeeper.connect", "localhost:2181",
                "listeners", "INSIDE://127.0.0.1:9192,OUTSIDE://:9193",
                "advertised.listeners", "INSIDE://127.0.0.1:9192,OUTSIDE://kafka.example.org:19193",
                "listener.security.protocol.map", "INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT",
                "inter.broker.listener.name", "INSIDE"));
        Endpoint inside = new Endpoint("INSIDE", SecurityProtocol.PLAINTEXT, "127.0.0.1", 9192);
        Endpoint outside = new Endpoint("OUTSIDE", SecurityProtocol.PLAINTEXT, "", 9193);
        Endpoint advertised = new Endpoint("OUTSIDE", SecurityProtocol.PLAINTEXT, "kafka.example.org", 19193);

        assertThat(config.listeners()).containsExactly(inside, outside);
        assertThat(config.advertisedListeners()).containsExactly(inside, advertised);
        assertThat(config.interBrokerListenerName()).isEqualTo(INSIDE);

        ListenerConfig listeners = config.listenerConfig();
        assertThat(listeners.bound()).isEqualTo(config.listeners());
        assertThat(listeners.advertised()).isEqualTo(config.advertisedListeners());
        assertThat(listeners.interBroker()).isEqualTo(INSIDE);
        assertThat(listeners.protocols()).containsEntry(INSIDE, SecurityProtocol.PLAINTEXT);
        assertThat(listeners.boundFor(INSIDE)).isEqualTo(inside);
        assertThat(ListenerConfig.nameOf(inside)).isEqualTo(INSIDE);
        assertThat(new ListenerConfig(
                        listeners.bound(), listeners.advertised(), listeners.interBroker(), listeners.protocols()))
                .isEqualTo(listeners);
    }

    @Test
    void readsEachSettingByItsOwnMethod() {
        BrokerConfig config = BrokerConfig.fromMap(Map.ofEntries(
                Map.entry("broker.id", "7"),
                Map.entry("broker.id.generation.enable", "false"),
                Map.entry("reserved.broker.max.id", "2000"),
                Map.entry("broker.rack", "east"),
                Map.entry("log.dirs", "/a, /b"),
                Map.entry("zookeeper.connect", "zk:2181/kafka"),
                Map.entry("zookeeper.session.timeout.ms", "6001"),
                Map.entry("zookeeper.connection.timeout.ms", "6002"),
                Map.entry("num.network.threads", "4"),
                Map.entry("num.io.threads", "5"),
                Map.entry("num.replica.fetchers", "6"),
                Map.entry("num.recovery.threads.per.data.dir", "8"),
                Map.entry("num.partitions", "9"),
                Map.entry("default.replication.factor", "3"),
                Map.entry("min.insync.replicas", "2"),
                Map.entry("unclean.leader.election.enable", "true"),
                Map.entry("auto.create.topics.enable", "false"),
                Map.entry("delete.topic.enable", "false"),
                Map.entry("auto.leader.rebalance.enable", "false"),
                Map.entry("leader.imbalance.check.interval.seconds", "10"),
                Map.entry("leader.imbalance.per.broker.percentage", "11"),
                Map.entry("controlled.shutdown.enable", "false"),
                Map.entry("controlled.shutdown.max.retries", "12"),
                Map.entry("controlled.shutdown.retry.backoff.ms", "13"),
                Map.entry("replica.lag.time.max.ms", "30001"),
                Map.entry("replica.fetch.max.bytes", "1048577"),
                Map.entry("replica.fetch.response.max.bytes", "10485761"),
                Map.entry("replica.fetch.min.bytes", "14"),
                Map.entry("replica.fetch.wait.max.ms", "501"),
                Map.entry("replica.fetch.backoff.ms", "1001"),
                Map.entry("replica.socket.timeout.ms", "30002"),
                Map.entry("fetch.max.bytes", "57671681"),
                Map.entry("request.timeout.ms", "30003"),
                Map.entry("controller.socket.timeout.ms", "30004"),
                Map.entry("inter.broker.protocol.version", "3.8"),
                Map.entry(RegentConfigs.FAILURE_DETECTION_CONFIG, RegentConfigs.FAILURE_DETECTION_CONNECTION),
                Map.entry(RegentConfigs.HEARTBEAT_TIMEOUT_MS_CONFIG, "2000"),
                Map.entry(RegentConfigs.CONTROLLER_PREFERRED_CONFIG, "true"),
                Map.entry(
                        RegentConfigs.NODE_ROLES_CONFIG,
                        RegentConfigs.ROLE_BROKER + "," + RegentConfigs.ROLE_CONTROLLER)));

        assertThat(config.brokerId()).isEqualTo(7);
        assertThat(config.brokerIdGenerationEnable()).isFalse();
        assertThat(config.reservedBrokerMaxId()).isEqualTo(2000);
        assertThat(config.rack()).isEqualTo(Optional.of("east"));
        assertThat(config.logDirs()).containsExactly(Path.of("/a"), Path.of("/b"));
        assertThat(config.zookeeperConnect()).isEqualTo("zk:2181/kafka");
        assertThat(config.zookeeperSessionTimeoutMs()).isEqualTo(6001);
        assertThat(config.zookeeperConnectionTimeoutMs()).isEqualTo(6002);
        assertThat(config.numNetworkThreads()).isEqualTo(4);
        assertThat(config.numIoThreads()).isEqualTo(5);
        assertThat(config.numReplicaFetchers()).isEqualTo(6);
        assertThat(config.numRecoveryThreadsPerDataDir()).isEqualTo(8);
        assertThat(config.numPartitions()).isEqualTo(9);
        assertThat(config.defaultReplicationFactor()).isEqualTo(3);
        assertThat(config.minInsyncReplicas()).isEqualTo(2);
        assertThat(config.uncleanLeaderElectionEnable()).isTrue();
        assertThat(config.autoCreateTopicsEnable()).isFalse();
        assertThat(config.deleteTopicEnable()).isFalse();
        assertThat(config.autoLeaderRebalanceEnable()).isFalse();
        assertThat(config.leaderImbalanceCheckIntervalSeconds()).isEqualTo(10L);
        assertThat(config.leaderImbalancePerBrokerPercentage()).isEqualTo(11);
        assertThat(config.controlledShutdownEnable()).isFalse();
        assertThat(config.controlledShutdownMaxRetries()).isEqualTo(12);
        assertThat(config.controlledShutdownRetryBackoffMs()).isEqualTo(13L);
        assertThat(config.replicaLagTimeMaxMs()).isEqualTo(30001L);
        assertThat(config.replicaFetchMaxBytes()).isEqualTo(1_048_577);
        assertThat(config.replicaFetchResponseMaxBytes()).isEqualTo(10_485_761);
        assertThat(config.replicaFetchMinBytes()).isEqualTo(14);
        assertThat(config.replicaFetchWaitMaxMs()).isEqualTo(501);
        assertThat(config.replicaFetchBackoffMs()).isEqualTo(1001);
        assertThat(config.replicaSocketTimeoutMs()).isEqualTo(30002);
        assertThat(config.fetchMaxBytes()).isEqualTo(57_671_681);
        assertThat(config.requestTimeoutMs()).isEqualTo(30003);
        assertThat(config.controllerSocketTimeoutMs()).isEqualTo(30004);
        assertThat(config.interBrokerProtocolVersion()).isEqualTo("3.8");
        assertThat(config.failureDetectionByConnection()).isTrue();
        assertThat(config.heartbeatTimeoutMs()).isEqualTo(2000L);
        assertThat(config.controllerPreferred()).isTrue();
        assertThat(config.hasBrokerRole()).isTrue();
        assertThat(config.hasControllerRole()).isTrue();
    }

    @Test
    void readsAnyKeyByNameAndAltersACopy() {
        BrokerConfig config = BrokerConfig.fromMap(Map.of("zookeeper.connect", "zk:2181", "num.io.threads", "5"));

        BrokerConfig altered = config.with(Map.of("num.io.threads", "6"));

        assertThat(config.get("num.io.threads")).isEqualTo(5);
        assertThat(altered.getInt("num.io.threads")).isEqualTo(6);
        assertThat(altered.given()).isEqualTo(Map.of("zookeeper.connect", "zk:2181", "num.io.threads", "6"));
        assertThat(config.with(Map.of(RegentConfigs.FAILURE_DETECTION_CONFIG, RegentConfigs.FAILURE_DETECTION_SESSION))
                        .failureDetectionByConnection())
                .isFalse();
        Map<String, ConfigDef.ConfigKey> definitions = BrokerConfig.definitions();
        assertThat(definitions.get("num.io.threads").defaultValue).isEqualTo(8);
    }

    private Path write(String properties) throws IOException {
        return Files.writeString(dir.resolve("server.properties"), properties);
    }
}
