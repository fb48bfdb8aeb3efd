package io.regent.it.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.it.fixtures.AckedLoad;
import io.regent.it.fixtures.Commands;
import io.regent.it.fixtures.ItCluster;
import io.regent.local.node.NodeLauncher;
import io.regent.local.node.RegentLauncher;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * An application leaks connections to brokers that may open 1,000 files. It shares their only listener, and their
 * address.
 */
@Tag("thorough")
class LeakedConnectionsIT {
    private static final int OPEN_FILES = 1_000;
    private static final String TOPIC = "orders";

    private final List<Socket> leaked = new ArrayList<>();

    @AutoClose
    private ItCluster cluster;

    private record LimitedLauncher(RegentLauncher regent) implements NodeLauncher {
        @Override
        public String name() {
            return regent.name();
        }

        @Override
        public List<String> zooKeeperCommand(Path properties) {
            return regent.zooKeeperCommand(properties);
        }

        @Override
        public List<String> brokerCommand(Path properties) {
            return Stream.concat(
                            Stream.of("sh", "-c", "ulimit -n " + OPEN_FILES + " && exec \"$@\"", "sh"),
                            regent.brokerCommand(properties).stream())
                    .toList();
        }
    }

    @AfterEach
    void endLeak() throws IOException {
        for (Socket socket : leaked) {
            socket.close();
        }
    }

    @Test
    void theClusterWarnsAndThenWritesCreatesTopicsAndFailsOverDuringTheLeak() throws Exception {
        // With a short backlog, the leak would spend most of its time waiting for the kernel to repeat a handshake.
        cluster = ItCluster.startZooKeeperFor(
                3, Map.of("socket.listen.backlog.size", "1000"), new LimitedLauncher(new RegentLauncher()));
        int httpPort = TestPorts.next();
        cluster.configure(1, "regent.admin.listener=127.0.0.1:" + httpPort);
        List.of(1, 2, 3).forEach(cluster::startBroker);
        cluster.awaitServing(1, 2, 3);
        cluster.create(
                new NewTopic(TOPIC, 3, (short) 3).configs(Map.of("min.insync.replicas", "2", "segment.ms", "5000")));
        try (AckedLoad load = new AckedLoad(cluster.bootstrap(), TOPIC)) {
            load.awaitMore(100);
            leak(cluster.portOf(1), 520);
            await().atMost(ItCluster.TIMEOUT)
                    .untilAsserted(() -> assertThat(health()).contains("connections that its file descriptors allow"));
            var before = cluster.controller();

            for (int broker = 1; broker <= 3; broker++) {
                leak(cluster.portOf(broker), broker == 1 ? OPEN_FILES / 2 : OPEN_FILES);
            }
            leak(httpPort, 300);
            await().atMost(ItCluster.TIMEOUT)
                    .until(() -> cluster.linesWith("127.0.0.1 holds the most connections")
                                    .size()
                            >= 3);
            cluster.create(new NewTopic("created", 20, (short) 3));
            load.awaitMore(100);
            assertThat(cluster.controller().epoch()).isEqualTo(before.epoch());

            cluster.kill(before.brokerId());
            assertThat(cluster.awaitControllerAfter(before.epoch()).brokerId()).isNotEqualTo(before.brokerId());
            load.awaitMore(100);
            cluster.startSupervised(before.brokerId());
            cluster.awaitIsr(TOPIC, 3);
            cluster.awaitIsr("created", 3);
            assertThat(health()).contains("connections that its file descriptors allow");

            endLeak();
            load.stopAndVerify();
            assertThat(load.failures()).isZero();
        }
        assertThat(cluster.linesWith("Too many open files")).isEmpty();
    }

    private void leak(int port, int connections) throws IOException {
        for (int i = 0; i < connections; i++) {
            Socket socket = new Socket();
            leaked.add(socket);
            socket.connect(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), port), (int) ItCluster.TIMEOUT.toMillis());
        }
    }

    private String health() {
        return Commands.run("health", "--bootstrap-server=" + cluster.bootstrap())
                .output();
    }
}
