package io.regent.zk.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.testing.TestPorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeoutException;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.test.TestingServer;
import org.apache.zookeeper.KeeperException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class CuratorsTest {
    private static final int TIMEOUT_MS = 20_000;

    @Test
    void aZnodeHasNoDataUnlessGivenAny() throws Exception {
        try (TestingServer server = new TestingServer(TestPorts.next());
                CuratorFramework curator =
                        Curators.connect(server.getConnectString(), TIMEOUT_MS, TIMEOUT_MS, ZkSecurity.NONE)) {
            curator.create().forPath("/a");
            assertThat(curator.getData().forPath("/a")).isEmpty();
        }
    }

    @Test
    void callsAndNewConnectionsFailOnceTheServerHasStopped() throws Exception {
        try (TestingServer server = new TestingServer(TestPorts.next());
                CuratorFramework curator =
                        Curators.connect(server.getConnectString(), TIMEOUT_MS, TIMEOUT_MS, ZkSecurity.NONE)) {
            server.stop();

            assertThatThrownBy(() -> curator.getData().forPath("/"))
                    .isInstanceOf(KeeperException.ConnectionLossException.class);
            assertThatThrownBy(() -> Curators.connect(server.getConnectString(), TIMEOUT_MS, 200, ZkSecurity.NONE))
                    .isInstanceOf(TimeoutException.class);
        }
    }

    @Test
    void aMalformedConnectStringIsReportedWithItsCause() {
        assertThatThrownBy(() -> Curators.connect("127.0.0.1:port", TIMEOUT_MS, TIMEOUT_MS, ZkSecurity.NONE))
                .isInstanceOf(IOException.class)
                .hasCauseInstanceOf(NumberFormatException.class);
    }

    @Test
    void aStoppedServerHasAFaultThatMayEndAndARunningOneHasNone() throws Exception {
        try (TestingServer server = new TestingServer(TestPorts.next())) {
            InetSocketAddress address = InetSocketAddress.createUnresolved("127.0.0.1", server.getPort());
            Curators.connect(server.getConnectString(), TIMEOUT_MS, TIMEOUT_MS, ZkSecurity.NONE)
                    .close();
            assertThat(Refusals.examine(address, ZkSecurity.NONE)).isEmpty();

            server.stop();

            Refusals.Fault fault = Refusals.examine(address, ZkSecurity.NONE).orElseThrow();
            assertThat(fault.text()).contains("127.0.0.1:" + server.getPort(), "Connection refused");
            assertThat(fault.isOfTls()).isFalse();
        }
    }
}
