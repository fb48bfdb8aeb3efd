package io.regent.it.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.connect.ActiveController;
import io.regent.admin.connect.ZooKeeperView;
import io.regent.it.fixtures.AckedLoad;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.local.process.Signal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A paused process under acks=all load: it counts as dead long before its session ends, and rejoins when it resumes.
 */
@Tag("thorough")
class HungNodeIT {

    private static final String TOPIC = "held";
    private static final int SESSION_TIMEOUT_MS = 120_000;
    /** Longer than a live process may pause on a busy machine. */
    private static final String TIMEOUT_MS = "5000";

    /** Three nodes notice silence together. */
    private static final Map<String, String> SILENCE = Map.of("regent.failure.silence.timeout.ms", TIMEOUT_MS);

    /** One of two nodes alone decides by heartbeats. Only the unsafe failover replaces a silent leader of Kafka's. */
    private static final Map<String, String> HEARTBEATS = Map.of(
            "regent.failure.unsafe.failover.enable",
            "true",
            "regent.failure.heartbeat.timeout.ms",
            TIMEOUT_MS,
            "zookeeper.session.timeout.ms",
            Integer.toString(SESSION_TIMEOUT_MS));

    /** Enough for the heartbeat timeout and the elections on a busy machine, but far less than the session timeout. */
    private static final Duration NOTICED_WITHIN = Duration.ofMillis(SESSION_TIMEOUT_MS / 2);

    @Test
    void aHungControllerLosesItsTermAndItsLeadersAndComesBackFenced() throws Exception {
        try (ItCluster cluster = ItCluster.startWithSessionsOf(SESSION_TIMEOUT_MS, 3, SILENCE);
                ZooKeeperView view = cluster.zooKeeper()) {
            ActiveController before = cluster.controller();
            int hung = before.brokerId();
            createLedBy(cluster, hung);
            try (AckedLoad load = new AckedLoad(cluster.bootstrap(), TOPIC)) {
                // Long enough for every node to have answered the others once.
                load.awaitMore(500);
                cluster.signal(hung, Signal.STOP);
                try {
                    Awaitility.await("another controller and other leaders")
                            .atMost(NOTICED_WITHIN)
                            .ignoreExceptions()
                            .until(() -> view.controller().epoch() > before.epoch()
                                    && view.leaderOf(TOPIC, 0) != hung
                                    && view.leaderOf(TOPIC, 0) != ActiveController.NO_BROKER);
                } finally {
                    cluster.signal(hung, Signal.CONT);
                }

                cluster.awaitIsr(TOPIC, 3);
                assertThat(cluster.actsAsController(hung)).isFalse();
                assertThat(cluster.actsAsController(cluster.controller().brokerId()))
                        .isTrue();
                load.awaitMore(100);
                load.stopAndVerify();
            }
        }
    }

    @Test
    void aHungKafkaControllerIsReplacedByARegentNodeAndComesBackByItself() throws Exception {
        int regent = 1;
        int kafka = 2;
        try (MixedCluster cluster = MixedCluster.startWithController(
                        kafka, 2, new MixedLauncher().kafka("kafka-3.9", kafka), HEARTBEATS, nodes -> {
                            nodes.allowSessionsOf(SESSION_TIMEOUT_MS);
                            nodes.startZooKeeper();
                        });
                ZooKeeperView view = cluster.nodes().zooKeeper()) {
            ActiveController before = cluster.nodes().controller();
            cluster.nodes().create(ItCluster.placed(TOPIC, List.of(List.of(kafka, regent))));
            cluster.nodes().awaitIsr(TOPIC, 2);
            long registered = cluster.nodes().brokerEpochOf(kafka);

            cluster.nodes().signal(kafka, Signal.STOP);
            try {
                Awaitility.await("Regent as the controller and the leader")
                        .atMost(NOTICED_WITHIN)
                        .ignoreExceptions()
                        .until(() -> view.controller().brokerId() == regent && view.leaderOf(TOPIC, 0) == regent);
            } finally {
                cluster.nodes().signal(kafka, Signal.CONT);
            }

            cluster.nodes().awaitIsr(TOPIC, 2);
            assertThat(cluster.nodes().brokerEpochOf(kafka))
                    .as("the registration, which was not replaced")
                    .isEqualTo(registered);
            assertThat(cluster.nodes().controller().brokerId()).isEqualTo(regent);
            assertThat(cluster.nodes().controller().epoch()).isGreaterThan(before.epoch());
        }
    }

    private static void createLedBy(ItCluster cluster, int leader) throws Exception {
        List<Integer> replicas = List.of(leader, leader % 3 + 1, (leader + 1) % 3 + 1);
        cluster.create(ItCluster.placed(TOPIC, List.of(replicas)).configs(Map.of("min.insync.replicas", "2")));
    }
}
