package io.regent.zk.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeoutException;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.test.TestingServer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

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
    void theSessionHasEndedWhenCloseReturns() throws Exception {
        try (TestingServer server = new TestingServer(TestPorts.next());
                CuratorFramework other =
                        Curators.connect(server.getConnectString(), TIMEOUT_MS, TIMEOUT_MS, ZkSecurity.NONE)) {
            try (CuratorFramework owner =
                    Curators.connect(server.getConnectString(), TIMEOUT_MS, TIMEOUT_MS, ZkSecurity.NONE)) {
                owner.create().withMode(CreateMode.EPHEMERAL).forPath("/a");
            }
            assertThat(other.checkExists().forPath("/a")).isNull();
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

    @Test
    void aWaitingClientWarnsOnceWithTheCause() throws Exception {
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.list = new CopyOnWriteArrayList<>();
        logged.start();
        Logger logger = (Logger) LoggerFactory.getLogger(Refusals.class);
        Level before = logger.getLevel();
        logger.setLevel(Level.WARN);
        logger.addAppender(logged);
        CompletableFuture<Void> session = new CompletableFuture<>();
        try (ServerSocket foreign = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var waiting = Executors.newSingleThreadExecutor()) {
            foreign.setSoTimeout(60_000);
            String address = "127.0.0.1:" + foreign.getLocalPort();
            var connected = waiting.submit(() -> Refusals.await(session, address, ZkSecurity.NONE, 60_000));
            // Probes follow each other, so the second one after the warning shows that the first has been judged.
            for (int afterWarning = 0; afterWarning < 2; ) {
                try (Socket peer = foreign.accept()) {
                    assertThat(connected).isNotDone();
                    if (logged.list.stream()
                            .anyMatch(line -> line.getFormattedMessage().contains(address))) {
                        afterWarning++;
                    }
                    peer.getInputStream().readNBytes(4);
                    peer.getOutputStream().write("Bad request\n".getBytes(StandardCharsets.US_ASCII));
                }
            }
            session.complete(null);
            connected.get();

            assertThat(logged.list)
                    .map(ILoggingEvent::getFormattedMessage)
                    .filteredOn(line -> line.contains(address))
                    .singleElement()
                    .asString()
                    .contains("Still trying", "does not respond as ZooKeeper does");
        } finally {
            logger.detachAppender(logged);
            logger.setLevel(before);
        }
    }
}
