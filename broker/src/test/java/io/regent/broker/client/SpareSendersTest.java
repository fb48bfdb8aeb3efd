package io.regent.broker.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.BrokerServer;
import io.regent.broker.TestCluster;
import io.regent.broker.replica.control.TestBroker;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.utils.Time;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class SpareSendersTest {
    private static final Duration SOON = Duration.ofSeconds(30);

    private static BlockingSender newSender() {
        return new BlockingSender("test", TestBroker.OUTGOING, 30_000, Time.SYSTEM);
    }

    @Test
    void aSenderWithoutAConnectionIsReplacedByOneThatHasIt(@TempDir Path dir) throws Exception {
        List<Node> wanted = new CopyOnWriteArrayList<>();
        try (TestCluster cluster = new TestCluster(dir);
                SpareSenders spares = new SpareSenders(1, () -> wanted, SpareSendersTest::newSender)) {
            BrokerServer server = cluster.start(1);
            Node broker = new Node(
                    1, "127.0.0.1", URI.create(server.listeners().getFirst()).getPort());
            wanted.add(broker);
            spares.start();
            await().atMost(SOON).until(() -> spares.count(broker) == 1);

            try (BlockingSender taken = spares.replaceIfDisconnected(newSender(), broker)) {
                assertThat(taken.isConnected(broker)).isTrue();
                await().atMost(SOON).until(() -> spares.count(broker) == 1);
                assertThat(spares.replaceIfDisconnected(taken, broker)).isSameAs(taken);
            }

            wanted.clear();
            await().atMost(SOON).until(() -> spares.count(broker) == 0);
        }
    }
}
