package io.regent.it.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.connect.ZooKeeperView;
import io.regent.it.fixtures.AckedLoad;
import io.regent.it.fixtures.Commands;
import io.regent.it.fixtures.ControllerNode;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.KafkaTool;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.local.cluster.NodeName;
import io.regent.metadata.Assignment;
import io.regent.metadata.PlanHead;
import io.regent.metadata.PlanStatus;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.metadata.znode.PlanProgressZnode;
import io.regent.metadata.znode.PlanZnodes;
import io.regent.metadata.znode.TopicZnode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Five brokers heal by themselves when a second fault strikes during a copy. A copy takes about ten seconds at the rate
 * of healing. The tests are ordered so that few brokers have to be started again.
 */
@Tag("thorough")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HealingIT {
    private static final List<Integer> BROKERS = List.of(1, 2, 3, 4, 5);
    private static final int RECORD_BYTES = 100_000;
    private static final int RECORDS = 100;
    private static final int BYTES_PER_SECOND = 1_000_000;

    @AutoClose
    private ItCluster cluster;

    @AutoClose
    private ControllerNode controller;

    @AutoClose
    private ZooKeeperView zooKeeper;

    private Path directory;

    MixedLauncher launcher() {
        return new MixedLauncher();
    }

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        cluster = ItCluster.startZooKeeperFor(
                BROKERS.size(),
                Map.of(
                        "auto.create.topics.enable",
                        "false",
                        "log.cleaner.enable",
                        "false",
                        "replica.high.watermark.checkpoint.interval.ms",
                        "500"),
                launcher());
        for (int id : BROKERS) {
            cluster.configure(id, "log.dirs=" + logDir(id, 1) + "," + logDir(id, 2));
            cluster.startBroker(id);
        }
        cluster.awaitServing(1, 2, 3, 4, 5);
        controller = new ControllerNode(
                cluster,
                directory,
                "regent.healing.enable=true",
                "regent.healing.delay.ms=0",
                "regent.healing.bytes.per.second=" + BYTES_PER_SECOND);
        controller.start();
        zooKeeper = cluster.zooKeeper();
        // Healing takes the death of half of the brokers that have replicas for an outage, so all of them get some.
        cluster.create(ItCluster.placed("single", BROKERS.stream().map(List::of).toList()));
    }

    @Test
    @Order(1)
    void healingTakesOverAPlanWhoseTargetHasDied() throws Exception {
        createFilled("moved", List.of(1, 2));
        cluster.create(ItCluster.placed("other", List.of(List.of(2, 4))));
        Path file = KafkaTool.plan(directory.resolve("plan.json"), "moved", "\"replicas\":[1,4]");
        try (AckedLoad load = AckedLoad.inLargeBursts(cluster, "moved")) {
            Commands.run(
                            "replicas",
                            "apply",
                            file.toString(),
                            "--rate=100kB",
                            "--zookeeper=" + cluster.local().zooKeeperConnect())
                    .succeeded();
            awaitCopy("moved");
            String applied = plan().id();

            cluster.kill(4);

            awaitHealed("moved", 2, 4);
            awaitHealed("other", 2, 4);
            assertThat(plan().continues()).contains(applied);
            verify(load);
        }
        delete("moved", "other");
    }

    @Test
    @Order(2)
    void aDirectoryThatFailsDuringTheCopyIsHealedToo() throws Exception {
        createFilled("disks", List.of(3, 1, 2));
        try (AckedLoad load = AckedLoad.inLargeBursts(cluster, "disks")) {
            load.awaitMore(100);
            failDirectory(3, "disks");
            awaitCopy("disks");

            failDirectory(1, "disks");

            awaitSecondTarget("disks");
            awaitHealed("disks", 3, 1, 3);
            assertThat(BROKERS).noneMatch(cluster::isDead);
            verify(load);
        }
    }

    @Test
    @Order(3)
    void aBrokerThatDiesDuringTheCopyIsHealedToo() throws Exception {
        createFilled("deaths", List.of(3, 1, 2));
        try (AckedLoad load = AckedLoad.inLargeBursts(cluster, "deaths")) {
            load.awaitMore(100);
            cluster.kill(3);
            awaitCopy("deaths");

            cluster.kill(1);

            awaitSecondTarget("deaths");
            awaitHealed("deaths", 3, 1, 3);
            verify(load);
        }
    }

    private void createFilled(String topic, List<Integer> replicas) throws Exception {
        for (int id : BROKERS) {
            if (cluster.isDead(id)) {
                cluster.awaitUnregistered(id);
                cluster.startSupervised(id);
            }
        }
        cluster.create(ItCluster.placed(topic, List.of(replicas)).configs(Map.of("min.insync.replicas", "2")));
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>copyOf(cluster.clientSettings()), new StringSerializer(), new StringSerializer())) {
            for (int number = 0; number < RECORDS; number++) {
                producer.send(new ProducerRecord<>(topic, number + "x".repeat(RECORD_BYTES)))
                        .get();
            }
        }
    }

    private void delete(String... topics) throws Exception {
        try (Admin admin = cluster.admin()) {
            admin.deleteTopics(List.of(topics)).all().get();
        }
    }

    private Path logDir(int broker, int number) {
        return cluster.local().files().logDir(NodeName.broker(broker), number);
    }

    /**
     * Puts a file in the place of the directory that holds the topic. The broker notices that at its next checkpoint.
     */
    private void failDirectory(int broker, String topic) throws Exception {
        Path failed = logDir(broker, Files.exists(logDir(broker, 1).resolve(topic + "-0")) ? 1 : 2);
        Files.move(failed, failed.resolveSibling("gone"));
        Files.createFile(failed);
    }

    private void awaitCopy(String topic) {
        await("a copy of " + topic)
                .until(
                        () -> assignment(topic),
                        assignment -> !assignment.adding().isEmpty());
    }

    /** With two replicas being added, the second fault has met the first copy, and that copy is kept. */
    private void awaitSecondTarget(String topic) {
        await("a new target of " + topic)
                .until(
                        () -> assignment(topic),
                        assignment -> assignment.adding().size() == 2);
    }

    private void awaitHealed(String topic, int replicas, Integer... lost) {
        await(topic + " healed").untilAsserted(() -> {
            assertThat(assignment(topic).replicas().toList()).hasSize(replicas).doesNotContain(lost);
            assertThat(PlanProgressZnode.decode(read(PlanProgressZnode.PATH))
                            .of(plan())
                            .status()
                            .phase())
                    .isEqualTo(PlanStatus.Phase.FINISHED);
        });
        cluster.awaitIsr(topic, replicas);
    }

    /** Checks that no acknowledged record is lost, and that no throttle is left, also for dead brokers. */
    private void verify(AckedLoad load) throws Exception {
        load.awaitMore(100);
        load.stopAndVerify();
        for (ConfigZnode.EntityType type : List.of(ConfigZnode.EntityType.BROKERS, ConfigZnode.EntityType.TOPICS)) {
            for (String name : zooKeeper.client().getChildren(type.parent(), false)) {
                String path = ConfigZnode.path(type, name);
                assertThat(ConfigZnode.decode(path, read(path)).keySet())
                        .as(path)
                        .noneMatch(key -> key.contains("throttled"));
            }
        }
    }

    private Assignment assignment(String topic) throws Exception {
        return TopicZnode.decode(topic, read(TopicZnode.path(topic))).assignments()[0];
    }

    private PlanHead plan() throws Exception {
        return PlanZnodes.decodeHead(read(PlanZnodes.HEAD));
    }

    private byte[] read(String path) throws Exception {
        return zooKeeper.client().getData(path, false, null);
    }

    private static ConditionFactory await(String what) {
        return Awaitility.await(what).atMost(ItCluster.TIMEOUT.multipliedBy(2));
    }
}
