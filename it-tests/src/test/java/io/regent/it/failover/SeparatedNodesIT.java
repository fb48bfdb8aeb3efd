package io.regent.it.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.admin.connect.ActiveController;
import io.regent.it.fixtures.FailureSequences;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.NumberedTopic;
import io.regent.it.fixtures.PeerProxies;
import io.regent.local.node.RegentLauncher;
import io.regent.testing.TcpProxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What some nodes believe behind a cut does not stop partitions whose replicas are healthy. All reach ZooKeeper. */
@Tag("thorough")
class SeparatedNodesIT {
    @AutoClose
    private final PeerProxies proxies = new PeerProxies();

    @AutoClose
    private ItCluster cluster;

    @Test
    void aBrokerThatLosesItsWayToAllPeersAndThenDiesTakesNoPartitionWithIt() throws Exception {
        start(3, 10_000);
        List<NumberedTopic> topics = topicsLedInTurnBy(List.of(1, 2, 3), Map.of());
        ActiveController controller = cluster.controller();
        List<TcpProxy> sidecar = List.of(proxies.between(3, 1), proxies.between(3, 2));

        // Both proxies stop forwarding before the first one closes its connections, as if they were one process.
        sidecar.forEach(TcpProxy::stall);
        for (TcpProxy proxy : sidecar) {
            proxy.reject();
        }
        await().atMost(ItCluster.TIMEOUT)
                .until(() -> cluster.logOf(3).contains("Node 1 appears to be dead, but no other node confirms")
                        || !cluster.controller().equals(controller));

        assertThat(cluster.controller()).isEqualTo(controller);
        assertThat(topics)
                .allSatisfy(topic -> assertThat(topic.state().isr().toList()).contains(1, 2));
        cluster.kill(3);
        for (NumberedTopic topic : topics) {
            topic.sendUntilAcknowledged(topic.awaitLeader(), topic.idempotentBatch(10));
            topic.assertNothingLost();
        }
    }

    @Test
    void brokersThatAreCutOffFromTheControllersButReachEachOtherKeepTheirLeadersAndTakeWrites() throws Exception {
        start(6, 40_000);
        List<Integer> separated = List.of(4, 5, 6);
        List<NumberedTopic> topics = topicsLedInTurnBy(separated, FailureSequences.TWO_IN_SYNC);
        List<Integer> leaders = topics.stream().map(NumberedTopic::awaitLeader).toList();
        List<TcpProxy> cut = new ArrayList<>();
        for (int near : List.of(1, 2, 3)) {
            separated.forEach(far -> cut.addAll(List.of(proxies.between(near, far), proxies.between(far, near))));
        }

        cut.forEach(TcpProxy::stall);
        for (int broker : separated) {
            await().atMost(ItCluster.TIMEOUT)
                    .until(() -> cluster.logOf(1).contains("broker " + broker + " is suspected;")
                            && cluster.logOf(broker).contains("report this broker as silent"));
        }

        for (NumberedTopic topic : topics) {
            topic.sendUntilAcknowledged(topic.awaitLeader(), topic.idempotentBatch(10));
        }
        assertThat(topics).map(NumberedTopic::awaitLeader).isEqualTo(leaders);
        cut.forEach(TcpProxy::resume);
        for (NumberedTopic topic : topics) {
            topic.assertHealsWithoutLoss();
        }
    }

    /** Starts a cluster whose controller is broker 1. */
    private void start(int brokers, int sessionTimeoutMs) throws Exception {
        cluster = ItCluster.startZooKeeperFor(
                brokers,
                Map.of(
                        "zookeeper.session.timeout.ms",
                        Integer.toString(sessionTimeoutMs),
                        "auto.leader.rebalance.enable",
                        "false"),
                new RegentLauncher());
        proxies.addTo(cluster);
        cluster.startBroker(1);
        cluster.awaitServing(1);
        cluster.restore();
    }

    private List<NumberedTopic> topicsLedInTurnBy(List<Integer> brokers, Map<String, String> config) throws Exception {
        List<NumberedTopic> topics = new ArrayList<>();
        for (int first = 0; first < brokers.size(); first++) {
            List<Integer> replicas = new ArrayList<>(brokers);
            Collections.rotate(replicas, -first);
            NumberedTopic topic = new NumberedTopic(cluster, replicas, config);
            topic.write(10);
            topics.add(topic);
        }
        return topics;
    }
}
