package io.regent.it.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.it.fixtures.BrokerProxies;
import io.regent.it.fixtures.FailureSequences;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.NumberedTopic;
import io.regent.it.fixtures.Settings;
import io.regent.local.node.RegentLauncher;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A fast failover among Regent's brokers costs no record. The brokers reach each other over proxies, and clients reach
 * them directly.
 */
@Tag("thorough")
class AcknowledgedRecordsIT {
    /** No session ends in a pause, even on a busy machine. */
    private static final Map<String, String> SETTINGS = Settings.merged(
            FailureSequences.SHORT_LAG,
            Map.of("zookeeper.session.timeout.ms", "40000", "auto.leader.rebalance.enable", "false"));

    @AutoClose
    private static final BrokerProxies PROXIES = new BrokerProxies();

    @AutoClose
    private static ItCluster cluster;

    private final FailureSequences failures = new FailureSequences(cluster, FailureSequences.TWO_IN_SYNC);

    @BeforeAll
    static void startCluster() throws IOException {
        cluster = ItCluster.startZooKeeperFor(3, SETTINGS, new RegentLauncher());
        PROXIES.addTo(cluster);
        cluster.restore();
    }

    /** Its proxy still accepts connections, so the leader is back before the others have a verdict. */
    @Test
    void aLeaderThatIsBackAtOnceWithoutItsTailLosesNothing() throws Exception {
        failures.leaderReturnsAtOnceWithoutItsTail().assertHealsWithoutLoss();
    }

    /**
     * Without proxies each death is noticed at once. The brokers that return wait for the session of the dead
     * controller.
     */
    @Test
    void deathsInQuickSuccessionLoseNothingThoughTheLastLosesItsTail() throws Exception {
        try (ItCluster direct = ItCluster.start(3, Map.of("zookeeper.session.timeout.ms", "6000"))) {
            new FailureSequences(direct, FailureSequences.TWO_IN_SYNC)
                    .dieInTurnAndTheDamagedReturnsLast()
                    .assertHealsWithoutLoss();
        }
    }

    @Test
    void pausesInTurnCauseNoUncleanElection() throws Exception {
        NumberedTopic topic = failures.replicasPauseInTurn();
        topic.assertHealsWithoutLoss();
        // A broker that another test kills would stay in this ISR of two, and wait for its long session.
        topic.delete();
    }

    @Test
    void aLeaderThatOnlyClientsReachRefusesWritesThroughoutALongCut() throws Exception {
        cutOffLeader(Duration.ofSeconds(25));
    }

    @Test
    void aLeaderThatOnlyClientsReachKeepsServingWhatNoOtherReplicaCanTakeOver() throws Exception {
        List<Integer> replicas = cluster.controllerFirst().reversed();
        int leader = replicas.getFirst();
        NumberedTopic replicated = new NumberedTopic(cluster, replicas, Map.of());
        NumberedTopic alone = new NumberedTopic(cluster, List.of(leader), Map.of());

        PROXIES.of(leader).stall();
        try {
            cluster.awaitState("another leader", replicated.name(), state -> state.leader() != leader);
            await("a refusal by the former leader")
                    .atMost(ItCluster.TIMEOUT)
                    .until(() -> replicated.offerTo(leader) == Errors.NOT_LEADER_OR_FOLLOWER);
            assertThat(alone.state().leader()).isEqualTo(leader);
            alone.write(100);
            alone.assertNothingLost();
            cluster.awaitMetadata(
                    "the same leader",
                    alone.name(),
                    only -> only.getFirst().leaderId.equals(Optional.of(leader)));
        } finally {
            PROXIES.of(leader).resume();
        }
        replicated.assertHealsWithoutLoss();
        alone.assertHealsWithoutLoss();
    }

    private static void cutOffLeader(Duration afterVerdict) throws Exception {
        List<Integer> replicas = cluster.controllerFirst().reversed();
        int leader = replicas.getFirst();
        NumberedTopic topic = new NumberedTopic(cluster, replicas, Map.of());
        topic.write(100);
        assertThat(topic.offerTo(leader)).isEqualTo(Errors.NONE);

        PROXIES.of(leader).stall();
        try {
            cluster.awaitState("another leader", topic.name(), state -> state.hasLeader() && state.leader() != leader);
            await("a refusal by the former leader")
                    .atMost(ItCluster.TIMEOUT)
                    .until(() -> topic.offerTo(leader) == Errors.NOT_LEADER_OR_FOLLOWER);
            topic.write(250, "1");
            long end = System.nanoTime() + afterVerdict.toNanos();
            await("refusals until the cut ends").atMost(ItCluster.TIMEOUT).until(() -> {
                assertThat(topic.offerTo(leader)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
                return System.nanoTime() - end > 0;
            });
        } finally {
            PROXIES.of(leader).resume();
        }
        topic.assertHealsWithoutLoss();
    }
}
