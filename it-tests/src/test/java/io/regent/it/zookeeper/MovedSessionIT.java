package io.regent.it.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.admin.check.EnsembleTimes;
import io.regent.admin.connect.ActiveController;
import io.regent.admin.connect.ZooKeeperView;
import io.regent.it.fixtures.AckedLoad;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.it.fixtures.ZooKeeperEnsemble;
import io.regent.metadata.znode.SilenceDayZnode;
import io.regent.testing.TcpProxy;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A server of ZooKeeper 3.5 processes an attempt to connect that the client gave up, and so claims its session. The
 * server that the client uses then refuses each multi, but keeps the connection.
 */
@Tag("thorough")
class MovedSessionIT {

    private static final String TOPIC = "steady";
    private static final String RECONNECTED = "Reconnected ZooKeeper session";

    /** No session ends within the test. */
    private static final Map<String, String> SETTINGS = Map.of("zookeeper.session.timeout.ms", "40000");

    @Test
    void theControllerKeepsItsTermAndReplacesADeadLeader() throws Exception {
        MixedLauncher old = new MixedLauncher().zooKeeperOf("kafka-2.8");
        try (ZooKeeperEnsemble ensemble = new ZooKeeperEnsemble(EnsembleTimes.RECOMMENDED, old);
                TcpProxy used = TcpProxy.onTestPort(ensemble.portOf(ensemble.follower()));
                TcpProxy late =
                        TcpProxy.onTestPort(ensemble.portOf((ensemble.follower() + 1) % ZooKeeperEnsemble.SERVERS))) {
            late.reject();
            String connect = "127.0.0.1:" + used.port() + ",127.0.0.1:" + late.port();
            try (ItCluster cluster = ItCluster.startOver(connect, 3, SETTINGS)) {
                cluster.create(new NewTopic(TOPIC, 6, (short) 3).configs(Map.of("min.insync.replicas", "2")));
                ActiveController controller = cluster.controller();
                List<Integer> brokers = cluster.controllerFirst();
                assertThat(count(cluster, brokers.getFirst(), RECONNECTED))
                        .as("each session needs a second attempt, and seldom a third")
                        .isLessThanOrEqualTo(2 * count(cluster, brokers.getFirst(), "Opened ZooKeeper session"));
                try (AckedLoad load = new AckedLoad(cluster.bootstrap(), TOPIC)) {
                    load.awaitMore(500);
                    awaitLastSingleWrite(cluster);
                    moveSession(cluster, brokers.getFirst(), used, late);
                    load.awaitMore(500);

                    long sinceNanos = System.nanoTime();
                    cluster.kill(brokers.getLast());
                    load.awaitMore(50);
                    System.out.printf(
                            "Writes resumed after %d ms%n",
                            Duration.ofNanos(System.nanoTime() - sinceNanos).toMillis());

                    assertThat(cluster.logOf(brokers.getFirst())).contains("Another ZooKeeper server has claimed");
                    assertThat(cluster.controller()).isEqualTo(controller);
                    load.stopAndVerify();
                }
            }
        }
    }

    /**
     * The brokers create the parent of their records of silences some seconds after they start, and not in a multi. The
     * server answers such a write of a moved session by closing the connection, so no multi would be refused.
     */
    private static void awaitLastSingleWrite(ItCluster cluster) {
        try (ZooKeeperView view = cluster.zooKeeper()) {
            await().atMost(ItCluster.TIMEOUT)
                    .until(() -> view.curator().checkExists().forPath(SilenceDayZnode.PARENT) != null);
        }
    }

    /** Makes the broker try the late server, give it up and return, before that server gets the attempt. */
    private static void moveSession(ItCluster cluster, int broker, TcpProxy used, TcpProxy late) throws Exception {
        late.stall();
        late.accept();
        used.reject();
        used.accept();
        await().atMost(ItCluster.TIMEOUT).until(() -> count(cluster, broker, "to another server") > 0);
        // This needs the controller's session, so it ends when the session is back.
        cluster.create(new NewTopic("moved", 1, (short) 3));
        late.resume();
    }

    private static long count(ItCluster cluster, int broker, String text) throws IOException {
        return cluster.logOf(broker).lines().filter(line -> line.contains(text)).count();
    }
}
