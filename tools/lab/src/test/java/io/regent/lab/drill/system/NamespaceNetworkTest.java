package io.regent.lab.drill.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.regent.local.cluster.ClusterFiles;
import io.regent.local.cluster.ClusterState;
import io.regent.local.cluster.LocalCluster;
import io.regent.local.cluster.NodeName;
import io.regent.local.node.RegentLauncher;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Nothing listens in the broker's namespace: a packet that arrives there is refused, and one that is dropped gets no
 * answer.
 */
class NamespaceNetworkTest {
    private static final int PORT = 9092;
    private static final int ANSWER_TIMEOUT_MS = 30_000;
    private static final int SILENCE_MS = 200;

    @AutoClose
    private Network network;

    private LocalCluster cluster;

    @BeforeEach
    void open(@TempDir Path directory) {
        network = NamespaceNetwork.open(Set.of(1, 2), List.of()).orElse(null);
        assumeTrue(network != null, "this user may not make network namespaces");
        cluster =
                network.cluster(new ClusterFiles(directory), new RegentLauncher(), ClusterState.planned(2181, PORT, 2));
    }

    @Test
    void aBrokerThatIsCutOffIsSilentUntilTheCutEnds() {
        network.cut(Site.broker(1));
        assertDropped("0.0.0.0", 1);
        assertArrives("0.0.0.0", 2);

        network.restore();
        assertArrives("0.0.0.0", 1);
    }

    @Test
    void clientsReachABrokerThatIsCutOffFromZooKeeperOnly() {
        network.cutFromZooKeeper(1);

        assertDropped(cluster.hostOf(NodeName.ZOOKEEPER), 1);
        assertArrives(cluster.hostOf(NodeName.ZOOKEEPER), 2);
        assertArrives("0.0.0.0", 1);
    }

    @Test
    void theMachineKeepsNoDevice() throws Exception {
        InetAddress address = InetAddress.getAllByName(cluster.hostOf(NodeName.ZOOKEEPER))[0];
        assertThat(NetworkInterface.getByInetAddress(address)).isNotNull();

        network.close();

        await().ignoreException(SocketException.class).until(() -> NetworkInterface.getByInetAddress(address) == null);
    }

    private void assertArrives(String from, int broker) {
        assertThatThrownBy(() -> connect(from, broker, ANSWER_TIMEOUT_MS)).isInstanceOf(ConnectException.class);
    }

    private void assertDropped(String from, int broker) {
        assertThatThrownBy(() -> connect(from, broker, SILENCE_MS)).isInstanceOf(SocketTimeoutException.class);
    }

    private void connect(String from, int broker, int timeoutMs) throws IOException {
        try (Socket socket = new Socket()) {
            socket.bind(new InetSocketAddress(from, 0));
            socket.connect(new InetSocketAddress(cluster.hostOf(NodeName.broker(broker)), PORT), timeoutMs);
        }
    }
}
