package io.regent.it.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.admin.connect.ActiveController;
import io.regent.admin.connect.ZooKeeperView;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.it.fixtures.NumberedTopic;
import io.regent.testing.TestPorts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One of three brokers is restarted with a mistake in its configuration, and only that broker suffers. */
@Tag("thorough")
class MisconfiguredBrokerIT {

    private static final int CONTROLLER = 1;
    private static final int HEALTHY = 2;
    private static final int MISCONFIGURED = 3;

    /** An unfit controller resigns after five seconds. */
    private static final Duration LONGER_THAN_A_RESIGNATION = Duration.ofSeconds(7);

    @AutoClose
    private MixedCluster mixed;

    private ItCluster cluster;

    private void startCluster(int... victims) throws Exception {
        mixed = MixedCluster.startWithController(
                CONTROLLER, 3, new MixedLauncher(), Map.of(), MixedCluster.withShortSessions(victims));
        cluster = mixed.nodes();
    }

    @Test
    void aBrokerWithoutSuperUsersGetsTheControllerNeitherFromAWorkingNodeNorFromADeadOne() throws Exception {
        startCluster(CONTROLLER);
        NumberedTopic topic =
                new NumberedTopic(cluster, List.of(HEALTHY, CONTROLLER), Map.of("min.insync.replicas", "2"));
        topic.write(10);

        assertControllerStaysAfterRestartWith(
                "not-authorized", "authorizer.class.name=kafka.security.authorizer.AclAuthorizer");
        assertThat(cluster.logOf(MISCONFIGURED)).contains("denied CLUSTER_ACTION by broker " + MISCONFIGURED);

        int epoch = cluster.controller().epoch();
        cluster.kill(CONTROLLER);
        assertThat(cluster.awaitControllerAfter(epoch).brokerId()).isEqualTo(HEALTHY);
        topic.awaitIsrSize(1);
        cluster.startBroker(CONTROLLER);
        topic.awaitIsrSize(2);
    }

    @Test
    void aBrokerWithAnInterBrokerListenerOfItsOwnDoesNotMakeTheControllerResign() throws Exception {
        startCluster();
        String listeners =
                "PLAINTEXT://127.0.0.1:" + cluster.portOf(MISCONFIGURED) + ",OWN://127.0.0.1:" + TestPorts.next();

        assertControllerStaysAfterRestartWith(
                "listener-missing",
                "listeners=" + listeners,
                "advertised.listeners=" + listeners,
                "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,OWN:PLAINTEXT",
                "inter.broker.listener.name=OWN");
    }

    private void assertControllerStaysAfterRestartWith(String finding, String... lines) throws Exception {
        ActiveController before = cluster.controller();
        cluster.shutDown(MISCONFIGURED);
        cluster.configure(MISCONFIGURED, lines);
        cluster.startBroker(MISCONFIGURED);
        await().atMost(ItCluster.TIMEOUT).until(() -> cluster.logOf(CONTROLLER).contains(finding));
        try (ZooKeeperView view = cluster.zooKeeper()) {
            await().pollDelay(LONGER_THAN_A_RESIGNATION)
                    .atMost(ItCluster.TIMEOUT)
                    .until(view::controller, ActiveController::exists);
            assertThat(view.controller()).isEqualTo(before);
        }
    }
}
