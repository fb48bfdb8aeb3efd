package io.regent.broker.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.regent.broker.BrokerConfig;
import io.regent.broker.security.TestCertificates;
import io.regent.common.net.HostResolver;
import io.regent.controller.detect.HeartbeatTimeouts;
import io.regent.controller.detect.SocketPeerWatch;
import io.regent.controller.link.transport.Connector;
import io.regent.controller.link.transport.Obstacle;
import io.regent.controller.port.PeerWatch;
import io.regent.local.LocalAuthority;
import io.regent.local.LocalAuthority.Identity;
import io.regent.local.LocalAuthority.Validity;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.utils.Time;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Connections to a TLS server whose certificate this node must not accept. */
class OutgoingSecurityTest {
    private static final Duration SOON = Duration.ofSeconds(30);
    private static final Validity EXPIRED = new Validity(-3, 1);

    private final AtomicInteger handshakes = new AtomicInteger();

    @AutoClose
    private final OutgoingSecurity security = OutgoingSecurity.of(config(TestCertificates.broker()));

    @AutoClose
    private ServerSocket server;

    static BrokerConfig config(Map<String, String> stores) {
        Map<String, String> keys = TestCertificates.prefixed("listener.name.ssl.", stores);
        keys.putAll(Map.of(
                "zookeeper.connect", "localhost:2181",
                "listeners", "SSL://127.0.0.1:0",
                "security.inter.broker.protocol", "SSL"));
        return BrokerConfig.fromMap(keys);
    }

    static SSLServerSocket listen(Identity identity) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        char[] password = TestCertificates.PASSWORD.toCharArray();
        store.setKeyEntry("key", identity.key(), password, identity.chain().toArray(Certificate[]::new));
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(store, password);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return (SSLServerSocket)
                context.getServerSocketFactory().createServerSocket(0, 50, InetAddress.getLoopbackAddress());
    }

    private void serve(Identity identity) throws Exception {
        server = listen(identity);
        Thread.ofPlatform().daemon().start(() -> {
            while (!server.isClosed()) {
                try (SSLSocket accepted = (SSLSocket) server.accept()) {
                    handshakes.incrementAndGet();
                    accepted.startHandshake();
                } catch (IOException e) {
                    // The client has refused the certificate, or the test is over.
                }
            }
        });
    }

    private void assertRefusedWithoutAReport(String cause) {
        Connector connector = new Connector("SSL", HostResolver.SYSTEM, security);
        List<PeerWatch.Report> reports = new CopyOnWriteArrayList<>();
        int port = server.getLocalPort();
        try (SocketPeerWatch watch = new SocketPeerWatch(1, connector, new HeartbeatTimeouts(2_000, 2_000))) {
            watch.start(reports::add);
            List<Endpoint> endpoints = List.of(new Endpoint("SSL", "SSL", "127.0.0.1", port));
            watch.watch(List.of(new BrokerRegistration(2, 77, endpoints, Optional.empty(), -1, Map.of(), 0, 5)));
            await().atMost(SOON).until(() -> handshakes.get() > 2);

            Obstacle obstacle = connector.obstacles().current().get(2);
            assertThat(obstacle.cause()).isEqualTo(Obstacle.Cause.TLS);
            assertThat(obstacle.detail()).contains(cause);
            assertThat(reports).isEmpty();
        }
        try (BlockingSender sender = new BlockingSender("test", security, 30_000, Time.SYSTEM)) {
            assertThatThrownBy(() -> send(sender))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining(cause);
        }
    }

    private void send(BlockingSender sender) throws IOException {
        Node node = new Node(2, "127.0.0.1", server.getLocalPort());
        sender.send(node, new ApiVersionsRequest.Builder(), BlockingSender.Interruption.NONE);
    }

    @Test
    void anExpiredCertificateIsRefusedAndIsNoDeath() throws Exception {
        serve(TestCertificates.identity(TestCertificates.BROKER, LocalAuthority.LOOPBACK_NAMES, EXPIRED));
        assertRefusedWithoutAReport("NotAfter");
    }

    @Test
    void theCertificateOfAnotherHostIsRefusedAndIsNoDeath() throws Exception {
        serve(TestCertificates.identity(TestCertificates.BROKER, "dns:other.invalid", Validity.TEN_YEARS));
        assertRefusedWithoutAReport("No subject alternative names matching");
    }

    @Test
    void aSenderBacksOffAfterARejection() throws Exception {
        serve(TestCertificates.identity(TestCertificates.BROKER, LocalAuthority.LOOPBACK_NAMES, EXPIRED));
        int requests = 50;
        try (BlockingSender sender = new BlockingSender("test", security, 30_000, Time.SYSTEM)) {
            for (int i = 0; i < requests; i++) {
                assertThatThrownBy(() -> send(sender)).hasMessageContaining("NotAfter");
            }
            assertThat(handshakes).hasValueLessThan(requests / 2);
            int before = handshakes.get();
            await().atMost(SOON).untilAsserted(() -> {
                assertThatThrownBy(() -> send(sender)).isInstanceOf(IOException.class);
                assertThat(handshakes).hasValueGreaterThan(before);
            });
        }
    }
}
