package io.regent.broker;

import static io.regent.metadata.RegistrationMark.UNCLEAN;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.metadata.znode.RegistrationMarkZnode;
import io.regent.testing.TestPorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker's mark in ZooKeeper says how its previous process ended. */
class RestartMarkTest {
    @TempDir
    Path dir;

    @Test
    void theMarkNamesTheFormerEpochAfterAShutdownButNotAfterAKill() throws Exception {
        try (TestCluster cluster = new TestCluster(dir);
                ZooKeeper zooKeeper = new ZooKeeper(cluster.zooKeeperConnect(), 10_000, event -> {})) {
            // The same port shows that the killed process is dead, so its registration is replaced at once.
            Map<String, String> port = Map.of("listeners", "PLAINTEXT://127.0.0.1:" + TestPorts.next());
            BrokerServer first = cluster.start(1, port);
            assertThat(previousEpoch(zooKeeper)).isEqualTo(UNCLEAN);
            long epoch = zooKeeper.exists("/brokers/ids/1", false).getCzxid();

            first.shutdown();
            BrokerServer second = cluster.start(1, port);
            assertThat(previousEpoch(zooKeeper)).isEqualTo(epoch);

            second.kill();
            cluster.start(1, port);
            assertThat(previousEpoch(zooKeeper)).isEqualTo(UNCLEAN);
        }
    }

    private static long previousEpoch(ZooKeeper zooKeeper) throws Exception {
        List<String> marks = zooKeeper.getChildren(RegistrationMarkZnode.PARENT, false);
        assertThat(marks).hasSize(1);
        String path = RegistrationMarkZnode.PARENT + "/" + marks.getFirst();
        return RegistrationMarkZnode.decode(path, zooKeeper.getData(path, false, null))
                .orElseThrow()
                .previousEpoch();
    }
}
