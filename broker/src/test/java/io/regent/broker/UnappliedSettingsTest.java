package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.common.HealthFinding;
import io.regent.metadata.znode.ConfigChangeZnode;
import io.regent.metadata.znode.ConfigZnode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.zookeeper.CreateMode;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The test writes znodes and their notifications as a broker of Kafka does. */
@Tag("thorough")
class UnappliedSettingsTest {
    private static final String VARIABLE = "${file:keep.properties:keep}";
    private static final String KEPT = "kept";

    /** This topic has valid settings of its own, so its old records expire by the time of day throughout. */
    private static final String EXPIRING = "expiring";

    private TestCluster cluster;
    private CuratorFramework zooKeeper;
    private BrokerServer broker;
    private Admin admin;

    @BeforeEach
    void create(@TempDir Path dir) throws Exception {
        cluster = new TestCluster(dir);
        start();
        zooKeeper = CuratorFrameworkFactory.builder()
                .connectString(cluster.zooKeeperConnect())
                .ensembleTracker(false)
                .retryPolicy(new RetryOneTime(100))
                .build();
        zooKeeper.start();
        admin.createTopics(List.of(
                        new NewTopic(KEPT, 1, (short) 1),
                        new NewTopic(EXPIRING, 1, (short) 1)
                                .configs(Map.of("retention.ms", "86400000", "cleanup.policy", "delete"))))
                .all()
                .get();
    }

    @AfterEach
    void stop() {
        admin.close();
        cluster.close();
        zooKeeper.close();
    }

    @ParameterizedTest
    @CsvSource({
        "brokers/1, log.retention.ms, true",
        "brokers/<default>, log.retention.ms, true",
        "topics/kept, retention.ms, true",
        "brokers/<default>, log.retention.ms, false",
        "topics/kept, retention.ms, false"
    })
    void anUnknownRetentionDeletesNothingUntilItIsCorrected(String entity, String key, boolean parses)
            throws Exception {
        store(entity, ConfigZnode.encode(Map.of(key, "7776000000")));
        restart();
        writeOldRecord(KEPT);

        store(
                entity,
                parses ? ConfigZnode.encode(Map.of("config.providers", "file", key, VARIABLE)) : new byte[] {'{'});
        assertHeld(parses ? key : "cannot be parsed");
        restart();
        assertHeld(parses ? key : "cannot be parsed");

        store(entity, ConfigZnode.encode(Map.of(key, "1", "compression.type", VARIABLE)));
        await().until(() -> logStart(KEPT) == 1 && warnings().isEmpty());
    }

    @Test
    void anUnappliedKeyIsDescribedAsStoredAndSurvivesOtherChanges() throws Exception {
        for (String name : List.of("", "1")) {
            String entity = "brokers/" + (name.isEmpty() ? ConfigZnode.DEFAULT_ENTITY : name);
            ConfigResource resource = new ConfigResource(ConfigResource.Type.BROKER, name);
            store(entity, ConfigZnode.encode(Map.of("config.providers", "file", "log.retention.ms", VARIABLE)));
            await().untilAsserted(() -> assertThat(admin.describeConfigs(List.of(resource))
                            .all()
                            .get()
                            .get(resource)
                            .entries())
                    .extracting(entry -> entry.name() + "=" + entry.value())
                    .contains("log.retention.ms=" + VARIABLE, "config.providers=null"));

            var change = new AlterConfigOp(new ConfigEntry("num.io.threads", "9"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(resource, List.of(change)))
                    .all()
                    .get();

            assertThat(ConfigZnode.decode(entity, zooKeeper.getData().forPath("/config/" + entity)))
                    .isEqualTo(Map.of("config.providers", "file", "log.retention.ms", VARIABLE, "num.io.threads", "9"));
        }
    }

    @Test
    void aVariableThatDecidesWhoMayConnectPreventsAStart() throws Exception {
        store("brokers/1", ConfigZnode.encode(Map.of("ssl.client.auth", VARIABLE)));

        assertThatThrownBy(this::restart).hasMessageContaining("regent config delete --broker 1 ssl.client.auth");
    }

    private void assertHeld(String named) throws Exception {
        // Three expiries in a row enclose a whole retention check.
        for (int i = 0; i < 3; i++) {
            long offset = writeOldRecord(EXPIRING);
            await().until(() -> logStart(EXPIRING) > offset);
        }
        assertThat(logStart(KEPT)).as("deleted records").isZero();
        await().untilAsserted(
                        () -> assertThat(warnings()).singleElement().asString().contains(named));
    }

    private void start() {
        broker = cluster.start(1, Map.of("log.retention.check.interval.ms", "50", "log.initial.task.delay.ms", "0"));
        admin = TestCluster.admin(broker);
    }

    private void restart() {
        admin.close();
        broker.shutdown();
        start();
    }

    private void store(String entity, byte[] data) throws Exception {
        zooKeeper.create().orSetData().forPath("/config/" + entity, data);
        zooKeeper
                .create()
                .withMode(CreateMode.PERSISTENT_SEQUENTIAL)
                .forPath(ConfigChangeZnode.SEQUENCE_PATH, ConfigChangeZnode.encode(entity));
    }

    private long writeOldRecord(String topic) throws Exception {
        long timestamp = System.currentTimeMillis() - Duration.ofDays(20).toMillis();
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", TestCluster.address(broker), "enable.idempotence", "false"),
                new StringSerializer(),
                new StringSerializer())) {
            return producer.send(new ProducerRecord<>(topic, 0, timestamp, "key", "value"))
                    .get()
                    .offset();
        }
    }

    private long logStart(String topic) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        return admin.listOffsets(Map.of(partition, OffsetSpec.earliest()))
                .partitionResult(partition)
                .get()
                .offset();
    }

    private List<String> warnings() throws Exception {
        return cluster.health(broker).warnings().stream()
                .filter(finding -> finding.code().equals("setting-unapplied"))
                .map(HealthFinding::sentence)
                .toList();
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofMinutes(1));
    }
}
