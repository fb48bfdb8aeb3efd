package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicDeletionDisabledException;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What server.properties says of the controller is what it decides by; each value here leads elsewhere than the
 * default.
 */
@Tag("thorough")
class ControllerConfigTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final Map<String, String> CONFIG = Map.of(
            "unclean.leader.election.enable", "true",
            "regent.leader.recovery.timeout.ms", "1000",
            "delete.topic.enable", "false",
            "leader.imbalance.check.interval.seconds", "1",
            "leader.imbalance.per.broker.percentage", "5");

    @TempDir
    private Path dir;

    @Test
    void theControllerDecidesByItsServerProperties() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            createTopicWhoseIsrIsAway(cluster.zooKeeperConnect());
            BrokerServer first = cluster.start(1, CONFIG);
            cluster.start(2, CONFIG);
            try (Admin admin = TestCluster.admin(first)) {
                awaitLeader(admin, "lost", 1);

                assertThatThrownBy(
                                () -> admin.deleteTopics(List.of("lost")).all().get(20, TimeUnit.SECONDS))
                        .hasCauseInstanceOf(TopicDeletionDisabledException.class);

                // 2 is preferred for ten partitions, and leads all but one: by default that is well.
                admin.createTopics(List.of(new NewTopic("moved", tenPartitions())))
                        .all()
                        .get(20, TimeUnit.SECONDS);
                prefer(admin, List.of(2, 1));
                awaitLeader(admin, "moved", 2);
                // By default the next look would be minutes away.
                prefer(admin, List.of(1, 2));
                awaitLeader(admin, "moved", 1);
            }
        }
    }

    private static Map<Integer, List<Integer>> tenPartitions() {
        Map<Integer, List<Integer>> replicas = new HashMap<>(Map.of(0, List.of(1, 2)));
        for (int partition = 1; partition < 10; partition++) {
            replicas.put(partition, List.of(2, 1));
        }
        return replicas;
    }

    private static void prefer(Admin admin, List<Integer> replicas) throws Exception {
        admin.alterPartitionReassignments(
                        Map.of(new TopicPartition("moved", 0), Optional.of(new NewPartitionReassignment(replicas))))
                .all()
                .get(20, TimeUnit.SECONDS);
    }

    private static void awaitLeader(Admin admin, String topic, int broker) {
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> Optional.ofNullable(admin.describeTopics(List.of(topic))
                                .allTopicNames()
                                .get()
                                .get(topic)
                                .partitions()
                                .get(0)
                                .leader())
                        .map(Node::id)
                        .equals(Optional.of(broker)));
    }

    private static void createTopicWhoseIsrIsAway(String connect) throws Exception {
        int root = connect.indexOf('/');
        try (ZooKeeper zooKeeper = new ZooKeeper(connect.substring(0, root), 10_000, event -> {})) {
            String topic = connect.substring(root) + "/brokers/topics/lost";
            create(zooKeeper, topic, "{\"version\":1,\"partitions\":{\"0\":[1,9]}}");
            create(
                    zooKeeper,
                    topic + "/partitions/0/state",
                    "{\"controller_epoch\":1,\"leader\":9,\"version\":1,\"leader_epoch\":0,\"isr\":[9]}");
        }
    }

    private static void create(ZooKeeper zooKeeper, String path, String data) throws Exception {
        for (int end = path.indexOf('/', 1); end > 0; end = path.indexOf('/', end + 1)) {
            String parent = path.substring(0, end);
            if (zooKeeper.exists(parent, false) == null) {
                zooKeeper.create(parent, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }
        }
        zooKeeper.create(
                path, data.getBytes(StandardCharsets.UTF_8), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }
}
