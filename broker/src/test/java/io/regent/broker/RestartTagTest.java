package io.regent.broker;

import static io.regent.metadata.RegistrationTag.UNCLEAN;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.metadata.znode.RegistrationTagZnode;
import io.regent.testing.TestPorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker's tag in ZooKeeper says how its previous process ended. */
@Tag("thorough")
class RestartTagTest {
    @TempDir
    Path dir;

    @Test
    void theTagNamesTheFormerEpochAfterAShutdownButNotAfterAKill() throws Exception {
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
        List<String> tags = zooKeeper.getChildren(RegistrationTagZnode.PARENT, false);
        assertThat(tags).hasSize(1);
        String path = RegistrationTagZnode.PARENT + "/" + tags.getFirst();
        return RegistrationTagZnode.decode(path, zooKeeper.getData(path, false, null))
                .previousEpoch();
    }
}
