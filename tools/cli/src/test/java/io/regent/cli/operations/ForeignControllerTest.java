package io.regent.cli.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.metadata.PlanHead;
import io.regent.metadata.znode.BrokerMarksZnode;
import io.regent.metadata.znode.ClusterIdZnode;
import io.regent.metadata.znode.ControllerZnode;
import io.regent.metadata.znode.PlanZnodes;
import io.regent.testing.TestPorts;
import io.regent.zk.client.Curators;
import io.regent.zk.client.ZkSecurity;
import io.regent.zk.server.InProcessServer;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeSet;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands against the znodes of a cluster whose controller is not Regent's. */
@Tag("thorough")
class ForeignControllerTest {

    @Test
    void aPlanWaitsAndMaintenanceIsRefused(@TempDir Path directory) throws Exception {
        try (InProcessServer server = InProcessServer.start(TestPorts.next(), directory, 3_000, Map.of());
                CuratorFramework zooKeeper =
                        Curators.connect(server.connectString(), 60_000, 60_000, ZkSecurity.NONE)) {
            String cluster = " --zookeeper " + server.connectString();
            zooKeeper.create().creatingParentsIfNeeded().forPath(ClusterIdZnode.PATH, ClusterIdZnode.encode("cluster"));
            assertThat(CommandCluster.runAsTyped("replicas status" + cluster)
                            .exitsWith(0)
                            .out())
                    .contains("There is no plan.");
            assertThat(zooKeeper.checkExists().forPath("/regent")).isNull();

            PlanHead head = new PlanHead(
                    "p",
                    PlanHead.Origin.OPERATOR,
                    0,
                    1,
                    new TreeSet<>(),
                    PlanHead.Command.RUN,
                    OptionalLong.empty(),
                    1);
            zooKeeper.create().creatingParentsIfNeeded().forPath(PlanZnodes.HEAD, PlanZnodes.encode(head));
            assertThat(CommandCluster.runAsTyped("replicas cancel --timeout 0" + cluster)
                            .exitsWith(1)
                            .out())
                    .contains("The cancellation is stored", "has no controller");

            zooKeeper.create().forPath(ControllerZnode.PATH, ControllerZnode.encode(4, 0));
            assertThat(CommandCluster.runAsTyped("replicas status" + cluster)
                            .exitsWith(0)
                            .out())
                    .contains("The plan waits", "broker 4, is Apache Kafka's", "throttles stay");
            assertThat(CommandCluster.runAsTyped("maintenance enter 4 --force" + cluster)
                            .exitsWith(1)
                            .err())
                    .contains("ignores maintenance marks");
            assertThat(CommandCluster.runAsTyped("abandon 3 --execute" + cluster)
                            .exitsWith(1)
                            .err())
                    .contains("cannot abandon a broker", "start an empty broker with the lost id");
            assertThat(zooKeeper.checkExists().forPath(BrokerMarksZnode.PATH)).isNull();
        }
    }
}
