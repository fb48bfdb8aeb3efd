package io.regent.it.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.it.fixtures.BrokerProxies;
import io.regent.it.fixtures.FailureSequences;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.NumberedTopic;
import io.regent.it.fixtures.Settings;
import io.regent.local.node.RegentLauncher;
import io.regent.local.process.Signal;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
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
    void aLeaderThatPausesBeforeItsFollowersHaveAWriteWithAcksOneLosesNothing() throws Exception {
        List<Integer> replicas = cluster.controllerFirst().reversed();
        int leader = replicas.getFirst();
        NumberedTopic topic = new NumberedTopic(cluster, replicas, Map.of());
        topic.write(100);
        long bytes = Files.size(topic.segment(leader, 0));
        FutureTask<Errors> write = new FutureTask<>(() -> topic.writeTo(leader));

        PROXIES.of(leader).stall();
        try {
            Thread.ofVirtual().start(write);
            await("the append").atMost(ItCluster.TIMEOUT).until(() -> Files.size(topic.segment(leader, 0)) > bytes);
            cluster.signal(leader, Signal.STOP);
            cluster.awaitState("another leader", topic.name(), state -> state.hasLeader() && state.leader() != leader);
        } finally {
            cluster.signal(leader, Signal.CONT);
            PROXIES.of(leader).resume();
        }

        assertThat(write).succeedsWithin(ItCluster.TIMEOUT);
        topic.assertHealsWithoutLoss();
    }

    @Test
    void aDynamicKeyDecidesWhetherAWriteWithAcksOneWaitsForAPausedFollower() throws Exception {
        List<Integer> replicas = cluster.controllerFirst().subList(1, 3);
        NumberedTopic topic = new NumberedTopic(cluster, replicas, Map.of());
        topic.write(100);

        try {
            setAcksOneWait(replicas.getFirst(), "false");
            assertThat(isrAfterWriteWithPausedFollower(topic, replicas)).hasSize(2);
        } finally {
            setAcksOneWait(replicas.getFirst(), "true");
        }
        topic.assertHealsWithoutLoss();
        assertThat(isrAfterWriteWithPausedFollower(topic, replicas)).containsExactly(replicas.getFirst());

        topic.assertHealsWithoutLoss();
        topic.delete();
    }

    private static void setAcksOneWait(int broker, String value) throws Exception {
        String key = "regent.acks.one.wait.enable";
        ConfigResource resource = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(broker));
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        try (Admin admin = cluster.admin()) {
            admin.incrementalAlterConfigs(Map.of(resource, List.of(change)))
                    .all()
                    .get();
        }
        cluster.awaitConfig(
                resource.type(),
                resource.name(),
                config -> value.equals(config.get(key).value()));
    }

    private static List<Integer> isrAfterWriteWithPausedFollower(NumberedTopic topic, List<Integer> replicas)
            throws IOException {
        cluster.signal(replicas.getLast(), Signal.STOP);
        try {
            assertThat(topic.writeTo(replicas.getFirst())).isEqualTo(Errors.NONE);
            return topic.state().isr().toList();
        } finally {
            cluster.signal(replicas.getLast(), Signal.CONT);
        }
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
        NumberedTopic early = new NumberedTopic(cluster, replicas, Map.of());
        topic.write(100);
        early.write(100);
        assertThat(topic.writeTo(leader)).isEqualTo(Errors.NONE);

        PROXIES.of(leader).stall();
        try {
            // This write arrives before the verdict, and no follower can fetch it.
            early.writeTo(leader);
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
        early.assertHealsWithoutLoss();
    }
}
