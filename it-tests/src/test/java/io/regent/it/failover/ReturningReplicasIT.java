package io.regent.it.failover;

import static io.regent.it.fixtures.FailureSequences.RECORDS;
import static io.regent.it.fixtures.FailureSequences.TWO_IN_SYNC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.NumberedTopic;
import io.regent.it.fixtures.PeerProcess;
import io.regent.local.cluster.NodeName;
import io.regent.local.process.Signal;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * When Regent's brokers return, a partition waits where Apache Kafka keeps its records by waiting, and serves where
 * Kafka serves.
 */
@Tag("thorough")
class ReturningReplicasIT {
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(2);

    /** Without ZooKeeper a controlled shutdown fails, and its retries would only take time. */
    private static final Map<String, String> SETTINGS = Map.of(
            "zookeeper.session.timeout.ms", "6000",
            "auto.leader.rebalance.enable", "false",
            "controlled.shutdown.max.retries", "1",
            "regent.leader.recovery.timeout.ms", Long.toString(RECOVERY_TIMEOUT.toMillis()));

    @AutoClose
    private static ItCluster cluster;

    private int controller;
    private int leader;
    private int follower;

    @BeforeAll
    static void startCluster() throws IOException {
        cluster = ItCluster.start(3, SETTINGS);
    }

    @BeforeEach
    void startBrokers() {
        cluster.startSupervised(1, 2, 3);
        List<Integer> brokers = cluster.controllerFirst();
        controller = brokers.get(0);
        leader = brokers.get(1);
        follower = brokers.get(2);
    }

    private NumberedTopic written(List<Integer> replicas, Map<String, String> config) throws Exception {
        NumberedTopic topic = new NumberedTopic(cluster, replicas, config);
        topic.write(RECORDS);
        return topic;
    }

    @Test
    void aFollowerWithAnEmptyDiskDoesNotLeadHoweverLongTheLeaderIsAway() throws Exception {
        List<NumberedTopic> topics =
                List.of(written(List.of(leader, follower), TWO_IN_SYNC), written(List.of(leader, follower), Map.of()));
        cluster.imitateCrash(follower);
        // The sessions of two quick deaths end in any order, and as in Kafka the last one stays in the ISR.
        cluster.awaitEndOfSession(follower);
        Utils.delete(logDir(follower).toFile());
        cluster.imitateCrash(leader);
        cluster.startSupervised(follower);

        assertNothingIsLostByWaitingFor(leader, topics);
    }

    @Test
    void aLastLeaderWithAnEmptyDiskWaitsHoweverLongTheIntactReplicaIsAway() throws Exception {
        List<NumberedTopic> topics =
                List.of(written(List.of(leader, follower), TWO_IN_SYNC), written(List.of(leader, follower), Map.of()));
        cluster.shutDown(follower);
        topics.forEach(topic -> topic.awaitIsrSize(1));
        cluster.imitateCrash(leader);
        Utils.delete(logDir(leader).toFile());
        cluster.startSupervised(leader);

        assertNothingIsLostByWaitingFor(follower, topics);
    }

    @Test
    void replicasThatHaveLostPowerWaitHoweverLongTheLastIntactCopyIsAway() throws Exception {
        List<NumberedTopic> topics = List.of(
                written(List.of(leader, follower), Map.of()),
                written(List.of(leader, controller, follower), TWO_IN_SYNC));
        cluster.shutDown(follower);
        List<Integer> victims = List.of(controller, leader);
        victims.forEach(cluster::imitateCrash);
        victims.forEach(cluster::cutUnflushedTails);
        cluster.startSupervised(controller, leader);

        assertNothingIsLostByWaitingFor(follower, topics);
    }

    @Test
    void aLastLeaderWhoseFilesAShellHasRemovedAfterACleanStopDoesNotLead() throws Exception {
        NumberedTopic topic = written(List.of(leader, follower), Map.of());
        cluster.shutDown(follower);
        cluster.shutDown(leader);
        PeerProcess.run(List.of("bash", "-ec", "rm -r \"$0\"/*", logDir(leader).toString()), "")
                .succeeded();
        assertThat(logDir(leader).resolve(".kafka_cleanshutdown")).exists();
        cluster.startSupervised(follower);
        cluster.startSupervised(leader);

        topic.assertHealsWithoutLoss();
    }

    private static Path logDir(int broker) {
        return cluster.local().files().logDir(NodeName.broker(broker), 1);
    }

    private static void assertNothingIsLostByWaitingFor(int intact, List<NumberedTopic> topics) throws Exception {
        topics.forEach(topic -> cluster.awaitState("no leader", topic.name(), state -> !state.hasLeader()));
        await("no leader beyond the wait for a second replica")
                .during(RECOVERY_TIMEOUT.multipliedBy(2))
                .atMost(ItCluster.TIMEOUT)
                .until(() -> topics.stream().noneMatch(topic -> topic.state().hasLeader()));
        cluster.startSupervised(intact);

        for (NumberedTopic topic : topics) {
            topic.assertHealsWithoutLoss();
        }
    }

    @Test
    void cleanRestartsKeepWhatOnlyTheLeaderHasAcknowledged() throws Exception {
        NumberedTopic topic = written(List.of(controller, leader, follower), TWO_IN_SYNC);
        cluster.shutDown(leader);
        cluster.shutDown(follower);
        topic.write(RECORDS, "1");
        cluster.shutDown(controller);

        cluster.startSupervised(leader, follower);
        await("no leader beyond the wait for a second replica")
                .during(RECOVERY_TIMEOUT.multipliedBy(2))
                .atMost(ItCluster.TIMEOUT)
                .until(() -> !topic.state().hasLeader());
        cluster.startSupervised(controller);

        topic.assertHealsWithoutLoss();
    }

    @Test
    void writesWithAcksOneSurviveIfTheKilledFollowerReturnsBeforeTheStoppedLeader() throws Exception {
        NumberedTopic topic = written(List.of(leader, follower), Map.of());
        cluster.imitateCrash(follower);
        topic.write(RECORDS, "1");
        cluster.shutDown(leader);

        cluster.startSupervised(follower);
        cluster.startSupervised(leader);

        topic.assertHealsWithoutLoss();
    }

    @Test
    void aReplicaWithAWrongAddressDoesNotKeepTheRestartedLeaderFromLeading() throws Exception {
        NumberedTopic topic = written(List.of(leader, follower), TWO_IN_SYNC);
        cluster.shutDown(follower);
        advertise(follower, TestPorts.next());
        try {
            cluster.startBroker(follower);
            cluster.awaitVerdict(follower, true);
            cluster.imitateCrash(leader);
            // A witness that is back within its session would withdraw its report, and so end the verdict.
            cluster.awaitEndOfSession(leader);
            cluster.startSupervised(leader);

            assertThat(topic.awaitLeader()).isEqualTo(leader);
            topic.write(1, "1");
        } finally {
            cluster.imitateCrash(follower);
            advertise(follower, cluster.portOf(follower));
        }
        cluster.startSupervised(follower);
        topic.assertHealsWithoutLoss();
    }

    private static void advertise(int broker, int port) throws IOException {
        cluster.configure(broker, "advertised.listeners=PLAINTEXT://127.0.0.1:" + port);
    }

    @Test
    void twoOfThreeReplicasServeAfterZooKeeperAndThenAllBrokersWereStopped() throws Exception {
        NumberedTopic topic = written(List.of(leader, follower, controller), Map.of());
        cluster.stopZooKeeper();
        List<NodeName> brokers = cluster.local().brokers();
        brokers.forEach(broker -> cluster.local().signal(broker, Signal.TERM));
        assertThat(brokers).allMatch(broker -> cluster.local().awaitEnd(broker, ItCluster.TIMEOUT.toMillis()));

        // The brokers start first, so that they find the registration that the leader has left.
        cluster.startBroker(follower);
        cluster.startBroker(controller);
        cluster.startZooKeeper();
        cluster.startSupervised(follower, controller);

        cluster.awaitIsr(topic.name(), 2);
        topic.write(1);
        topic.assertNothingLost();
    }
}
