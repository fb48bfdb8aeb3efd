package io.regent.it.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.admin.connect.ZooKeeperView;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.NumberedTopic;
import io.regent.local.cluster.NodeName;
import io.regent.local.node.RegentLauncher;
import io.regent.local.process.Signal;
import io.regent.metadata.Assignment;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.SilenceZnodes;
import io.regent.metadata.znode.TopicZnode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.Utils;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** The controller forgets nothing about a broker that was reported as silent. */
@Tag("thorough")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ReportedBrokerIT {

    /** Neither a session nor the wait for a second replica ends within a test. */
    private static final Map<String, String> SETTINGS = Map.of(
            "zookeeper.session.timeout.ms", "40000",
            "regent.leader.recovery.timeout.ms", "600000",
            "replica.high.watermark.checkpoint.interval.ms", "200");

    private static final int REPORTED = 1;
    private static final int OTHER = 2;
    private static final int CONTROLLER = 3;

    @AutoClose
    private static ItCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = ItCluster.startZooKeeperFor(3, SETTINGS, new RegentLauncher());
        cluster.configure(REPORTED, "regent.node.roles=broker", "log.dirs=" + logDir(1) + "," + logDir(2));
        cluster.configure(OTHER, "regent.node.roles=broker");
        cluster.restore();
    }

    private static Path logDir(int number) {
        return cluster.local().files().logDir(NodeName.broker(REPORTED), number);
    }

    @Test
    @Order(1)
    void anEmptyLogDoesNotLeadAfterReportsANewRegistrationAndACleanRestart() throws Exception {
        NumberedTopic topic = new NumberedTopic(cluster, List.of(REPORTED, OTHER), Map.of());
        topic.write(1_000);
        cluster.shutDown(OTHER);
        topic.awaitIsrSize(1);
        cluster.kill(REPORTED);
        Utils.delete(logDir(1).toFile());
        Utils.delete(logDir(2).toFile());

        // The test plays two witnesses, since real ones may withdraw their reports before the broker has read them.
        try (ZooKeeperView witnesses = cluster.zooKeeper()) {
            for (int id : List.of(8, 9)) {
                String report = SilenceZnodes.path(new SilenceZnodes.Report(id, Map.of(REPORTED, false)));
                for (String path : List.of(SilenceZnodes.witnessPath(id), report)) {
                    witnesses.client().create(path, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
                }
            }
            int logged = cluster.logOf(REPORTED).length();
            cluster.startBroker(REPORTED);
            await().atMost(ItCluster.TIMEOUT)
                    .until(() -> cluster.logOf(REPORTED).indexOf("rejects writes", logged) >= 0);
        }
        assertStillWaits(topic);

        try (ZooKeeperView view = cluster.zooKeeper()) {
            view.client().delete(BrokerZnode.path(REPORTED), -1);
        }
        assertStillWaits(topic);

        cluster.shutDown(REPORTED);
        cluster.startSupervised(REPORTED);
        assertStillWaits(topic);

        cluster.startSupervised(OTHER);
        assertThat(topic.awaitLeader()).isEqualTo(OTHER);
        topic.assertHealsWithoutLoss();
    }

    /** Once the broker leads a new topic, the controller has handled its return. */
    private static void assertStillWaits(NumberedTopic topic) {
        await().atMost(ItCluster.TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> new NumberedTopic(cluster, List.of(REPORTED), Map.of()).write(1));
        assertThat(topic.state().hasLeader()).as("the empty log leads").isFalse();
    }

    /** A broker with a failed directory creates a log only if the controller's request says that it is new. */
    @Test
    @Order(2)
    void aPausedBrokerWithAFailedDirectoryCreatesTheReplicaThatItGotMeanwhile() throws Exception {
        cluster.restore();
        NumberedTopic earlier = new NumberedTopic(cluster, List.of(CONTROLLER, REPORTED), Map.of());
        earlier.write(1);
        Path failed = logDir(Files.exists(logDir(1).resolve(earlier.name() + "-0")) ? 1 : 2);
        Files.move(failed, failed.resolveSibling("failed"));
        Files.createFile(failed);
        earlier.awaitIsrSize(1);
        long epoch = cluster.brokerEpochOf(REPORTED);

        cluster.signal(REPORTED, Signal.STOP);
        try (ZooKeeperView view = cluster.zooKeeper()) {
            cluster.awaitVerdict(REPORTED, true);
            // A client might send its request to the paused broker, so the test writes the topic's znode.
            byte[] topic = TopicZnode.encode(
                    new TopicId(7, 7), new Assignment[] {Assignment.of(Replicas.of(CONTROLLER, REPORTED))});
            view.client().create(TopicZnode.path("new"), topic, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            cluster.awaitState("a leader", "new", PartitionState::hasLeader);
        } finally {
            cluster.signal(REPORTED, Signal.CONT);
        }

        await("the new log")
                .atMost(ItCluster.TIMEOUT)
                .until(() -> Files.exists(logDir(1).resolve("new-0"))
                        || Files.exists(logDir(2).resolve("new-0")));
        cluster.awaitVerdict(REPORTED, false);
        cluster.awaitIsr("new", 2);
        assertThat(cluster.brokerEpochOf(REPORTED)).isEqualTo(epoch);
    }
}
