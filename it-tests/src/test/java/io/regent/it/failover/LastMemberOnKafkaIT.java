package io.regent.it.failover;

import static io.regent.it.fixtures.FailureSequences.RECORDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.fixtures.ControllerNode;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.it.fixtures.NumberedTopic;
import io.regent.local.process.Signal;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Under Regent's controller, a Kafka broker returns as the last member of an ISR while broker 3 is away. */
@Tag("thorough")
class LastMemberOnKafkaIT {
    @TempDir
    private static Path directory;

    @AutoClose
    private static ItCluster cluster;

    @AutoClose
    private static ControllerNode controller;

    private static NumberedTopic twoReplicas;
    private static NumberedTopic threeReplicas;

    @BeforeAll
    static void startClusterAndStopBroker3() throws Exception {
        cluster = ItCluster.startZooKeeperFor(
                3,
                Map.of(
                        "zookeeper.session.timeout.ms", "6000",
                        "auto.leader.rebalance.enable", "false",
                        // The last member of an ISR cannot hand over, so retries would only take time.
                        "controlled.shutdown.max.retries", "1"),
                new MixedLauncher().kafka("kafka-3.9", 1, 2, 3));
        cluster.restore();
        // An election that waited for broker 3 would outlast the test.
        controller = new ControllerNode(cluster, directory, "regent.leader.recovery.timeout.ms=600000");
        controller.start();
        twoReplicas = new NumberedTopic(cluster, List.of(2, 3), Map.of());
        threeReplicas = new NumberedTopic(cluster, List.of(1, 2, 3), Map.of());
        cluster.shutDown(3);
    }

    /**
     * Kafka's broker ignores a LeaderAndIsr request without a leader, and continues to acknowledge records alone. So a
     * controller must not add a follower to the ISR, even if it has found both logs equal.
     */
    @Test
    void recordsThatALeaderAcknowledgesAfterItsSessionHasExpiredSurviveItsShutdown() throws Exception {
        cluster.awaitIsr(threeReplicas.name(), 2);
        threeReplicas.write(100);
        List<Integer> followerFirst = List.of(2, 1);
        try {
            for (int broker : followerFirst) {
                cluster.signal(broker, Signal.STOP);
                cluster.awaitUnregistered(broker);
            }
            cluster.awaitState("no leader", threeReplicas.name(), state -> !state.hasLeader());
        } finally {
            followerFirst.forEach(broker -> cluster.signal(broker, Signal.CONT));
        }

        threeReplicas.awaitIsrSize(2);
        threeReplicas.sendUntilAcknowledged(1, threeReplicas.idempotentBatch(900));
        cluster.shutDown(1);
        assertThat(threeReplicas.awaitLeader()).isEqualTo(2);
        cluster.startSupervised(1);

        cluster.awaitIsr(threeReplicas.name(), 2);
        threeReplicas.assertNothingLost();
    }

    @Test
    void aCleanlyRestartedBrokerLeadsWithoutAWaitForTheOtherReplica() throws Exception {
        twoReplicas.write(RECORDS);
        cluster.shutDown(2);
        cluster.awaitState("no leader", twoReplicas.name(), state -> !state.hasLeader());

        cluster.startSupervised(2);

        assertThat(twoReplicas.awaitLeader()).isEqualTo(2);
        twoReplicas.write(1);
        twoReplicas.assertNothingLost();
    }
}
