package io.regent.it.mixed;

import static io.regent.metadata.TieredTopics.BROKER_KEY;
import static io.regent.metadata.TieredTopics.KEY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.admin.connect.BrokerProbe;
import io.regent.admin.connect.ClientSettings;
import io.regent.broker.BrokerConfig;
import io.regent.broker.BrokerServer;
import io.regent.it.fixtures.ControllerNode;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.it.fixtures.NumberedTopic;
import io.regent.it.fixtures.PeerProcess;
import io.regent.it.fixtures.Settings;
import io.regent.local.cluster.NodeName;
import io.regent.metadata.TieredTopics;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.provider.FileConfigProvider;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.AlterConfigsRequest;
import org.apache.kafka.common.requests.AlterConfigsResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsResponse;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two brokers of Apache Kafka with tiered storage run beside a broker and a controller-only node of Regent, neither of
 * which has the brokers' keys. After each test, all records of a mostly offloaded topic are read.
 */
@Tag("thorough")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class TieredStorageIT {
    private static final String PEER = "kafka-3.9";
    private static final int KAFKA = 1;
    private static final int OTHER_KAFKA = 2;
    private static final int REGENT = 3;
    private static final int RECORDS = 1_000;
    private static final int CONTROLLER_PORT = TestPorts.next();
    private static final ConfigResource ALL_BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");
    private static final Map<String, String> TIERED =
            Map.of(KEY, "true", "segment.bytes", "2048", "local.retention.bytes", "1");

    @TempDir
    static Path directory;

    private static ItCluster cluster;
    private static ControllerNode controller;
    private static Admin admin;
    private static TypedCommands commands;
    private static NumberedTopic archive;

    @BeforeAll
    static void start() throws Exception {
        Map<String, String> settings = Map.of(
                "log.initial.task.delay.ms", "100",
                "log.retention.check.interval.ms", "300",
                "min.insync.replicas", "1");
        cluster = MixedCluster.startWithController(
                        KAFKA, 3, new MixedLauncher().kafka(PEER, KAFKA, OTHER_KAFKA), settings, nodes -> {
                            configureTiering(nodes, KAFKA);
                            configureTiering(nodes, OTHER_KAFKA);
                            nodes.startZooKeeper();
                        })
                .nodes();
        controller = new ControllerNode(cluster, directory, "listeners=PLAINTEXT://127.0.0.1:" + CONTROLLER_PORT);
        admin = cluster.admin();
        commands = new TypedCommands("-b 127.0.0.1:" + cluster.portOf(KAFKA));
        archive = new NumberedTopic(cluster, List.of(KAFKA), TIERED);
        archive.write(RECORDS);
        awaitOffloaded(archive);
    }

    private static void configureTiering(ItCluster nodes, int broker) throws IOException {
        nodes.configure(
                broker,
                BROKER_KEY + "=true",
                "log.retention.hours=2160",
                "remote.log.manager.task.interval.ms=300",
                "remote.fetch.max.wait.ms=10000",
                "remote.log.storage.manager.class.name=org.apache.kafka.server.log.remote.storage.LocalTieredStorage",
                "remote.log.storage.manager.class.path="
                        + PeerProcess.libraries(PEER).resolveSibling("tiered") + "/*",
                "rsm.config.dir=" + directory.resolve("remote"),
                "remote.log.metadata.manager.listener.name=PLAINTEXT",
                "rlmm.config.remote.log.metadata.topic.num.partitions=1",
                "rlmm.config.remote.log.metadata.topic.replication.factor=1");
    }

    @AfterAll
    static void stop() {
        Utils.closeQuietly(admin, "the client");
        Utils.closeQuietly(controller, "the controller");
        if (cluster != null) {
            cluster.close();
        }
    }

    @AfterEach
    void everyRecordCanBeRead() {
        assertThat(archive.read()).isEqualTo(numbersFrom(0));
    }

    @Test
    @Order(1)
    void aReplicaThatKafkasControllerPutsOnRegentGetsNoLogAndIsReportedUntilItsDeletion() throws Exception {
        admin.createTopics(List.of(ItCluster.placed("stray", List.of(List.of(KAFKA, REGENT)))
                        .configs(TIERED)))
                .all()
                .get();

        await().untilAsserted(() -> assertThat(commands.fail("health --json")).contains("replica-tiered", "stray"));
        cluster.awaitIsr("stray", 1);
        assertThat(cluster.local().files().logDir(NodeName.broker(REGENT), 1).resolve("stray-0"))
                .doesNotExist();

        admin.deleteTopics(List.of("stray")).all().get();
        cluster.awaitDeleted("stray");
        await().untilAsserted(() -> commands.succeed("health"));
    }

    @Test
    @Order(2)
    void theCheckLetsAControllerOnlyNodeJoinWithAndWithoutTheKey() {
        assertThat(controller.check().succeeded()).containsIgnoringCase("tiered storage");
        controller
                .check(BROKER_KEY + "=true", "remote.log.storage.manager.class.name=com.example.Absent")
                .succeeded();
    }

    @Test
    void eachNodeChangesATieredTopicWithKafkasChecksAndKeepsItTiered() throws Exception {
        controller.start();
        ConfigResource topic = resource(archive);
        for (int port : List.of(CONTROLLER_PORT, cluster.portOf(REGENT))) {
            // Thirty days exceed the retention of Regent's nodes, but not that of Kafka's brokers.
            await().untilAsserted(() -> assertThat(alter(port, topic, "local.retention.ms", "2592000000"))
                    .matches(ApiError::isSuccess));
            assertRefused(alter(port, topic, "retention.ms", "3600000"), "must not be more than");
            assertRefused(alter(port, topic, "cleanup.policy", "compact"), "compacted");
            assertRefused(alter(port, topic, KEY, "false"), "would be lost");
            assertRefused(alter(port, topic, KEY, null), "would be lost");
            assertRefused(replace(port, topic, Map.of("retention.ms", "-1")), "would be lost");
            assertThat(replace(port, topic, TIERED)).matches(ApiError::isSuccess);
            assertThat(alter(port, ALL_BROKERS, "log.cleanup.policy", "compact").message())
                    .contains("tiered topic");
        }
    }

    @Test
    void tieringIsSwitchedOnOnceTheReplicasHaveLeftRegent() throws Exception {
        controller.start();
        NumberedTopic topic =
                new NumberedTopic(cluster, List.of(REGENT, KAFKA), Settings.merged(TIERED, Map.of(KEY, "false")));
        topic.write(RECORDS);
        assertRefused(alter(CONTROLLER_PORT, resource(topic), KEY, "true"), "brokers [3]");

        move(topic, KAFKA);
        assertThat(alter(cluster.portOf(REGENT), resource(topic), KEY, "true")).matches(ApiError::isSuccess);

        awaitOffloaded(topic);
        assertThat(topic.read()).isEqualTo(numbersFrom(0));
    }

    @Test
    void placementAndPlansKeepTieredReplicasOffRegent() throws Exception {
        controller.start();
        cluster.create(new NewTopic("spread", 3, (short) 2).configs(TIERED));
        admin.createPartitions(Map.of("spread", NewPartitions.increaseTo(6)))
                .all()
                .get();
        assertThatThrownBy(() -> cluster.reassign(archive.name(), List.of(List.of(REGENT))))
                .hasCauseInstanceOf(InvalidReplicaAssignmentException.class);

        TypedCommands plans = new TypedCommands("--zookeeper " + cluster.local().zooKeeperConnect());
        Path plan = directory.resolve("plan.json");
        cluster.awaitIsr("spread", 2);
        plans.succeed("replicas plan --topic spread --replication-factor 1 --output " + plan);
        plans.succeed("replicas apply " + plan + " --wait");

        cluster.awaitMetadata(
                "six replicas on Kafka",
                "spread",
                partitions -> partitions.size() == 6
                        && partitions.stream()
                                .allMatch(each -> each.replicaIds.size() == 1 && !each.replicaIds.contains(REGENT)));
    }

    @Test
    void aTieredTopicIsCreatedTrimmedAndDeletedWithItsRemoteSegments() throws Exception {
        controller.start();
        assertThatThrownBy(() ->
                        new NumberedTopic(cluster, List.of(KAFKA), Map.of(KEY, "true", "cleanup.policy", "compact")))
                .hasCauseInstanceOf(InvalidConfigurationException.class);
        NumberedTopic topic = new NumberedTopic(cluster, List.of(KAFKA, OTHER_KAFKA), TIERED);
        topic.write(RECORDS / 2);
        Instant middle = Instant.ofEpochMilli(System.currentTimeMillis() + 1);
        await().until(() -> Instant.now().isAfter(middle));
        topic.write(RECORDS / 2);
        awaitOffloaded(topic);

        assertThat(commands.succeed("topic trim " + topic.name() + " --before " + middle + " --execute"))
                .contains("offloaded");
        assertThat(topic.read()).isEqualTo(numbersFrom(RECORDS / 2));
        assertThat(remoteSegments(topic)).isPositive();

        topic.delete();
        await().ignoreExceptions().until(() -> remoteSegments(topic) == 0);
    }

    @Test
    void commandsThatReachKafkaProtectOffloadedRecords() {
        assertThat(commands.fail("topic alter " + archive.name() + " -c " + KEY + "=false --execute"))
                .contains(KEY);
        assertThat(commands.fail("topic delete " + TieredTopics.METADATA_TOPIC + " --execute"))
                .contains("internal");
        // The limit is about half of the log, and far more than its local part.
        assertThat(commands.succeed("topic alter " + archive.name() + " -c retention.bytes=7000 --json"))
                .containsPattern("\"recordsAtRisk\" ?: ?[1-9]\\d\\d");
    }

    @Test
    void regentRefusesToReplaceABrokerToWhichATieredReplicaHasMoved() throws Exception {
        controller.start();
        move(archive, OTHER_KAFKA);
        everyRecordCanBeRead();
        cluster.shutDown(OTHER_KAFKA);
        cluster.awaitUnregistered(OTHER_KAFKA);
        try {
            assertThat(check(OTHER_KAFKA).fail("check")).contains(BROKER_KEY, archive.name());
            assertThat(check(OTHER_KAFKA).fail("check --override " + BROKER_KEY + "=false"))
                    .contains(archive.name());
            Map<String, String> file = Utils.propsToStringMap(Utils.loadProps(fileOf(OTHER_KAFKA)));
            BrokerConfig withoutKey = BrokerConfig.fromMap(Settings.merged(file, Map.of(BROKER_KEY, "false")));
            assertThatThrownBy(() -> BrokerServer.start(withoutKey).shutdown())
                    .hasMessageContainingAll(archive.name(), "tiered storage");
        } finally {
            cluster.startSupervised(OTHER_KAFKA);
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aRetentionThatKafkaStoresAsAVariableCostsRegentNoRecord() throws Exception {
        Path values = Files.writeString(directory.resolve("values"), "keep=7776000000");
        Map<String, String> stored = Map.of(
                "config.providers",
                "file",
                "config.providers.file.class",
                FileConfigProvider.class.getName(),
                "log.retention.ms",
                "${file:" + values + ":keep}");
        assertThat(replace(cluster.portOf(KAFKA), ALL_BROKERS, stored)).matches(ApiError::isSuccess);
        assertThat(check(REGENT).fail("check --json")).contains("stored-setting-unapplied", "log.retention.ms");

        NumberedTopic kept = new NumberedTopic(cluster, List.of(REGENT), Map.of());
        NumberedTopic expired = new NumberedTopic(cluster, List.of(REGENT), Map.of("retention.ms", "1000"));
        long monthAgoMs = System.currentTimeMillis() - Duration.ofDays(30).toMillis();
        SimpleRecord old = new SimpleRecord(monthAgoMs, Utils.utf8("0"));
        kept.sendUntilAcknowledged(REGENT, MemoryRecords.withRecords(Compression.NONE, old));
        // Between two deletions in one topic, retention has visited the other.
        for (long end : List.of(1L, 2L)) {
            expired.sendUntilAcknowledged(REGENT, MemoryRecords.withRecords(Compression.NONE, old));
            await().until(() -> offset(expired, OffsetSpec.earliest()) >= end);
        }
        assertThat(kept.read()).containsExactly(0);
    }

    private static ConditionFactory await() {
        return Awaitility.await()
                .atMost(ItCluster.TIMEOUT.multipliedBy(2))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500));
    }

    private static List<Integer> numbersFrom(int first) {
        return IntStream.range(first, RECORDS).boxed().toList();
    }

    private static void awaitOffloaded(NumberedTopic topic) {
        await().until(() -> offset(topic, OffsetSpec.earliestLocal()) > RECORDS * 3 / 4);
    }

    private static long offset(NumberedTopic topic, OffsetSpec which) throws Exception {
        TopicPartition partition = new TopicPartition(topic.name(), 0);
        return admin.listOffsets(Map.of(partition, which))
                .partitionResult(partition)
                .get()
                .offset();
    }

    private static long remoteSegments(NumberedTopic topic) throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve("remote"))) {
            return files.map(Path::toString)
                    .filter(file -> file.contains(topic.name() + "-0-") && file.endsWith(".log"))
                    .count();
        }
    }

    private static void move(NumberedTopic topic, int broker) throws Exception {
        cluster.reassign(topic.name(), List.of(List.of(broker)));
        cluster.awaitReassigned(topic.name(), List.of(List.of(broker)));
    }

    private static String fileOf(int broker) {
        return cluster.local().files().properties(NodeName.broker(broker)).toString();
    }

    private static TypedCommands check(int broker) {
        return new TypedCommands(fileOf(broker));
    }

    private static ConfigResource resource(NumberedTopic topic) {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic.name());
    }

    private static void assertRefused(ApiError result, String reason) {
        assertThat(result.error()).isEqualTo(Errors.INVALID_CONFIG);
        assertThat(result.message()).contains(reason);
    }

    /** Sets a key through the node at this port, or deletes it if the value is null. */
    private static ApiError alter(int port, ConfigResource resource, String key, String value) throws IOException {
        var change = new AlterConfigOp(
                new ConfigEntry(key, value), value == null ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET);
        var request =
                new IncrementalAlterConfigsRequest.Builder(List.of(resource), Map.of(resource, List.of(change)), false);
        try (BrokerProbe probe = connect(port)) {
            return IncrementalAlterConfigsResponse.fromResponseData(
                            probe.send(request, IncrementalAlterConfigsResponse.class)
                                    .data())
                    .get(resource);
        }
    }

    private static ApiError replace(int port, ConfigResource resource, Map<String, String> settings)
            throws IOException {
        var config = new AlterConfigsRequest.Config(settings.entrySet().stream()
                .map(each -> new AlterConfigsRequest.ConfigEntry(each.getKey(), each.getValue()))
                .toList());
        try (BrokerProbe probe = connect(port)) {
            return probe.send(
                            new AlterConfigsRequest.Builder(Map.of(resource, config), false),
                            AlterConfigsResponse.class)
                    .errors()
                    .get(resource);
        }
    }

    private static BrokerProbe connect(int port) throws IOException {
        return BrokerProbe.connect("127.0.0.1", port, ClientSettings.NONE, (int) ItCluster.TIMEOUT.toMillis());
    }
}
