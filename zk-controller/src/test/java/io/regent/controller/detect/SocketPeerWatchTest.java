package io.regent.controller.detect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.net.InetAddresses;
import io.regent.common.net.HostResolver;
import io.regent.controller.core.GivenBrokers;
import io.regent.controller.link.transport.Connector;
import io.regent.controller.port.PeerWatch;
import io.regent.controller.port.PeerWatch.Report;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import io.regent.testing.SilentAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class SocketPeerWatchTest {

    private static final int ACCEPT_TIMEOUT_MS = 10_000;

    private final BlockingQueue<Report> reports = new LinkedBlockingQueue<>();
    private final SocketPeerWatch watch =
            new SocketPeerWatch(1, new Connector("PLAINTEXT", HostResolver.SYSTEM), HeartbeatTimeouts.NONE);

    private ServerSocket server;

    @BeforeEach
    void listen() throws IOException {
        server = listener(0);
        watch.start(reports::add);
    }

    private static ServerSocket listener(int port) throws IOException {
        ServerSocket listener = new ServerSocket();
        listener.setReuseAddress(true);
        listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 10);
        listener.setSoTimeout(ACCEPT_TIMEOUT_MS);
        return listener;
    }

    @AfterEach
    void close() throws IOException {
        watch.close();
        server.close();
    }

    @Test
    void aPeerWhoseListenerAndConnectionCloseIsReportedDead() throws Exception {
        watch.watch(List.of(broker(2, 77)));
        Socket connection = server.accept();
        server.close();
        connection.close();

        PeerWatch.Dead dead = nextDeath();
        assertThat(dead.brokerId()).isEqualTo(2);
        assertThat(dead.brokerEpoch()).isEqualTo(77);
        assertThat(watch.missingMs(77))
                .as("the time since its connection closed")
                .isPositive();
    }

    @Test
    void aPeerThatClosesAConnectionButListensIsConnectedAgain() throws Exception {
        watch.watch(List.of(broker(2, 77)));
        server.accept().close();
        try (Socket again = server.accept()) {
            assertThat(again.isConnected()).isTrue();
            assertNoReportBeforeOneAboutAnotherPeer();
            assertThat(watch.missingMs(77)).isZero();
        }
    }

    /** Another peer dies. A report about the first peer would have come earlier. */
    private void assertNoReportBeforeOneAboutAnotherPeer() throws Exception {
        try (ServerSocket other = listener(0)) {
            watch.watch(List.of(broker(2, 77), broker(3, 78, other)));
            Socket connection = other.accept();
            other.close();
            connection.close();
            assertThat(nextDeath().brokerId()).isEqualTo(3);
        }
    }

    private PeerWatch.Dead nextDeath() throws InterruptedException {
        return (PeerWatch.Dead) next();
    }

    private Report next() throws InterruptedException {
        Report next = reports.poll(10, TimeUnit.SECONDS);
        assertThat(next).isNotNull();
        return next;
    }

    @Test
    void aPeerWhoseConnectionsCloseOneAfterTheOtherIsNotReportedDead() throws Exception {
        watch.watch(List.of(broker(2, 77)));
        try (Socket first = server.accept();
                Socket second = server.accept()) {
            server.close();
            second.shutdownOutput();
            assertThat(second.getInputStream().read())
                    .as("the watch has closed its end")
                    .isEqualTo(-1);
            assertThat(reports.poll(SocketEvidence.ONE_MOMENT_MS + 500, TimeUnit.MILLISECONDS))
                    .isNull();
            assertThat(watch.connectionState(2)).isEqualTo(PeerWatch.ConnectionState.CONNECTED);
            first.close();
            await().until(() -> watch.connectionState(2) == PeerWatch.ConnectionState.FAILED);
            assertThat(reports.poll(500, TimeUnit.MILLISECONDS)).isNull();
        }
    }

    @Test
    void aDeadPeerThatAnswersAgainIsReportedAliveAndMayDieAgain() throws Exception {
        int port = server.getLocalPort();
        watch.watch(List.of(broker(2, 77)));
        Socket connection = server.accept();
        server.close();
        connection.close();
        assertThat(next()).isInstanceOf(PeerWatch.Dead.class);

        server = listener(port);
        Socket again = server.accept();
        assertThat(again.getInputStream().read()).as("a heartbeat").isNotNegative();
        assertThat(reports).as("nothing, as it was not answered").isEmpty();
        again.getOutputStream().write(new byte[] {0, 0, 0, 4, 0, 0, 0, 0});
        assertThat(next()).isEqualTo(new PeerWatch.Revived(2, 77));

        // The first heartbeat loads Kafka's classes. After those seconds one closed connection would be no evidence.
        Socket second = server.accept();
        server.close();
        second.close();
        again.close();
        assertThat(next()).isInstanceOf(PeerWatch.Dead.class);
    }

    @Test
    void aDeadPeerWithTlsIsReportedAliveWhenItKeepsAConnectionOpen() throws Exception {
        int port = server.getLocalPort();
        watch.watch(List.of(broker(2, 77, "SSL", server)));
        Socket connection = server.accept();
        server.close();
        connection.close();
        assertThat(next()).isInstanceOf(PeerWatch.Dead.class);

        server = listener(port);
        server.accept().close();
        try (Socket kept = server.accept()) {
            assertThat(next()).isEqualTo(new PeerWatch.Revived(2, 77));
            assertThat(kept.isConnected()).isTrue();
        }
    }

    @Test
    void aDyingPeerThatAcceptsAnotherConnectionIsStillReportedDead() throws Exception {
        watch.watch(List.of(broker(2, 77)));
        server.accept().close();
        Socket again = server.accept();
        server.close();
        again.close();
        assertThat(reports.poll(10, TimeUnit.SECONDS)).isNotNull();
    }

    @Test
    void aPeerThatIsNoLongerWatchedIsNotReportedDead() throws Exception {
        watch.watch(List.of(broker(2, 77)));
        try (Socket connection = server.accept()) {
            watch.watch(List.of());
            assertThat(connection.getInputStream().read()).isEqualTo(-1);
        }
        server.close();
        try (ServerSocket other = listener(0)) {
            watch.watch(List.of(broker(3, 78, other)));
            Socket connection = other.accept();
            other.close();
            connection.close();
            assertThat(nextDeath().brokerId()).isEqualTo(3);
        }
    }

    @Test
    void aNewRegistrationOfAPeerIsWatchedFromScratch() throws Exception {
        watch.watch(List.of(broker(2, 77)));
        try (Socket first = server.accept()) {
            watch.watch(List.of(broker(2, 78)));
            Socket second = server.accept();
            assertThat(first.getInputStream().read()).isEqualTo(-1);
            server.close();
            second.close();
        }
        assertThat(nextDeath().brokerEpoch()).isEqualTo(78);
    }

    /** Broker 2 dies, and its port is returned. */
    private int kill() throws Exception {
        watch.watch(List.of(broker(2, 77)));
        Socket connection = server.accept();
        server.close();
        connection.close();
        assertThat(next()).isInstanceOf(PeerWatch.Dead.class);
        return server.getLocalPort();
    }

    @Test
    void aDeadPeerThatRegistersAgainIsReportedAliveWhenItResponds() throws Exception {
        int port = kill();
        watch.watch(List.of(broker(2, 78)));
        server = listener(port);
        try (Socket probed = server.accept()) {
            assertThat(probed.getInputStream().read()).as("a heartbeat").isNotNegative();
            assertThat(reports).isEmpty();
            probed.getOutputStream().write(new byte[] {0, 0, 0, 4, 0, 0, 0, 0});
            assertThat(next()).isEqualTo(new PeerWatch.Revived(2, 78));
        }
    }

    @Test
    void aDeadPeerThatRegistersAgainWithTlsIsReportedAlive() throws Exception {
        server = listener(kill());
        watch.watch(List.of(broker(2, 78, "SSL", server)));
        assertThat(next()).isEqualTo(new PeerWatch.Revived(2, 78));
    }

    @Test
    void aDeadPeerThatRegistersAgainWithoutTheWatchedListenerIsLeftToItsSession() throws Exception {
        int port = kill();
        watch.watch(List.of(GivenBrokers.broker(2, 78, new Endpoint("CLIENTS", "PLAINTEXT", "127.0.0.1", port))));
        assertThat(next()).isEqualTo(new PeerWatch.Revived(2, 78));
    }

    @Test
    void aSlowLookUpOfOnePeerDoesNotDelayTheWatchOfAnother() throws Exception {
        CompletableFuture<List<InetAddress>> slow = new CompletableFuture<>();
        CountDownLatch asked = new CountDownLatch(1);
        HostResolver resolver = new HostResolver(host -> {
            asked.countDown();
            return slow.join();
        });
        BrokerRegistration named =
                GivenBrokers.broker(3, 78, new Endpoint("PLAINTEXT", "PLAINTEXT", "localhost", server.getLocalPort()));
        try (SocketPeerWatch other =
                new SocketPeerWatch(1, new Connector("PLAINTEXT", resolver), HeartbeatTimeouts.NONE)) {
            other.start(reports::add);
            other.watch(List.of(named));
            assertThat(asked.await(ACCEPT_TIMEOUT_MS, TimeUnit.MILLISECONDS)).isTrue();
            other.watch(List.of(named, broker(2, 77)));
            Socket connection = server.accept();
            server.close();
            connection.close();
            assertThat(nextDeath().brokerId()).isEqualTo(2);
        } finally {
            slow.completeExceptionally(new IllegalStateException("the test is over"));
        }
    }

    /** The name's other address never responds, so an attempt there would spoil the proof. */
    @Test
    void aDeathIsProvenAtTheAddressOfTheLostConnection() throws Exception {
        int port = server.getLocalPort();
        HostResolver resolver = new HostResolver(
                host -> List.of(InetAddresses.forString("127.0.0.1"), InetAddresses.forString("127.0.0.2")));
        try (SilentAddress _ = new SilentAddress("127.0.0.2", port);
                SocketPeerWatch other =
                        new SocketPeerWatch(1, new Connector("PLAINTEXT", resolver), HeartbeatTimeouts.NONE)) {
            other.start(reports::add);
            other.watch(List.of(GivenBrokers.broker(3, 78, new Endpoint("PLAINTEXT", "PLAINTEXT", "pod.test", port))));
            Socket connection = server.accept();
            server.close();
            connection.close();
            assertThat(nextDeath().evidence()).contains("pod.test:" + port + " (127.0.0.1:" + port + ") refused");
        }
    }

    @Test
    void aPeerWithoutTheWatchedListenerCountsAsUnreachable() throws Exception {
        BrokerRegistration stranger =
                GivenBrokers.broker(4, 79, new Endpoint("CLIENTS", "PLAINTEXT", "127.0.0.1", server.getLocalPort()));
        watch.watch(List.of(broker(2, 77), stranger));
        try (Socket only = server.accept()) {
            assertThat(only.isConnected()).isTrue();
            assertThat(watch.connectionState(4)).isEqualTo(PeerWatch.ConnectionState.FAILED);
        }
    }

    @Test
    void aNodeDoesNotWatchItself() throws Exception {
        watch.watch(List.of(broker(1, 5), broker(2, 77)));
        try (Socket only = server.accept()) {
            server.setSoTimeout(1);
            assertThat(only.isConnected()).isTrue();
            assertThatThrownBy(server::accept).isInstanceOf(SocketTimeoutException.class);
        }
    }

    private BrokerRegistration broker(int id, long epoch) {
        return broker(id, epoch, server);
    }

    private static BrokerRegistration broker(int id, long epoch, ServerSocket listener) {
        return broker(id, epoch, "PLAINTEXT", listener);
    }

    private static BrokerRegistration broker(int id, long epoch, String protocol, ServerSocket listener) {
        return GivenBrokers.broker(
                id, epoch, new Endpoint("PLAINTEXT", protocol, "127.0.0.1", listener.getLocalPort()));
    }
}
