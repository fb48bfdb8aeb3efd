package io.regent.it.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.connect.ActiveController;
import io.regent.admin.connect.ZooKeeperView;
import io.regent.it.fixtures.AckedLoad;
import io.regent.it.fixtures.Commands;
import io.regent.it.fixtures.ControllerNode;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.KafkaTool;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.metadata.PlanHead;
import io.regent.metadata.PlanStatus;
import io.regent.metadata.znode.PlanProgressZnode;
import io.regent.metadata.znode.PlanZnodes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ReplicaInfo;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.zookeeper.data.Stat;
import org.assertj.core.data.Percentage;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Plans and maintenance, by the real commands, on four Apache Kafka brokers under two Regent nodes that are controllers
 * only.
 */
@Tag("thorough")
class PlansOverKafkaIT {
    private static final List<Integer> BROKERS = List.of(1, 2, 3, 4);
    private static final int PARTITIONS = 18;
    private static final int RECORD_BYTES = 100_000;
    private static final long MB = 1_000_000;
    private static final long DRAIN_RATE = 3 * MB;
    private static final Duration PLAN_TIMEOUT = ItCluster.TIMEOUT.multipliedBy(3);
    private static final AtomicInteger TOPICS = new AtomicInteger();
    private static final Map<Integer, ControllerNode> CONTROLLERS = new TreeMap<>();

    @TempDir
    private static Path directory;

    @AutoClose
    private static ItCluster cluster;

    @AutoClose
    private static Admin admin;

    private final String topic = "planned-" + TOPICS.incrementAndGet();
    private final Path file = directory.resolve(topic + ".json");

    @BeforeAll
    static void startKafka() throws Exception {
        Map<String, String> settings =
                Map.of("auto.leader.rebalance.enable", "false", "auto.create.topics.enable", "false");
        cluster = ItCluster.startZooKeeperFor(
                BROKERS.size(), settings, new MixedLauncher().kafka("kafka-3.9", 1, 2, 3, 4));
        BROKERS.forEach(cluster::startBroker);
        cluster.awaitServing(1, 2, 3, 4);
        for (int id : List.of(ControllerNode.ID, ControllerNode.ID + 1)) {
            CONTROLLERS.put(
                    id,
                    ControllerNode.withId(
                            id,
                            cluster,
                            Files.createDirectory(directory.resolve("node-" + id)),
                            ItCluster.SHORT_SESSION));
        }
        admin = cluster.admin();
    }

    @BeforeEach
    void startControllers() {
        CONTROLLERS.values().forEach(ControllerNode::launch);
        try (ZooKeeperView zooKeeper = cluster.zooKeeper()) {
            await("both controllers")
                    .until(() -> zooKeeper
                                    .client()
                                    .getChildren("/regent/controllers", false)
                                    .size()
                            == CONTROLLERS.size());
        }
        awaitRegentController();
    }

    /** A plan concerns all topics. */
    @AfterEach
    void deleteTopics() throws Exception {
        Set<String> topics = admin.listTopics().names().get();
        admin.deleteTopics(topics).all().get();
        topics.forEach(cluster::awaitDeleted);
    }

    @AfterAll
    static void closeControllers() {
        CONTROLLERS.values().forEach(ControllerNode::close);
    }

    @Test
    void aDrainEndsAndStaysThrottledThoughTheControllerIsKilledTwice() throws Exception {
        assertThat(drainWithTwoKills()).isLessThanOrEqualTo(DRAIN_RATE * 12 / 10);
    }

    /** No move begins while both controllers are starting, so only a quick machine reaches the rate. */
    @Test
    @Tag("long")
    @Tag("alone")
    void aDrainReachesItsRateThoughTheControllerIsKilledTwice() throws Exception {
        assertThat(drainWithTwoKills()).isCloseTo(DRAIN_RATE, Percentage.withPercentage(20));
    }

    /** Returns the bytes per second that the target has received. */
    private long drainWithTwoKills() throws Exception {
        long bytes = 30 * DRAIN_RATE;
        createFilled(topic, PARTITIONS, List.of(4, 1, 2), bytes);
        String loaded = topic + "-load";
        cluster.create(
                ItCluster.placed(loaded, rotations(6, List.of(4, 1, 2))).configs(Map.of("min.insync.replicas", "2")));
        try (AckedLoad load = AckedLoad.inLargeBursts(cluster, loaded)) {
            load.awaitMore(100);
            regent("replicas", "plan", "--drain=4", "--output=" + file);
            regent("replicas", "apply", file.toString(), "--rate=" + DRAIN_RATE / MB + "MB");
            long startMs = planStoredMs();
            for (long killAt : List.of(bytes / 10, bytes * 4 / 10)) {
                await(killAt + " bytes on broker 3").until(() -> bytesOn(3) >= killAt);
                ControllerNode active = awaitRegentController();
                ActiveController before = cluster.controller();
                assertThat(bytesOn(3)).as("copied before the kill").isLessThan(bytes);
                active.kill();
                cluster.awaitControllerAfter(before.epoch());
                active.launch();
            }
            long ms = awaitPlanFinished() - startMs;

            long measured = bytesOn(3) * 1_000 / ms;
            System.out.println("Broker 3 received " + bytesOn(3) + " bytes in " + ms + " ms: " + measured + " bytes/s");
            awaitEmptiedWithoutThrottles(4);
            load.awaitMore(100);
            load.stopAndVerify();
            assertThat(load.failures()).isZero();
            return measured;
        } finally {
            regent("replicas", "release", "4");
        }
    }

    @Test
    void aPlanWaitsUnderKafkasControllerAndContinuesUnderRegents() throws Exception {
        createFilled(topic, PARTITIONS, List.of(4, 1, 2), 36 * MB);
        regent("replicas", "plan", "--drain=4", "--output=" + file);
        regent("replicas", "apply", file.toString(), "--rate=1MB");
        try {
            await("a first copy").until(() -> bytesOn(3) > 0);
            for (ControllerNode node : CONTROLLERS.values()) {
                node.kill();
            }
            await("Kafka's controller")
                    .until(() -> BROKERS.contains(cluster.controller().brokerId()));

            await("no further move")
                    .during(Duration.ofSeconds(3))
                    .until(() -> admin.listPartitionReassignments()
                            .reassignments()
                            .get()
                            .isEmpty());
            assertThat(replicas(topic)).anyMatch(replicas -> replicas.contains(4));
            assertThat(regent("replicas", "status"))
                    .containsIgnoringCase("wait")
                    .contains("Kafka");

            startControllers();
            awaitPlanFinished();
            awaitEmptiedWithoutThrottles(4);
        } finally {
            regent("replicas", "release", "4");
        }
    }

    @Test
    void aBrokerInMaintenanceStaysInSyncWithoutLeadingUntilItLeaves() throws Exception {
        cluster.create(
                ItCluster.placed(topic, rotations(6, List.of(1, 2, 3))).configs(Map.of("min.insync.replicas", "2")));
        try (AckedLoad load = AckedLoad.inLargeBursts(cluster, topic)) {
            regent("maintenance", "enter", "1");
            assertThat(cluster.leadersOf(topic)).noneMatch(leader -> leader.startsWith("1 "));
            cluster.awaitIsr(topic, 3);
            assertThat(Commands.run(onCluster("maintenance", "enter", "2")).exitCode())
                    .isEqualTo(1);

            cluster.shutDown(1);
            cluster.startSupervised(1);
            cluster.awaitIsr(topic, 3);
            KafkaTool.ELECTION.run(cluster, "--election-type", "preferred", "--all-topic-partitions");
            assertThat(cluster.leadersOf(topic)).noneMatch(leader -> leader.startsWith("1 "));

            regent("maintenance", "leave", "1");
            assertThat(cluster.leaderOf(topic, 0)).isEqualTo(1);
            load.awaitMore(100);
            load.stopAndVerify();
        }
    }

    @Test
    void kafkasToolExecutesAFileOfPlan() throws Exception {
        createFilled(topic, 6, List.of(4, 1, 2), MB);
        regent("replicas", "plan", "--drain=4", "--output=" + file);

        assertThat(KafkaTool.reassign(cluster, "--execute", file)).contains("Successfully started");

        awaitEmptiedWithoutThrottles(4);
        assertThat(KafkaTool.reassign(cluster, "--verify", file, "--preserve-throttles"))
                .contains("is completed")
                .doesNotContain("in progress", "rather than");
    }

    @Test
    void applyRunsAFileOfKafkasTool() throws Exception {
        createFilled(topic, 6, List.of(4, 1, 2), MB);
        Path topics = Files.writeString(
                directory.resolve("topics.json"), "{\"version\":1,\"topics\":[{\"topic\":\"" + topic + "\"}]}");
        String generated = KafkaTool.REASSIGN.on(
                cluster, "--generate", "--topics-to-move-json-file", topics.toString(), "--broker-list", "1,2,3");
        Files.writeString(
                file,
                generated.lines().filter(line -> line.startsWith("{")).toList().getLast());

        regent("replicas", "apply", file.toString(), "--wait");

        awaitEmptiedWithoutThrottles(4);
        assertThat(KafkaTool.reassign(cluster, "--verify", file, "--preserve-throttles"))
                .contains("is completed")
                .doesNotContain("in progress", "rather than");
    }

    @Test
    void kafkasToolMovesAndCancelsBesideAPlanAndKeepsItsThrottles() throws Exception {
        String other = topic + "-other";
        createFilled(topic, PARTITIONS, List.of(1, 2, 3), 36 * MB);
        regent("replicas", "plan", "--drain=3", "--output=" + file);
        createFilled(other, 1, List.of(1, 2, 3), 90 * MB);
        Path move = KafkaTool.plan(directory.resolve("other.json"), other, "\"replicas\":[3,4,2]");
        regent("replicas", "apply", file.toString(), "--rate=1MB");
        try {
            await("a first copy").until(() -> bytesOn(4) > 0);

            assertThat(KafkaTool.reassign(cluster, "--execute", move, "--additional", "--throttle", "900000"))
                    .contains("Successfully started");
            Map<String, String> ofTool = throttles(ConfigResource.Type.TOPIC, other);
            assertThat(ofTool).hasSize(2);
            assertThat(KafkaTool.REASSIGN.on(cluster, "--list"))
                    .contains(other + "-0: ")
                    .containsPattern(topic + "-\\d+: ");
            assertThat(KafkaTool.reassign(cluster, "--verify", move)).contains(other + "-0 is still in progress");
            assertThat(KafkaTool.reassign(cluster, "--cancel", move, "--preserve-throttles"))
                    .contains("Successfully cancelled");
            await("the former order").until(() -> replicas(other), List.of(List.of(1, 2, 3))::equals);

            awaitPlanFinished();
            assertThat(replicas(topic)).noneMatch(replicas -> replicas.contains(3));
            assertThat(throttles(ConfigResource.Type.TOPIC, other)).isEqualTo(ofTool);
            for (int broker : BROKERS) {
                await("the tool's rates on broker " + broker)
                        .untilAsserted(() -> assertThat(throttles(ConfigResource.Type.BROKER, Integer.toString(broker))
                                        .values())
                                .containsExactly("900000", "900000"));
            }
        } finally {
            KafkaTool.reassign(cluster, "--cancel", move);
            regent("replicas", "release", "3");
        }
    }

    private static String regent(String... arguments) throws Exception {
        return Commands.run(onCluster(arguments)).succeeded();
    }

    private static String[] onCluster(String... arguments) {
        return KafkaTool.joined(
                List.of(arguments), "--zookeeper=" + cluster.local().zooKeeperConnect());
    }

    private static ConditionFactory await(String what) {
        return Awaitility.await(what).atMost(PLAN_TIMEOUT).ignoreExceptions();
    }

    /** A Kafka broker may hold the office for a moment between two of them. */
    private static ControllerNode awaitRegentController() {
        return CONTROLLERS.get(
                await("a Regent controller").until(() -> cluster.controller().brokerId(), CONTROLLERS::containsKey));
    }

    /** The wall-clock time at which the last plan was stored. Its copies begin before the command has ended. */
    private static long planStoredMs() throws Exception {
        try (ZooKeeperView zooKeeper = cluster.zooKeeper()) {
            return zooKeeper.client().exists(PlanZnodes.HEAD, false).getMtime();
        }
    }

    /** Returns the wall-clock time at which the controller stored the end of the last plan. */
    private static long awaitPlanFinished() throws Exception {
        try (ZooKeeperView zooKeeper = cluster.zooKeeper()) {
            PlanHead head = PlanZnodes.decodeHead(zooKeeper.client().getData(PlanZnodes.HEAD, false, null));
            Stat stat = new Stat();
            PlanStatus status = await("the end of the plan")
                    .until(
                            () -> PlanProgressZnode.decode(
                                            zooKeeper.client().getData(PlanProgressZnode.PATH, false, stat))
                                    .of(head)
                                    .status(),
                            each -> each.phase().hasEnded());
            assertThat(status.done()).as(status.toString()).isEqualTo(head.moveCount());
            return stat.getMtime();
        }
    }

    private void awaitEmptiedWithoutThrottles(int broker) {
        await("an empty broker " + broker + " and no throttle")
                .atMost(ItCluster.TIMEOUT)
                .untilAsserted(() -> {
                    assertThat(bytesOn(broker)).isZero();
                    for (String name : admin.listTopics().names().get()) {
                        assertThat(replicas(name))
                                .allMatch(replicas -> replicas.size() == 3 && !replicas.contains(broker));
                        assertThat(throttles(ConfigResource.Type.TOPIC, name)).isEmpty();
                    }
                    for (int id : BROKERS) {
                        assertThat(throttles(ConfigResource.Type.BROKER, Integer.toString(id)))
                                .isEmpty();
                    }
                });
    }

    private static Map<String, String> throttles(ConfigResource.Type type, String name) throws Exception {
        ConfigResource resource = new ConfigResource(type, name);
        return admin.describeConfigs(List.of(resource)).all().get().get(resource).entries().stream()
                .filter(entry -> entry.name().contains(".replication.throttled.")
                        && entry.source().name().startsWith("DYNAMIC"))
                .collect(Collectors.toMap(ConfigEntry::name, entry -> String.valueOf(entry.value())));
    }

    private static List<List<Integer>> replicas(String topic) throws Exception {
        return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions().stream()
                .map(partition -> partition.replicas().stream().map(Node::id).toList())
                .toList();
    }

    private static long bytesOn(int broker) throws Exception {
        return admin.describeLogDirs(List.of(broker)).allDescriptions().get().get(broker).values().stream()
                .flatMap(logDir -> logDir.replicaInfos().values().stream())
                .mapToLong(ReplicaInfo::size)
                .sum();
    }

    /** Partition 0 has the brokers in the given order. */
    private static List<List<Integer>> rotations(int partitions, List<Integer> brokers) {
        return IntStream.range(0, partitions)
                .mapToObj(partition -> {
                    List<Integer> replicas = new ArrayList<>(brokers);
                    Collections.rotate(replicas, partition);
                    return replicas;
                })
                .toList();
    }

    private static void createFilled(String topic, int partitions, List<Integer> brokers, long bytes) throws Exception {
        cluster.create(ItCluster.placed(topic, rotations(partitions, brokers)));
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrap());
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            for (int record = 0; record < bytes / RECORD_BYTES; record++) {
                sent.add(producer.send(new ProducerRecord<>(topic, record % partitions, null, new byte[RECORD_BYTES])));
            }
            for (Future<RecordMetadata> each : sent) {
                each.get();
            }
        }
    }
}
