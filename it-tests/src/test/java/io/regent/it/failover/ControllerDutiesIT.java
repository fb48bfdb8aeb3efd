package io.regent.it.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.admin.connect.ActiveController;
import io.regent.admin.connect.ZooKeeperView;
import io.regent.it.fixtures.AckedLoad;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.host.ColdJvms;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.ControllerZnode;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Shows with processes what Regent exists for: the race for {@code /controller}, a failover and a reassignment. These
 * are the only tests that start brokers in a plain {@code mvn verify}.
 */
@ColdJvms
class ControllerDutiesIT {
    private static final List<Integer> BROKERS = List.of(1, 2, 3);

    @AutoClose
    private static ItCluster cluster;

    @BeforeAll
    static void startCluster() throws Exception {
        cluster = ItCluster.start(BROKERS.size(), Map.of());
    }

    @BeforeEach
    void startAllBrokers() {
        cluster.restore();
    }

    @Test
    void exactlyOneBrokerWinsTheRaceAndTheRaceRepeatsWhenTheZnodeIsDeleted() throws Exception {
        try (ZooKeeperView view = cluster.zooKeeper()) {
            ActiveController first = cluster.controller();
            assertIsTheOnlyController(view, first.brokerId());

            view.client().delete(ControllerZnode.PATH, -1);

            assertIsTheOnlyController(
                    view, cluster.awaitControllerAfter(first.epoch()).brokerId());
        }
    }

    private static void assertIsTheOnlyController(ZooKeeperView view, int winner) throws Exception {
        assertThat(view.client().exists(ControllerZnode.PATH, false).getEphemeralOwner())
                .as("the session that owns /controller")
                .isEqualTo(view.client().exists(BrokerZnode.path(winner), false).getEphemeralOwner());
        await().atMost(ItCluster.TIMEOUT).untilAsserted(() -> {
            for (int broker : BROKERS) {
                assertThat(cluster.actsAsController(broker))
                        .as("broker %d acts as the controller", broker)
                        .isEqualTo(broker == winner);
            }
        });
    }

    @Test
    void aKilledControllerIsReplacedWithoutLosingARecordAndComesBackIntoTheIsr() throws Exception {
        cluster.create(new NewTopic("orders", 6, (short) 3).configs(Map.of("min.insync.replicas", "2")));
        try (AckedLoad load = new AckedLoad(cluster.bootstrap(), "orders")) {
            load.awaitMore(100);
            ActiveController first = cluster.controller();

            cluster.kill(first.brokerId());

            assertThat(cluster.awaitControllerAfter(first.epoch()).brokerId()).isNotEqualTo(first.brokerId());
            load.awaitMore(500);
            cluster.awaitIsr("orders", 2);

            cluster.startBroker(first.brokerId());
            cluster.awaitIsr("orders", 3);
            load.awaitMore(500);
            load.stopAndVerify();
        }
    }

    @Test
    void aPartitionIsReassignedToOtherBrokersWithoutLosingARecord() throws Exception {
        List<List<Integer>> target = List.of(List.of(3, 2));
        cluster.create(ItCluster.placed("moved", List.of(List.of(1))));
        try (AckedLoad load = new AckedLoad(cluster.bootstrap(), "moved")) {
            load.awaitMore(100);

            cluster.reassign("moved", target);

            cluster.awaitReassigned("moved", target);
            load.awaitMore(100);
            load.stopAndVerify();
        }
    }
}
