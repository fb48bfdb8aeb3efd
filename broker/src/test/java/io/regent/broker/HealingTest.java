package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.metadata.BrokerMarks;
import io.regent.metadata.HealingReport;
import io.regent.metadata.HealingReport.DeadBroker;
import io.regent.metadata.HealingReport.Verdict;
import io.regent.metadata.PlanHead;
import io.regent.metadata.znode.BrokerMarksZnode;
import io.regent.metadata.znode.HealingZnode;
import io.regent.metadata.znode.PlanZnodes;
import io.regent.zk.client.Curators;
import io.regent.zk.client.ZkSecurity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.curator.framework.CuratorFramework;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Brokers 1, 2 and 3 with a topic of two replicas; broker 3 dies. */
@Tag("thorough")
class HealingTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int RECORD_BYTES = 500_000;
    private static final Map<Integer, List<Integer>> ASSIGNMENT =
            Map.of(0, List.of(1, 2), 1, List.of(2, 3), 2, List.of(3, 1));

    @TempDir
    Path dir;

    @AutoClose
    private TestCluster cluster;

    @AutoClose
    private CuratorFramework zooKeeper;

    @AutoClose
    private Admin admin;

    private BrokerServer victim;

    private static Map<String, String> healing(long delayMs, long bytesPerSecond) {
        return Map.of(
                "regent.healing.enable",
                "true",
                "regent.healing.delay.ms",
                Long.toString(delayMs),
                "regent.healing.bytes.per.second",
                Long.toString(bytesPerSecond));
    }

    private void start(Map<String, String> settings, int recordsPerPartition) throws Exception {
        cluster = new TestCluster(dir);
        BrokerServer first = cluster.start(1, settings);
        cluster.start(2, settings);
        victim = cluster.start(3, settings);
        zooKeeper = Curators.connect(cluster.zooKeeperConnect(), 30_000, 30_000, ZkSecurity.NONE);
        admin = TestCluster.admin(first);
        await().atMost(TIMEOUT).until(() -> first.liveBrokerIds().size() == 3);
        admin.createTopics(List.of(new NewTopic("orders", ASSIGNMENT))).all().get();
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", TestCluster.address(first)),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            for (int i = 0; i < 3 * recordsPerPartition; i++) {
                producer.send(new ProducerRecord<>("orders", i % 3, null, new byte[RECORD_BYTES]))
                        .get();
            }
        }
    }

    private HealingReport report() throws Exception {
        return zooKeeper.checkExists().forPath(HealingZnode.PATH) == null
                ? HealingReport.NONE
                : HealingZnode.decode(zooKeeper.getData().forPath(HealingZnode.PATH));
    }

    private HealingReport awaitVerdict(Verdict verdict) {
        return await().atMost(TIMEOUT)
                .until(this::report, report -> report.brokers(verdict).contains(3));
    }

    private PlanHead plan() throws Exception {
        return PlanZnodes.decodeHead(zooKeeper.getData().forPath(PlanZnodes.HEAD));
    }

    private List<TopicPartitionInfo> partitions() throws Exception {
        return admin.describeTopics(List.of("orders"))
                .allTopicNames()
                .get()
                .get("orders")
                .partitions();
    }

    private void awaitHealed() {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(partitions()).allSatisfy(partition -> {
                    assertThat(partition.replicas()).extracting(Node::id).containsExactlyInAnyOrder(1, 2);
                    assertThat(partition.isr()).hasSize(2);
                }));
        await().atMost(TIMEOUT).until(() -> report().dead().isEmpty());
    }

    @Test
    void aDeadBrokerIsHealedAfterItsDelayAcrossAFailover() throws Exception {
        Map<String, String> settings = healing(5_000, 50_000_000);
        start(settings, 1);
        Map<String, String> controllerOnly = new HashMap<>(settings);
        controllerOnly.putAll(Map.of("regent.node.roles", "controller", "regent.controller.preferred", "true"));
        BrokerServer controller = cluster.start(9, controllerOnly);
        await().atMost(TIMEOUT).until(() -> victim.controllerId().orElse(-1) == 9);

        victim.kill();
        HealingReport first = awaitVerdict(Verdict.DELAYED);
        controller.kill();

        HealingReport next = await().atMost(TIMEOUT)
                .until(this::report, report -> report.controllerEpoch() > first.controllerEpoch());
        DeadBroker dead = first.dead().get(3);
        assertThat(next.dead().get(3).dueMs()).isEqualTo(dead.dueMs());
        awaitHealed();
        assertThat(plan().origin()).isEqualTo(PlanHead.Origin.HEALING);
        assertThat(plan().moveCount()).isEqualTo(2);
        assertThat(plan().createdMs()).isGreaterThanOrEqualTo(dead.sinceMs() + 5_000);
    }

    @Test
    void aBrokerIsHealedOnlyAfterItHasLeftMaintenance() throws Exception {
        start(healing(0, 50_000_000), 1);
        zooKeeper
                .create()
                .forPath(
                        BrokerMarksZnode.PATH, BrokerMarksZnode.encode(BrokerMarks.NONE.withMaintenance(Set.of(3), 1)));

        victim.kill();
        long dueMs = awaitVerdict(Verdict.MAINTENANCE).dead().get(3).dueMs();
        await().atMost(TIMEOUT).until(() -> report().checkedMs() > dueMs);
        assertThat(zooKeeper.checkExists().forPath(PlanZnodes.HEAD)).isNull();

        zooKeeper.setData().forPath(BrokerMarksZnode.PATH, BrokerMarksZnode.encode(BrokerMarks.NONE));
        awaitHealed();
    }

    @Test
    void thePlanIsCancelledWhenTheBrokerReturns() throws Exception {
        start(healing(0, 1_000), 8);
        victim.kill();
        awaitVerdict(Verdict.HEALING);

        cluster.start(3);

        await().atMost(TIMEOUT).until(() -> plan().command() == PlanHead.Command.CANCEL);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(partitions())
                        .allSatisfy(partition -> assertThat(partition.replicas())
                                .extracting(Node::id)
                                .isEqualTo(ASSIGNMENT.get(partition.partition()))));
        await().atMost(TIMEOUT).until(() -> report().dead().isEmpty());
    }

    @Test
    void disabledHealingOnlyReports() throws Exception {
        start(Map.of("regent.healing.delay.ms", "0"), 1);
        victim.kill();

        awaitVerdict(Verdict.DISABLED);
        HealingReport.Estimate estimate = await().atMost(TIMEOUT)
                .until(() -> report().estimate(), Optional::isPresent)
                .orElseThrow();

        assertThat(estimate.brokers()).containsExactly(3);
        assertThat(estimate.copies()).isEqualTo(2);
        assertThat(estimate.bytes()).isBetween(2L * RECORD_BYTES, 3L * RECORD_BYTES);
        assertThat(zooKeeper.checkExists().forPath(PlanZnodes.HEAD)).isNull();
    }
}
