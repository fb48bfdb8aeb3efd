package io.regent.it.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.it.fixtures.ControllerNode;
import io.regent.it.fixtures.FailureSequences;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.it.fixtures.NumberedTopic;
import io.regent.it.fixtures.Settings;
import io.regent.local.process.Signal;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Apache Kafka's brokers under a Regent node with the role controller only keep what they keep under their own
 * controller.
 */
@Tag("thorough")
class AcknowledgedRecordsOnKafkaIT {
    @TempDir
    private static Path directory;

    @AutoClose
    private static ItCluster cluster;

    @AutoClose
    private static ControllerNode controller;

    /** Only the brokers' properties files say that two replicas have to be in sync. */
    private final FailureSequences failures = new FailureSequences(cluster, Map.of());

    @BeforeAll
    static void startCluster() throws Exception {
        cluster = ItCluster.startZooKeeperFor(
                3,
                Settings.merged(
                        FailureSequences.SHORT_LAG,
                        Map.of("min.insync.replicas", "2", "auto.leader.rebalance.enable", "false"),
                        // The last member of an ISR has no successor, and stops only after all attempts.
                        Map.of("controlled.shutdown.retry.backoff.ms", "200")),
                new MixedLauncher().kafka("kafka-3.9", 1, 2, 3));
        cluster.restore();
        // A single Regent node notices a pause by heartbeats only.
        controller = new ControllerNode(cluster, directory, "regent.failure.heartbeat.timeout.ms=2000");
        controller.start();
    }

    @BeforeEach
    void startBrokers() {
        cluster.startSupervised(1, 2, 3);
    }

    @Test
    void aLeaderThatIsBackAtOnceWithoutItsTailLosesNothing() throws Exception {
        failures.leaderReturnsAtOnceWithoutItsTail().assertHealsWithoutLoss();
    }

    /** The last to die must keep its tail: Kafka's brokers do not report a crash, so it leads with what it has. */
    @Test
    void deathsInQuickSuccessionLoseNothingThoughTheFirstLosesItsTailAndReturnsFirst() throws Exception {
        NumberedTopic topic = new NumberedTopic(cluster, List.of(1, 2, 3), Map.of());
        topic.write(FailureSequences.RECORDS);
        cluster.kill(3);
        topic.awaitIsrSize(2);
        cluster.kill(2);
        cluster.kill(1);
        cluster.cutUnflushedTails(3);

        List.of(1, 2, 3).forEach(cluster::awaitUnregistered);
        cluster.startSupervised(3);
        cluster.startSupervised(1, 2);

        topic.assertHealsWithoutLoss();
    }

    @Test
    void pausesInTurnCauseNoUncleanElection() throws Exception {
        failures.replicasPauseInTurn().assertHealsWithoutLoss();
    }

    /** Kafka acknowledges a write with acks=1 at once, so a failover could lose it. */
    @Test
    void aPausedBrokerLeavesTheIsrWhereItFollowsButKeepsWhatItLeads() throws Exception {
        NumberedTopic led = new NumberedTopic(cluster, List.of(1, 2, 3), Map.of());
        NumberedTopic followed = new NumberedTopic(cluster, List.of(2, 1, 3), Map.of());
        followed.write(100);
        led.write(100, "1");

        cluster.signal(1, Signal.STOP);
        try {
            followed.awaitIsrSize(2);
            followed.write(100);
            assertThat(led.state().leader()).isEqualTo(1);
        } finally {
            cluster.signal(1, Signal.CONT);
        }
        assertThat(led.writeTo(1)).isEqualTo(Errors.NONE);

        led.assertHealsWithoutLoss();
        followed.assertHealsWithoutLoss();
    }

    @Test
    void anUncleanElectionOnRequestPicksTheLongestLog() throws Exception {
        NumberedTopic topic = leaderlessWithLongerLogOnBroker3(cluster);
        // A new client for each attempt: the first may still have the metadata from before the restarts.
        await("an unclean election")
                .atMost(ItCluster.TIMEOUT)
                .ignoreExceptions()
                .until(() -> {
                    try (Admin admin = cluster.admin()) {
                        admin.electLeaders(ElectionType.UNCLEAN, Set.of(new TopicPartition(topic.name(), 0)))
                                .all()
                                .get();
                        return true;
                    }
                });

        assertLongestLogLeads(cluster, topic);
    }

    @Test
    void anUncleanElectionByConfigurationPicksTheLongestLog() throws Exception {
        assertConfigurationElectsLongestLog(cluster);
    }

    /** Kafka 2.4 does not say in which leader epoch a follower's log ends. */
    @Test
    void anUncleanElectionAmongBrokersOfKafka24PicksTheLongestLog(@TempDir Path nodeDirectory) throws Exception {
        try (ItCluster old = ItCluster.startZooKeeperFor(
                        3,
                        Map.of("controlled.shutdown.max.retries", "1", "controlled.shutdown.retry.backoff.ms", "200"),
                        new MixedLauncher().kafka("kafka-2.4", 1, 2, 3));
                ControllerNode node = new ControllerNode(old, nodeDirectory)) {
            old.restore();
            node.start();
            assertConfigurationElectsLongestLog(old);
        }
    }

    private static void assertConfigurationElectsLongestLog(ItCluster cluster) throws Exception {
        NumberedTopic topic = leaderlessWithLongerLogOnBroker3(cluster);
        AlterConfigOp allow =
                new AlterConfigOp(new ConfigEntry("unclean.leader.election.enable", "true"), AlterConfigOp.OpType.SET);
        try (Admin admin = cluster.admin()) {
            admin.incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()), List.of(allow)))
                    .all()
                    .get();
        }

        assertLongestLogLeads(cluster, topic);
    }

    /** Broker 1 is the ISR, with 300 records, and is gone. Broker 2 has 100, and broker 3 has 200. */
    private static NumberedTopic leaderlessWithLongerLogOnBroker3(ItCluster cluster) throws Exception {
        NumberedTopic topic = new NumberedTopic(cluster, List.of(1, 2, 3), Map.of("min.insync.replicas", "1"));
        for (int broker : List.of(2, 3, 1)) {
            topic.write(100);
            cluster.shutDown(broker);
        }
        cluster.startSupervised(2, 3);
        cluster.awaitState("no leader", topic.name(), state -> !state.hasLeader());
        return topic;
    }

    private static void assertLongestLogLeads(ItCluster cluster, NumberedTopic topic) {
        assertThat(topic.awaitLeader()).isEqualTo(3);
        cluster.awaitIsr(topic.name(), 2);
        assertThat(topic.read()).hasSize(200);
    }
}
