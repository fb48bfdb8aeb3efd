package io.regent.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.zk.client.LossyProxy;
import io.regent.zk.client.ZkFixture;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.ZooKeeperSession;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.zookeeper.client.ConnectStringParser;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The connect string names two servers, and only one of them holds the cluster. */
@Tag("thorough")
class WrongServerTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int SESSION_TIMEOUT_MS = 2_000;

    @Test
    void aNodeLeavesAnEmptyServerAndReturnsToItsCluster() throws Exception {
        try (ZkFixture real = ZkFixture.withOwnServer();
                ZkFixture empty = ZkFixture.withOwnServer()) {
            real.create("/cluster", null);
            real.create("/cluster/id", "{\"version\":\"1\",\"id\":\"ours\"}");
            empty.stopServer();
            int emptyPort = new ConnectStringParser(empty.connectString())
                    .getServerAddresses()
                    .getFirst()
                    .getPort();
            ZooKeeperSession connection = real.session(
                    "node", LossyProxy.connectString(emptyPort) + "," + real.connectString(), SESSION_TIMEOUT_MS);
            List<String> servers = record(connection);
            List<String> cluster = record(new ClusterSession(connection, "ours"));

            real.stopServer();
            empty.restart();
            await("a session on the empty server").atMost(PATIENCE).until(() -> servers.contains("began"));
            assertThat(cluster).doesNotContain("began");

            real.restart();
            await("a session with the cluster").atMost(PATIENCE).until(() -> cluster.contains("began"));
        }
    }

    private static List<String> record(ZkSession session) {
        List<String> events = new CopyOnWriteArrayList<>();
        session.thread().execute(() -> session.addListener(handle -> events.add("began")));
        return events;
    }
}
