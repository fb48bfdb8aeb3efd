package io.regent.it.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.connect.ActiveController;
import io.regent.admin.connect.ZooKeeperView;
import io.regent.it.fixtures.AckedLoad;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.ZooKeeperEnsemble;
import io.regent.local.process.Signal;
import io.regent.metadata.znode.BrokerZnode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Failures of servers in an ensemble of three, under acks=all load: they cost no registration, no term and no record.
 *
 * <p>{@code -Doutage.ms=N} sets how long ZooKeeper is away.
 */
@Tag("thorough")
class ZooKeeperEnsembleIT {

    private static final String TOPIC = "steady";
    private static final int SESSION_TIMEOUT_MS = 8_000;

    /** ZooKeeper's client gives up a session after 4/3 of its timeout. */
    private static final Duration OUTAGE =
            Duration.ofMillis(Integer.getInteger("outage.ms", SESSION_TIMEOUT_MS * 3 / 2));

    private static ZooKeeperEnsemble ensemble;
    private static ItCluster cluster;
    private static AckedLoad load;

    private ActiveController controller;
    private Map<Integer, Long> registrations;

    @BeforeAll
    static void startCluster() throws Exception {
        ensemble = new ZooKeeperEnsemble();
        cluster = ItCluster.startOver(
                ensemble.connectString(),
                3,
                Map.of("zookeeper.session.timeout.ms", Integer.toString(SESSION_TIMEOUT_MS)));
        cluster.create(new NewTopic(TOPIC, 6, (short) 3).configs(Map.of("min.insync.replicas", "2")));
        load = AckedLoad.inLargeBursts(cluster, TOPIC);
    }

    @AfterAll
    static void stopCluster() throws Exception {
        try (var first = ensemble;
                var second = cluster;
                var third = load) {
            third.stopAndVerify();
        }
    }

    @BeforeEach
    void remember() throws Exception {
        load.awaitMore(100);
        controller = cluster.controller();
        registrations = registrations();
    }

    /** When each broker registered. */
    private static Map<Integer, Long> registrations() throws Exception {
        try (ZooKeeperView view = cluster.zooKeeper()) {
            Map<Integer, Long> found = new TreeMap<>();
            for (int broker : view.brokers()) {
                found.put(
                        broker,
                        view.client().exists(BrokerZnode.path(broker), false).getCzxid());
            }
            return found;
        }
    }

    @AfterEach
    void nothingHasChanged() throws Exception {
        ensemble.awaitAll();
        awaitAllConnected();
        assertThat(cluster.controller()).isEqualTo(controller);
        assertThat(registrations()).hasSize(3).isEqualTo(registrations);
        cluster.create(new NewTopic("after-" + System.nanoTime(), 1, (short) 3));
        load.awaitMore(100);
        assertThat(load.failures()).isZero();
    }

    /** Waits until each broker has changed its own configuration, for which it writes to ZooKeeper. */
    private static void awaitAllConnected() {
        AlterConfigOp retention =
                new AlterConfigOp(new ConfigEntry("log.retention.ms", "604800000"), AlterConfigOp.OpType.SET);
        try (Admin admin = cluster.admin()) {
            for (int broker = 1; broker <= 3; broker++) {
                ConfigResource resource = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(broker));
                Awaitility.await("broker " + broker + " over ZooKeeper")
                        .atMost(ItCluster.TIMEOUT)
                        .ignoreExceptions()
                        .until(() -> {
                            admin.incrementalAlterConfigs(Map.of(resource, List.of(retention)))
                                    .all()
                                    .get();
                            return true;
                        });
            }
        }
    }

    @Test
    void theLeaderIsKilled() throws Exception {
        int leader = ensemble.leader();
        ensemble.kill(leader);
        awaitAllConnected();
        ensemble.restart(leader);
    }

    @Test
    void aFollowerStandsStill() throws Exception {
        int follower = ensemble.follower();
        ensemble.signal(follower, Signal.STOP);
        try {
            Awaitility.await("the controller and all registrations stay")
                    .during(OUTAGE)
                    .pollInterval(Duration.ofSeconds(1))
                    .atMost(OUTAGE.plus(ItCluster.TIMEOUT))
                    .until(() -> cluster.controller().equals(controller)
                            && registrations().equals(registrations));
        } finally {
            ensemble.signal(follower, Signal.CONT);
        }
    }

    @Test
    void theQuorumIsLost() throws Exception {
        int leader = ensemble.leader();
        int follower = ensemble.follower();
        ensemble.kill(leader);
        ensemble.kill(follower);
        long end = System.nanoTime() + OUTAGE.toNanos();
        while (System.nanoTime() < end) {
            load.awaitMore(500);
        }
        ensemble.restart(leader);
        ensemble.restart(follower);
    }
}
