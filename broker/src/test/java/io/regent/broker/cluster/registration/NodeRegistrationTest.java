package io.regent.broker.cluster.registration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.BrokerServer;
import io.regent.broker.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class NodeRegistrationTest {
    @TempDir
    private Path dir;

    @Test
    void aBrokerThatStopsDoesNotRegisterAgain() throws Exception {
        try (TestCluster cluster = new TestCluster(dir);
                ZooKeeper zooKeeper = new ZooKeeper(cluster.zooKeeperConnect(), 10_000, event -> {})) {
            cluster.start(1);
            BrokerServer stopping = cluster.start(2);
            List<WatchedEvent> events = new CopyOnWriteArrayList<>();
            zooKeeper.addWatch("/brokers/ids/2", events::add, AddWatchMode.PERSISTENT);

            stopping.shutdown();

            // Events come before the reply to a later read.
            zooKeeper.exists("/brokers/ids/2", false);
            await().atMost(Duration.ofSeconds(10)).until(() -> !events.isEmpty());
            assertThat(events).extracting(WatchedEvent::getType).containsExactly(EventType.NodeDeleted);
        }
    }
}
