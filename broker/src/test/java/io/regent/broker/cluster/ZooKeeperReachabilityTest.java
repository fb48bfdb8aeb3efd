package io.regent.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.BrokerConfig;
import io.regent.broker.cluster.insight.OperationsMirror;
import io.regent.testing.TestPorts;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.apache.curator.test.TestingServer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class ZooKeeperReachabilityTest {
    @Test
    void aZooKeeperThatHangsIsUnreachableBeforeTheSessionNotices() throws Exception {
        Semaphore release = new Semaphore(0);
        try (TestingServer server = new TestingServer(TestPorts.next(), true)) {
            ClusterConnection cluster = ClusterConnection.open(BrokerConfig.fromMap(
                    Map.of("zookeeper.connect", server.getConnectString(), "zookeeper.session.timeout.ms", "60000")));
            OperationsMirror mirror = new OperationsMirror(cluster);
            try (ZooKeeperReachability reachability =
                    new ZooKeeperReachability(cluster.session(), mirror::stalledSinceMs)) {
                Awaitility.await().until(() -> mirror.read().join().isPresent());
                assertThat(reachability.unreachableSinceMs()).isEmpty();

                cluster.connection().executeOnNetworkThread(release::acquireUninterruptibly);
                Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> {
                    assertThat(mirror.read()).succeedsWithin(Duration.ofSeconds(2));
                    return reachability.unreachableSinceMs().isPresent();
                });
                assertThat(cluster.isConnected()).isTrue();

                release.release();
                Awaitility.await().until(() -> reachability.unreachableSinceMs().isEmpty());
            } finally {
                release.release();
                cluster.connection().close();
            }
        }
    }
}
