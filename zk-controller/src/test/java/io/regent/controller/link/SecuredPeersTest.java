package io.regent.controller.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.common.net.HostResolver;
import io.regent.controller.core.GivenBrokers;
import io.regent.controller.detect.HeartbeatTimeouts;
import io.regent.controller.detect.SocketPeerWatch;
import io.regent.controller.link.transport.ConnectionSecurity;
import io.regent.controller.link.transport.Connector;
import io.regent.controller.link.transport.Obstacle;
import io.regent.controller.link.transport.Obstacle.Cause;
import io.regent.controller.port.PeerWatch.ConnectionState;
import io.regent.controller.port.PeerWatch.Dead;
import io.regent.controller.port.PeerWatch.Report;
import io.regent.controller.port.PeerWatch.Silence;
import io.regent.controller.port.PeerWatch.Silent;
import io.regent.metadata.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The failure detector on a secured listener. Node 2 is watched; node 3 gets no heartbeats, so that node 2 can be
 * reported.
 */
@Tag("thorough")
class SecuredPeersTest {
    private static final long SILENCE_MS = 600;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** With their back-offs, this many attempts take longer than a peer that has never responded has. */
    private static final int ATTEMPTS = 4;

    private static final byte[] CERTIFICATE_EXPIRED_ALERT = {21, 3, 3, 0, 2, 2, 45};
    private static final Silence HANGS = new Silence(Set.of(new Silent(2, true)));

    private final List<Report> reports = new CopyOnWriteArrayList<>();
    private final FakeSecurity security = new FakeSecurity();
    private FakeBroker broker;
    private FakeBroker bystander;
    private Connector connector;
    private SocketPeerWatch watch;

    @BeforeEach
    void listen() throws IOException {
        broker = new FakeBroker();
        bystander = new FakeBroker();
    }

    @AfterEach
    void close() throws IOException {
        watch.close();
        broker.close();
        bystander.close();
    }

    private void watch(ConnectionSecurity with, int port) {
        connector = new Connector("INTERNAL", HostResolver.SYSTEM, with);
        watch = new SocketPeerWatch(1, connector, new HeartbeatTimeouts(0, SILENCE_MS));
        watch.start(reports::add);
        watch.watch(List.of(
                GivenBrokers.broker(2, 77, new Endpoint("INTERNAL", with.protocol().name, "127.0.0.1", port)),
                GivenBrokers.broker(3, 78, new Endpoint("INTERNAL", "SASL_SSL", "127.0.0.1", bystander.port()))));
    }

    private static void until(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(10)).atMost(TIMEOUT).until(condition);
    }

    private void untilConnected() {
        until(() -> watch.connectionState(2) == ConnectionState.CONNECTED);
    }

    private Obstacle obstacle() {
        return connector.obstacles().current().get(2);
    }

    @Test
    void aPeerThatRefusesTheLoginIsNotReportedAndIsUsedOnceItAccepts() {
        broker.login = () -> FakeSecurity.REFUSED;
        watch(security, broker.port());
        until(() -> broker.logins.get() >= ATTEMPTS);

        assertThat(reports).isEmpty();
        assertThat(watch.hasRecentDisconnects()).isFalse();
        assertThat(watch.connectionState(2)).isEqualTo(ConnectionState.FAILED);
        assertThat(obstacle().cause()).isEqualTo(Cause.LOGIN);
        assertThat(obstacle().detail()).contains("wrong password");

        broker.login = () -> FakeSecurity.ACCEPTED;
        untilConnected();
        until(() -> obstacle() == null);
        assertThat(reports).isEmpty();
    }

    @Test
    void aPeerThatRefusesTheRenewalOfALoginIsNotReported() {
        watch(security, broker.port());
        untilConnected();
        int before = broker.logins.get();
        broker.login = () -> FakeSecurity.REFUSED;
        security.session.incrementAndGet();
        until(() -> broker.logins.get() >= before + ATTEMPTS);

        assertThat(reports).isEmpty();
        assertThat(obstacle().cause()).isEqualTo(Cause.LOGIN);
    }

    @Test
    void aPeerThatRefusesTheCertificateIsNotReported() throws IOException {
        try (ServerSocket server = newServer()) {
            server.setSoTimeout((int) TIMEOUT.toMillis());
            watch(new Tls(), server.getLocalPort());
            for (int i = 0; i < ATTEMPTS; i++) {
                try (Socket accepted = server.accept()) {
                    accepted.getOutputStream().write(CERTIFICATE_EXPIRED_ALERT);
                    accepted.getInputStream().readAllBytes();
                }
            }

            assertThat(reports).isEmpty();
            assertThat(obstacle().cause()).isEqualTo(Cause.TLS);
            assertThat(obstacle().detail()).contains("certificate_expired");
        }
    }

    @Test
    void aPeerThatClosesConnectionsDuringTheLoginIsNotReported() {
        ThreadLocal<AtomicInteger> stepsOfConnection = ThreadLocal.withInitial(AtomicInteger::new);
        broker.login =
                () -> stepsOfConnection.get().getAndIncrement() == 0 ? FakeSecurity.ONE_MORE_STEP : FakeSecurity.CLOSE;
        watch(security, broker.port());
        until(() -> obstacle() != null);

        await().during(Duration.ofMillis(6 * SILENCE_MS)).atMost(TIMEOUT).until(reports::isEmpty);
        assertThat(obstacle().detail()).contains("closed the connection");
    }

    @Test
    void aPeerThatHangsDuringTheTlsHandshakeIsSilent() throws IOException {
        try (ServerSocket server = newServer()) {
            watch(new Tls(), server.getLocalPort());
            until(() -> reports.contains(HANGS));
        }
    }

    @Test
    void aPeerThatHangsDuringARenewalIsSilentUntilItResponds() {
        watch(security, broker.port());
        untilConnected();
        broker.login = () -> FakeSecurity.NO_RESPONSE;
        security.session.incrementAndGet();
        until(() -> reports.contains(HANGS));

        broker.login = () -> FakeSecurity.ACCEPTED;
        until(() -> reports.getLast().equals(Silence.NONE));
    }

    @Test
    void aLoginThatBlocksHereIsNoSilenceAndDoesNotDelayTheProofOfADeath() throws IOException {
        CompletableFuture<Void> kdc = new CompletableFuture<>();
        CompletableFuture<Void> begun = new CompletableFuture<>();
        security.whenBegun = () -> {
            begun.complete(null);
            kdc.join();
        };
        try {
            watch(security, broker.port());
            until(begun::isDone);
            await().during(Duration.ofMillis(6 * SILENCE_MS)).atMost(TIMEOUT).until(reports::isEmpty);

            broker.close();
            until(() -> reports.stream().anyMatch(report -> report instanceof Dead dead && dead.brokerId() == 2));
        } finally {
            kdc.complete(null);
        }
    }

    private static ServerSocket newServer() throws IOException {
        return new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    }

    private static final class Tls implements ConnectionSecurity {
        @Override
        public SecurityProtocol protocol() {
            return SecurityProtocol.SSL;
        }

        @Override
        public Optional<SSLEngine> newEngine(String host, int port) {
            try {
                SSLEngine engine = SSLContext.getDefault().createSSLEngine(host, port);
                engine.setUseClientMode(true);
                return Optional.of(engine);
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
