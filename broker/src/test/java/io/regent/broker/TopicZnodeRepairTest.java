package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.common.HealthFinding;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator breaks a topic's znode with a typo, and repairs it without the topic's id. */
@Tag("thorough")
class TopicZnodeRepairTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String TOPIC = "orders";
    private static final String ZNODE = "/brokers/topics/" + TOPIC;
    private static final String WITHOUT_ID = "{\"version\":1,\"partitions\":{\"0\":[1]}}";

    private TestCluster cluster;
    private BrokerServer firstController;
    private BrokerServer broker;
    private CuratorFramework zooKeeper;
    private Uuid id;

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        cluster = new TestCluster(dir);
        zooKeeper = CuratorFrameworkFactory.newClient(cluster.zooKeeperConnect(), new RetryOneTime(100));
        zooKeeper.start();
        firstController = cluster.start(2);
        awaitController(2);
        broker = cluster.start(1);
        id = create();
    }

    @AfterEach
    void stop() {
        zooKeeper.close();
        cluster.close();
    }

    @Test
    void theTopicKeepsItsIdAlsoUnderTheNextController() throws Exception {
        breakZnode();

        write(WITHOUT_ID);
        awaitServedWith(id);

        failOver();
        awaitServedWith(id);
    }

    @Test
    void theTopicKeepsItsIdIfTheControllerChangesBeforeTheRepair() throws Exception {
        breakZnode();
        failOver();

        write(WITHOUT_ID);

        awaitServedWith(id);
    }

    @Test
    void aTopicThatIsCreatedAnewHasAnotherIdAndNoFinding() throws Exception {
        zooKeeper.create().forPath("/admin/delete_topics/" + TOPIC);
        await().atMost(TIMEOUT).until(() -> zooKeeper.checkExists().forPath(ZNODE) == null);

        zooKeeper.create().forPath(ZNODE, Utils.utf8(WITHOUT_ID));

        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> !describe().topicId().equals(id));
        awaitServedWith(describe().topicId());
    }

    @Test
    void healthNamesTheIdOfTheLogUntilTheZnodeHasItAgain() throws Exception {
        String valid = read(ZNODE);
        String wrongId = Uuid.randomUuid().toString();
        breakZnode();
        failOver();

        write(valid.replace(id.toString(), wrongId));
        awaitFinding("topic-id-differs", "broker 1", "log with topic id " + id, wrongId, "(topic orders)");

        write(valid);
        awaitServedWith(id);
    }

    private Uuid create() throws Exception {
        try (Admin admin = TestCluster.admin(broker)) {
            await().atMost(TIMEOUT)
                    .until(() -> admin.describeCluster().nodes().get().size() == 2);
            Uuid created = admin.createTopics(List.of(new NewTopic(TOPIC, Map.of(0, List.of(1)))))
                    .topicId(TOPIC)
                    .get();
            awaitServedWith(created);
            return created;
        }
    }

    private void breakZnode() throws Exception {
        write("{\"version\":1,\"partitions\":{\"0\":[1]}");
        awaitFinding("znode-unreadable", "znode /brokers/topics/TOPIC,", "(topic orders)");
    }

    private void failOver() {
        firstController.shutdown();
        awaitController(1);
    }

    private void awaitController(int node) {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> read("/controller").contains("\"brokerid\":" + node));
    }

    private void awaitFinding(String code, String... parts) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(findings())
                        .filteredOn(finding -> finding.code().equals(code))
                        .map(HealthFinding::sentence)
                        .singleElement()
                        .asString()
                        .contains(parts));
    }

    /** Waits until ZooKeeper and the broker have this id, the topic has a leader, and health reports nothing. */
    private void awaitServedWith(Uuid expected) {
        await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            assertThat(read(ZNODE)).contains(expected.toString());
            TopicDescription topic = describe();
            assertThat(topic.topicId()).isEqualTo(expected);
            assertThat(topic.partitions().getFirst().leader()).isNotNull();
            assertThat(findings()).isEmpty();
        });
    }

    private TopicDescription describe() throws Exception {
        try (Admin admin = TestCluster.admin(broker)) {
            return admin.describeTopics(List.of(TOPIC)).allTopicNames().get().get(TOPIC);
        }
    }

    private List<HealthFinding> findings() throws Exception {
        return cluster.health(broker).findings();
    }

    private String read(String path) throws Exception {
        return Utils.utf8(zooKeeper.getData().forPath(path));
    }

    private void write(String content) throws Exception {
        zooKeeper.setData().forPath(ZNODE, Utils.utf8(content));
    }
}
