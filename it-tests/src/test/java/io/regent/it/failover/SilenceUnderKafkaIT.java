package io.regent.it.failover;

import static io.regent.it.fixtures.FailureSequences.RECORDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.fixtures.BrokerProxies;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.it.fixtures.NumberedTopic;
import io.regent.local.process.Signal;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Under Apache Kafka's controller, a Regent broker that the other two report as silent behaves like one of Kafka's. */
@Tag("thorough")
class SilenceUnderKafkaIT {
    private static final int FOLLOWER = 1;
    private static final int LEADER = 3;
    private static final int KAFKA = 4;
    private static final String THROTTLE = "follower.replication.throttled.rate";

    /** No session ends in a pause. A throttled follower still makes one fetch, which must not be enough to catch up. */
    private static final Map<String, String> SETTINGS = Map.of(
            "regent.node.roles", "broker",
            "zookeeper.session.timeout.ms", "40000",
            "replica.lag.time.max.ms", "3000",
            "replica.fetch.max.bytes", "512");

    @AutoClose
    private static final BrokerProxies PROXIES = new BrokerProxies();

    @AutoClose
    private static MixedCluster mixed;

    private final ItCluster cluster = mixed.nodes();

    @BeforeAll
    static void startCluster() throws Exception {
        mixed = MixedCluster.startWithController(
                KAFKA, 4, new MixedLauncher().kafka("kafka-3.9", KAFKA), SETTINGS, prepared -> {
                    PROXIES.addTo(prepared);
                    prepared.startZooKeeper();
                });
    }

    @Test
    void aPauseOfTheLeaderCausesNoUncleanElection() throws Exception {
        NumberedTopic topic = new NumberedTopic(
                cluster,
                List.of(LEADER, FOLLOWER),
                Map.of("unclean.leader.election.enable", "true", "follower.replication.throttled.replicas", "*"));
        throttleFollower(AlterConfigOp.OpType.SET);
        cluster.shutDown(FOLLOWER);
        topic.write(RECORDS);
        cluster.startSupervised(FOLLOWER);
        long brokerEpoch = cluster.brokerEpochOf(LEADER);

        cluster.signal(LEADER, Signal.STOP);
        try {
            cluster.awaitVerdict(LEADER, true);
            // The reports must last until the leader has resumed and read them.
            PROXIES.of(LEADER).stall();
            cluster.signal(LEADER, Signal.CONT);
            topic.write(1);
            assertThat(topic.state().isr().toList()).containsExactly(LEADER);
        } finally {
            cluster.signal(LEADER, Signal.CONT);
            PROXIES.of(LEADER).resume();
        }
        cluster.awaitVerdict(LEADER, false);
        throttleFollower(AlterConfigOp.OpType.DELETE);

        topic.assertHealsWithoutLoss();
        assertThat(cluster.brokerEpochOf(LEADER)).isEqualTo(brokerEpoch);
    }

    @Test
    void aLeaderThatOnlyClientsReachKeepsServing() throws Exception {
        NumberedTopic topic = new NumberedTopic(cluster, List.of(LEADER, FOLLOWER), Map.of());
        long brokerEpoch = cluster.brokerEpochOf(LEADER);

        PROXIES.of(LEADER).stall();
        try {
            cluster.awaitVerdict(LEADER, true);
            topic.write(100, "1");
            assertThat(topic.offerTo(LEADER)).isEqualTo(Errors.NONE);
            topic.awaitIsrSize(1);
            topic.write(100);
            topic.assertNothingLost();
        } finally {
            PROXIES.of(LEADER).resume();
        }
        cluster.awaitVerdict(LEADER, false);

        topic.assertHealsWithoutLoss();
        assertThat(cluster.brokerEpochOf(LEADER)).isEqualTo(brokerEpoch);
        assertThat(cluster.logOf(LEADER)).doesNotContain("rejects writes");
    }

    private void throttleFollower(AlterConfigOp.OpType operation) throws Exception {
        ConfigResource follower = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(FOLLOWER));
        try (Admin admin = cluster.admin()) {
            admin.incrementalAlterConfigs(
                            Map.of(follower, List.of(new AlterConfigOp(new ConfigEntry(THROTTLE, "1"), operation))))
                    .all()
                    .get();
        }
    }
}
