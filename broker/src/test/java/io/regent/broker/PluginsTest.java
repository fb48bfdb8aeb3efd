package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.regent.broker.config.DynamicConfig;
import io.regent.broker.config.DynamicKeys;
import io.regent.broker.plugin.MetricReporters;
import io.regent.broker.plugin.Policies;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.security.Provider;
import java.security.Security;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.ClusterResourceListener;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.MetricsContext;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.common.security.auth.SecurityProviderCreator;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The plug-ins that server.properties names, on a running broker. */
@Tag("thorough")
class PluginsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final ConfigResource BROKER = new ConfigResource(ConfigResource.Type.BROKER, "1001");
    private static final List<String> SEEN = new CopyOnWriteArrayList<>();

    private static TestCluster cluster;
    private static BrokerServer broker;
    private static Admin admin;

    public static class Reporter implements MetricsReporter, ClusterResourceListener {
        private void saw(String what) {
            SEEN.add(getClass().getSimpleName() + " " + what);
        }

        @Override
        public void configure(Map<String, ?> values) {
            saw("of " + values.get("broker.id") + " to " + values.get("report.to"));
        }

        @Override
        public void contextChange(MetricsContext context) {
            context.contextLabels().forEach((key, value) -> saw(key + "=" + value));
        }

        @Override
        public void onUpdate(ClusterResource resource) {
            saw("in " + resource.clusterId());
        }

        @Override
        public void init(List<KafkaMetric> metrics) {
            metrics.stream()
                    .filter(each -> each.metricName().group().equals("kafka-metrics-count"))
                    .map(KafkaMetric::config)
                    .forEach(each -> saw(each.samples() + " x " + each.timeWindowMs() + " " + each.recordLevel()));
        }

        @Override
        public Set<String> reconfigurableConfigs() {
            return Set.of("report.to");
        }

        @Override
        public void validateReconfiguration(Map<String, ?> values) {
            if ("nowhere".equals(values.get("report.to"))) {
                throw new ConfigException("report.to is no place");
            }
        }

        @Override
        public void reconfigure(Map<String, ?> values) {
            saw("now to " + values.get("report.to"));
        }

        @Override
        public void metricChange(KafkaMetric metric) {}

        @Override
        public void metricRemoval(KafkaMetric metric) {}

        @Override
        public void close() {
            saw("closed");
        }
    }

    public static final class Later extends Reporter {}

    public static final class Broken extends Reporter {
        @Override
        public void init(List<KafkaMetric> metrics) {
            throw new IllegalStateException("broken");
        }
    }

    public static final class Rules implements CreateTopicPolicy, AlterConfigPolicy {
        @Override
        public void validate(CreateTopicPolicy.RequestMetadata topic) {
            SEEN.add(topic.topic() + " " + topic.numPartitions() + " " + topic.replicationFactor() + " "
                    + topic.replicasAssignments());
            if (topic.topic().startsWith("bad")) {
                throw new PolicyViolationException("no bad names");
            }
        }

        @Override
        public void validate(AlterConfigPolicy.RequestMetadata change) {
            // Policies do ask their own cluster.
            try (Admin own = TestCluster.admin(broker)) {
                own.describeConfigs(List.of(change.resource()))
                        .all()
                        .toCompletionStage()
                        .toCompletableFuture()
                        .join();
            }
            SEEN.add(change.configs().toString());
            if (change.configs().containsKey("min.insync.replicas")) {
                throw new PolicyViolationException("that stays");
            }
        }

        @Override
        public void configure(Map<String, ?> values) {}

        @Override
        public void close() {
            SEEN.add("rules closed");
        }
    }

    public static final class Creator implements SecurityProviderCreator {
        @Override
        public Provider getProvider() {
            return new Provider("of-the-test", "1", "has no services") {};
        }
    }

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        cluster = new TestCluster(dir);
        Map<String, String> keys = new HashMap<>(Map.of(
                "metric.reporters",
                "not.There," + Broken.class.getName() + "," + Reporter.class.getName(),
                "report.to",
                "here",
                "metrics.context.site",
                "north",
                "metrics.num.samples",
                "5",
                "metrics.sample.window.ms",
                "7000",
                "metrics.recording.level",
                "debug"));
        keys.putAll(Map.of(
                "create.topic.policy.class.name",
                Rules.class.getName(),
                "alter.config.policy.class.name",
                Rules.class.getName(),
                "security.providers",
                "not.There, " + Creator.class.getName(),
                "kafka.metrics.reporters",
                "not.There",
                "num.partitions",
                "2",
                "client.quota.callback.class",
                "java.lang.String",
                "principal.builder.class",
                "java.lang.String"));
        broker = cluster.start(-1, keys);
        admin = TestCluster.admin(broker);
    }

    @AfterAll
    static void stop() {
        Security.removeProvider("of-the-test");
        admin.close();
        cluster.close();
        assertThat(SEEN).contains("rules closed", "Reporter closed");
    }

    @Test
    void aReporterLearnsOfItsBrokerAndItsClusterAlthoughOthersFail() throws Exception {
        String id = admin.describeCluster().clusterId().get();
        assertThat(SEEN)
                .contains(
                        "Reporter of 1001 to here",
                        "Reporter in " + id,
                        "Reporter kafka.cluster.id=" + id,
                        "Reporter kafka.broker.id=1001",
                        "Reporter _namespace=kafka.server",
                        "Reporter site=north",
                        "Reporter 5 x 7000 DEBUG",
                        "Broken closed");
    }

    @Test
    void reportersComeChangeAndGoWhileTheBrokerRuns() throws Exception {
        assertThatThrownBy(() -> alter(BROKER, OpType.SET, "metric.reporters", "a.B"))
                .hasCauseInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("metric.reporters=a.B");
        assertThatThrownBy(() -> alter(BROKER, OpType.SET, "report.to", "nowhere"))
                .hasMessageContaining("is no place");
        alter(BROKER, OpType.SET, "report.to", "there");
        awaitSeen("Reporter now to there");
        alter(BROKER, OpType.SET, "metric.reporters", Reporter.class.getName() + "," + Later.class.getName());
        awaitSeen("Later of 1001 to there");
        alter(BROKER, OpType.SUBTRACT, "metric.reporters", Later.class.getName());
        awaitSeen("Later closed");
        assertThat(SEEN).doesNotContain("Reporter closed");
    }

    @Test
    void beansOfBothRegistriesCanBeHidden() throws Exception {
        List<ObjectName> beans = List.of(
                new ObjectName("kafka.server:type=kafka-metrics-count"),
                new ObjectName("kafka.server:type=KafkaServer,name=yammer-metrics-count"));
        MBeanServer server = ManagementFactory.getPlatformMBeanServer();
        alter(BROKER, OpType.SET, "metrics.jmx.exclude", ".*-metrics-count");
        await().atMost(PATIENCE).until(() -> beans.stream().noneMatch(server::isRegistered));
        alter(BROKER, OpType.DELETE, "metrics.jmx.exclude", null);
        await().atMost(PATIENCE).until(() -> beans.stream().allMatch(server::isRegistered));
    }

    @Test
    void thePolicyDecidesOnEachTopicThatCouldBeCreated() throws Exception {
        var results = admin.createTopics(List.of(
                        new NewTopic("good", Optional.empty(), Optional.empty()),
                        new NewTopic("bad", Map.of(0, List.of(1001))),
                        new NewTopic("impossible", 1, (short) 9)))
                .values();
        results.get("good").get();
        assertThatThrownBy(results.get("bad")::get)
                .hasCauseInstanceOf(PolicyViolationException.class)
                .hasMessageContaining("no bad names");
        assertThatThrownBy(results.get("impossible")::get).hasMessageContaining("InvalidReplicationFactor");
        assertThat(SEEN)
                .contains("good 2 1 null", "bad null null {0=[1001]}")
                .noneMatch(each -> each.startsWith("impossible"));
        assertThat(admin.listTopics().names().get()).contains("good").doesNotContain("bad");
    }

    @Test
    void thePolicyAlsoDecidesOnTopicsThatAreCreatedOnFirstUse() {
        try (var consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", TestCluster.address(broker)),
                new StringDeserializer(),
                new StringDeserializer())) {
            assertThatThrownBy(() -> consumer.partitionsFor("bad-by-use"))
                    .hasRootCauseInstanceOf(PolicyViolationException.class);
        }
    }

    @Test
    void thePolicyDecidesOnChangesOfTopicsAndBrokers() throws Exception {
        admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1))).all().get();
        ConfigResource orders = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
        for (ConfigResource resource : List.of(orders, BROKER)) {
            assertThatThrownBy(() -> alter(resource, OpType.SET, "min.insync.replicas", "2"))
                    .hasCauseInstanceOf(PolicyViolationException.class);
        }
        alter(orders, OpType.APPEND, "cleanup.policy", "compact");
        assertThat(SEEN).containsOnlyOnce("{cleanup.policy=compact}");
        var described = admin.describeConfigs(List.of(orders)).all().get().get(orders);
        assertThat(described.get("min.insync.replicas").value()).isEqualTo("1");
        assertThat(described.get("cleanup.policy").value()).isEqualTo("delete,compact");
    }

    @Test
    void aPolicyWrittenForKRaftSeesTheResultOfAChange() {
        try (Policies policies = new Policies(BrokerConfig.fromMap(Map.of(
                "zookeeper.connect",
                cluster.zooKeeperConnect(),
                "alter.config.policy.class.name",
                Rules.class.getName(),
                "alter.config.policy.kraft.compatibility.enable",
                "true")))) {
            policies.check(BROKER, Map.of("list", "b"), Map.of("list", "a,b", "other", "1"));
        }
        SEEN.remove("rules closed");
        assertThat(SEEN).contains("{list=a,b}");
    }

    @Test
    void aSecurityProviderComesBeforeThoseOfTheJvm() {
        assertThat(Security.getProviders()[0].getName()).isEqualTo("of-the-test");
    }

    private static void alter(ConfigResource resource, OpType type, String key, String value) throws Exception {
        admin.incrementalAlterConfigs(Map.of(resource, List.of(new AlterConfigOp(new ConfigEntry(key, value), type))))
                .all()
                .get();
    }

    private static void awaitSeen(String what) {
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(SEEN).contains(what));
    }

    @Test
    void theReporterForJmxCanBeLeftOut() {
        BrokerConfig config = BrokerConfig.fromMap(
                Map.of("zookeeper.connect", cluster.zooKeeperConnect(), "auto.include.jmx.reporter", "false"));
        try (Metrics sensors = MetricReporters.newSensors(config, Time.SYSTEM)) {
            MetricReporters.start(
                    new DynamicConfig(config, new DynamicKeys(BrokerConfig.definitions()), config::with),
                    sensors,
                    1,
                    "cluster");
            assertThat(sensors.reporters()).isEmpty();
        }
    }
}
