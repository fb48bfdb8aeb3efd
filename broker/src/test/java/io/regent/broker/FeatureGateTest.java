package io.regent.broker;

import static io.regent.common.HealthFinding.sentences;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import com.google.common.collect.Iterables;
import com.google.common.net.HostAndPort;
import com.yammer.metrics.core.Gauge;
import io.regent.broker.api.report.HealthReport;
import io.regent.broker.client.BlockingSender;
import io.regent.broker.client.OutgoingSecurity;
import io.regent.broker.cluster.feature.ClusterFeatureGate;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import io.regent.metadata.Feature;
import io.regent.metadata.FinalizedFeatures;
import io.regent.metadata.ProtocolLevel;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.FeatureZnode;
import io.regent.metadata.znode.RetirementZnode;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Features in a running cluster. */
@Tag("thorough")
class FeatureGateTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final FinalizedFeatures ENABLED =
            ProtocolLevel.V2_8.features().with(Feature.GROUP);

    @TempDir
    private Path dir;

    @AutoClose
    private TestCluster cluster;

    @AutoClose
    private ZooKeeper zooKeeper;

    @AutoClose
    private Admin admin;

    private BrokerServer broker;

    @BeforeEach
    void start() throws Exception {
        cluster = new TestCluster(dir);
        broker = cluster.start(1, Map.of("regent.failure.detection", "session"));
        zooKeeper = new ZooKeeper(cluster.zooKeeperConnect(), 30_000, event -> {});
        admin = TestCluster.admin(broker);
        admin.createTopics(List.of(new NewTopic("events", 1, (short) 1))).all().get();
    }

    @Test
    void aClientIsRefusedAndLoggedOnceUntilTheOperatorEnablesItsFeature() throws Exception {
        try (CapturedLog log = new CapturedLog(ClusterFeatureGate.class.getName(), Level.WARN)) {
            assertThat(heartbeat("billing", 0)).isEqualTo(Errors.UNSUPPORTED_VERSION);
            assertThat(heartbeat("billing", 0)).isEqualTo(Errors.UNSUPPORTED_VERSION);
            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .contains("invoices", "billing", "regent feature enable group.version");
        }
        assertThat(admin.describeFeatures().featureMetadata().get().finalizedFeaturesEpoch())
                .as("by which older controllers recognize Apache Kafka")
                .isEmpty();

        setLevel(1);
        awaitJoined("billing");
        assertThat(admin.describeFeatures().featureMetadata().get().finalizedFeatures())
                .containsOnlyKeys("group.version");
    }

    @Test
    void aClientThatMayEnableItsFeatureWaitsForAnOfflineBroker() throws Exception {
        BrokerServer other = cluster.start(3);
        broker = cluster.start(2, Map.of(RegentConfigs.FEATURES_AUTO_ENABLE_CONFIG, "true"));
        List<Integer> replicas = List.of(2, 3);
        await().atMost(TIMEOUT).until(() -> broker.liveBrokerIds().containsAll(replicas));
        admin.createTopics(List.of(new NewTopic("__consumer_offsets", Map.of(0, replicas, 1, replicas, 2, replicas))))
                .all()
                .get();
        other.shutdown();
        await().atMost(TIMEOUT).until(() -> !broker.liveBrokerIds().contains(3));

        assertThat(heartbeat("billing", 0)).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
        assertThat(features().active()).isEmpty();

        cluster.start(3);
        awaitJoined("billing");
        assertThat(features().active()).containsExactly(Feature.GROUP);
    }

    @Test
    void aMemberThatJoinedJustBeforeTheDisablingCancelsIt() throws Exception {
        setLevel(1);
        awaitJoined("billing");
        zooKeeper.setData(FeatureZnode.PATH, FeatureZnode.encode(ENABLED.withDisabling(Feature.GROUP)), -1);

        await().atMost(TIMEOUT).until(this::features, ENABLED::equals);
        await().atMost(TIMEOUT).until(() -> zooKeeper.getChildren(RetirementZnode.PARENT, false), List::isEmpty);
    }

    @Test
    void nobodyJoinsWhileTheDisablingWaitsForABroker() throws Exception {
        setLevel(1);
        awaitJoined("billing");
        assertThat(heartbeat("billing", -1)).isEqualTo(Errors.NONE);
        register(2, Feature.supported());
        await().atMost(TIMEOUT).until(() -> broker.liveBrokerIds().contains(2));
        zooKeeper.setData(FeatureZnode.PATH, FeatureZnode.encode(ENABLED.withDisabling(Feature.GROUP)), -1);
        await().atMost(TIMEOUT).until(() -> zooKeeper.exists(RetirementZnode.path(1), false) != null);

        assertThat(heartbeat("late", 0)).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);

        zooKeeper.delete(BrokerZnode.path(2), -1);
        await().atMost(TIMEOUT).until(() -> heartbeat("late", 0), Errors.UNSUPPORTED_VERSION::equals);
    }

    @Test
    void aBrokerWithoutTheFeatureIsOfflineUntilItIsDisabled() throws Exception {
        setLevel(1);
        try (CapturedLog log = new CapturedLog("io.regent.controller.zk.store.IncompatibleBrokers", Level.ERROR)) {
            register(2, Map.of());
            await().atMost(TIMEOUT).until(() -> log.lines().toString().contains("Broker 2 does not support"));
        }
        assertThatThrownBy(admin.createTopics(List.of(new NewTopic("two", 1, (short) 2)))
                        .all()::get)
                .hasCauseInstanceOf(InvalidReplicationFactorException.class);
        await().atMost(TIMEOUT).until(() -> problems().toString().contains("node 2 does not support"));

        setLevel(0);
        await().atMost(TIMEOUT).until(() -> broker.liveBrokerIds().contains(2));
        await().atMost(TIMEOUT).until(this::problems, List::isEmpty);
    }

    @Test
    void aStandbyControllerWithoutTopicIdsAndAFeatureExcludeEachOther() throws Exception {
        var old = Map.of("regent.node.roles", "controller", "inter.broker.protocol.version", "2.7");
        BrokerServer standby = cluster.start(9, old);
        assertThatThrownBy(() -> setLevel(1)).hasMessageContainingAll("controller 9", "inter.broker.protocol.version");

        standby.shutdown();
        setLevel(1);
        assertThatThrownBy(() -> cluster.start(8, old))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining("need topic ids");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aGroupIsConvertedWhenAnOlderControllerHasRemovedItsFeature(boolean whileStopped) throws Exception {
        setLevel(1);
        awaitJoined("billing");
        if (whileStopped) {
            broker.shutdown();
        }
        zooKeeper.setData(FeatureZnode.PATH, FeatureZnode.encode(ProtocolLevel.V2_4.features()), -1);
        if (whileStopped) {
            broker = cluster.start(1);
        }

        var list = new ListGroupsRequest.Builder(new ListGroupsRequestData());
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(
                                ((ListGroupsResponse) send(list)).data().groups())
                        .extracting(group -> group.groupType() + " " + group.groupState())
                        .containsExactly("classic Empty"));
    }

    @Test
    void theBudgetOfGroupsHasAKeyAndMetrics() throws Exception {
        setLevel(1);
        awaitJoined("billing");
        broker.shutdown();
        broker = cluster.start(1, Map.of(RegentConfigs.GROUPS_MAX_BYTES_CONFIG, "1000"));
        await().atMost(TIMEOUT).until(() -> heartbeat("new", 0), Errors.GROUP_MAX_SIZE_REACHED::equals);

        await().atMost(TIMEOUT).until(() -> memoryGauge("UsedBytes") > 1_000);
        assertThat(memoryGauge("MaxBytes")).isEqualTo(1_000);
        assertThat(memoryGauge("Refusals")).isOne();
    }

    private static long memoryGauge(String name) {
        var full = KafkaYammerMetrics.getMetricName("kafka.server", "GroupMemory", name);
        return (Long)
                ((Gauge<?>) KafkaYammerMetrics.defaultRegistry().allMetrics().get(full)).value();
    }

    private List<String> problems() throws IOException {
        ApiVersionsRequest request = HealthReport.request();
        var builder = new ApiVersionsRequest.Builder(request.data(), request.version(), request.version());
        return sentences(
                HealthReport.in(((ApiVersionsResponse) send(builder)).data()).problems());
    }

    @ParameterizedTest
    @CsvSource({"share.version, 1", "group.version, 2"})
    void noNodeRunsWithAFeatureThatItDoesNotKnow(String name, int level) throws Exception {
        var unknown =
                new FinalizedFeatures(1, true, new TreeMap<>(Map.of(name, new FinalizedFeatures.Levels(level, level))));
        zooKeeper.setData(FeatureZnode.PATH, FeatureZnode.encode(unknown), -1);

        assertThat(await().atMost(TIMEOUT).until(broker::failure, Optional::isPresent))
                .get()
                .asString()
                .contains(name + "=" + level);
        for (String roles : List.of("broker", "controller")) {
            assertThatThrownBy(() -> cluster.start(2, Map.of("regent.node.roles", roles)))
                    .isInstanceOf(StartupException.class)
                    .hasMessageContaining(name + "=" + level);
        }
    }

    private void setLevel(int level) throws Exception {
        var update = new FeatureUpdate(
                (short) level,
                level == 0 ? FeatureUpdate.UpgradeType.SAFE_DOWNGRADE : FeatureUpdate.UpgradeType.UPGRADE);
        admin.updateFeatures(Map.of("group.version", update), new UpdateFeaturesOptions())
                .all()
                .get();
    }

    private FinalizedFeatures features() throws Exception {
        return FeatureZnode.decode(zooKeeper.getData(FeatureZnode.PATH, false, null));
    }

    /** Registers a broker that does not run. */
    private void register(int id, Map<String, BrokerRegistration.FeatureRange> features) throws Exception {
        var node = new BrokerRegistration(
                id,
                -1,
                List.of(new Endpoint("PLAINTEXT", "PLAINTEXT", "127.0.0.1", TestPorts.next())),
                Optional.empty(),
                -1,
                features,
                0,
                BrokerZnode.CURRENT_VERSION);
        zooKeeper.create(BrokerZnode.path(id), BrokerZnode.encode(node), Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
    }

    private void awaitJoined(String group) throws Exception {
        // Looking for the coordinator creates __consumer_offsets.
        admin.listConsumerGroupOffsets(group).all().get();
        await().atMost(TIMEOUT).until(() -> heartbeat(group, 0), Errors.NONE::equals);
    }

    private Errors heartbeat(String group, int epoch) throws IOException {
        var data = new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId("a")
                .setMemberEpoch(epoch)
                .setRebalanceTimeoutMs(60_000)
                .setSubscribedTopicNames(List.of("events"))
                .setTopicPartitions(List.of());
        return Iterables.getOnlyElement(send(new ConsumerGroupHeartbeatRequest.Builder(data))
                .errorCounts()
                .keySet());
    }

    private AbstractResponse send(AbstractRequest.Builder<?> request) throws IOException {
        HostAndPort address = HostAndPort.fromString(TestCluster.address(broker));
        try (OutgoingSecurity security = OutgoingSecurity.of(
                        BrokerConfig.fromMap(Map.of("zookeeper.connect", cluster.zooKeeperConnect())));
                BlockingSender sender =
                        new BlockingSender("invoices", security, (int) TIMEOUT.toMillis(), Time.SYSTEM)) {
            return sender.send(
                            new Node(broker.brokerId(), address.getHost(), address.getPort()),
                            request,
                            BlockingSender.Interruption.NONE)
                    .responseBody();
        }
    }
}
