package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What nodes do when Kafka's migration to KRaft (KIP-866) takes over their cluster. */
@Tag("thorough")
class KRaftTakeoverTest {
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final String CONTROLLER = "/controller";
    private static final String KRAFT =
            "{\"version\":2,\"brokerid\":3000,\"timestamp\":\"1\",\"kraftControllerEpoch\":4}";

    @TempDir
    private Path dir;

    @AutoClose
    private TestCluster cluster;

    @AutoClose
    private ZooKeeper zooKeeper;

    @BeforeEach
    void start() throws Exception {
        cluster = new TestCluster(dir);
        zooKeeper = new ZooKeeper(cluster.zooKeeperConnect(), 10_000, event -> {});
    }

    @Test
    void everyNodeEndsWithTheReasonAndLeavesTheKRaftControllerAlone() throws Exception {
        BrokerServer controller = cluster.start(1);
        BrokerServer standby = cluster.start(2);
        BrokerServer neverController = cluster.start(3, Map.of("regent.node.roles", "broker"));
        awaitController("\"brokerid\":1,");

        kraftTakesOver();

        for (BrokerServer node : List.of(controller, standby, neverController)) {
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(node.failure())
                            .hasValueSatisfying(reason -> assertThat(reason).contains("KRaft controller 3000")));
            node.awaitTermination();
        }
        assertThat(read(CONTROLLER)).isEqualTo(KRAFT);
    }

    @Test
    void noNodeStartsUntilTheClusterIsBackInZooKeeperMode() throws Exception {
        cluster.start(1).shutdown();
        zooKeeper.create(CONTROLLER, bytes(KRAFT), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);

        for (String roles : List.of("controller", "broker", "broker,controller")) {
            assertThatThrownBy(() -> cluster.start(2, Map.of("regent.node.roles", roles)))
                    .isInstanceOf(StartupException.class)
                    .hasMessageContaining("KRaft controller 3000");
        }
        assertThat(read(CONTROLLER)).isEqualTo(KRAFT);
        assertThat(zooKeeper.getChildren("/brokers/ids", false)).isEmpty();

        zooKeeper.delete(CONTROLLER, -1);
        cluster.start(2);
        awaitController("\"brokerid\":2,");
    }

    /** The transaction with which a KRaft controller of Kafka 3.9 replaces a ZooKeeper-mode controller. */
    private void kraftTakesOver() throws Exception {
        int epoch = Integer.parseInt(read("/controller_epoch"));
        zooKeeper.multi(List.of(
                Op.setData("/controller_epoch", bytes(Integer.toString(epoch + 1)), -1),
                Op.delete(CONTROLLER, -1),
                Op.create(CONTROLLER, bytes(KRAFT), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT)));
    }

    private void awaitController(String expected) {
        await().atMost(PATIENCE).ignoreExceptions().until(() -> read(CONTROLLER).contains(expected));
    }

    private String read(String path) throws Exception {
        return new String(zooKeeper.getData(path, false, null), StandardCharsets.UTF_8);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
