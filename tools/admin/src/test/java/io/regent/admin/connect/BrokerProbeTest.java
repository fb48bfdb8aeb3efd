package io.regent.admin.connect;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BrokerProbeTest {
    private static final int SHORT_MS = 500;
    private static final int LONG_MS = 30_000;

    @Test
    void aServerThatSpeaksAnotherProtocolIsRefusedBeforeAnythingIsAllocated() throws IOException {
        try (ServerSocket server = listen()) {
            Thread.ofVirtual().start(() -> answer(server, "HTTP/1.1 400 Bad Request"));
            try (BrokerProbe probe = BrokerProbe.connect("127.0.0.1", server.getLocalPort(), LONG_MS)) {
                assertThatThrownBy(() -> probe.metadata(List.of()))
                        .isInstanceOf(IOException.class)
                        .hasMessageContaining("not a plaintext Kafka listener");
            }
        }
    }

    @Test
    void aServerThatDoesNotAnswerCausesATimeout() throws IOException {
        try (ServerSocket server = listen();
                BrokerProbe probe = BrokerProbe.connect("127.0.0.1", server.getLocalPort(), SHORT_MS)) {
            assertThatThrownBy(() -> probe.metadata(List.of())).isInstanceOf(IOException.class);
        }
    }

    @Test
    void aPlainProbeThatGetsATlsAlertSaysHowToConfigureTls() throws IOException {
        try (ServerSocket server = listen()) {
            Thread.ofVirtual().start(() -> answer(server, "\025\003\003\000\002\002P"));
            try (BrokerProbe probe = BrokerProbe.connect("127.0.0.1", server.getLocalPort(), LONG_MS)) {
                assertThatThrownBy(() -> probe.metadata(List.of()))
                        .isInstanceOf(IOException.class)
                        .hasMessageContainingAll("requires TLS", "--command-config");
            }
        }
    }

    @Test
    void aTlsProbeWhoseHandshakeIsCutShortNamesItsProtocol() throws IOException {
        ClientSettings tls = ClientSettings.of(Map.of("security.protocol", "SSL"));
        try (ServerSocket server = listen()) {
            Thread.ofVirtual().start(() -> answer(server, ""));
            assertThatThrownBy(() -> BrokerProbe.connect("127.0.0.1", server.getLocalPort(), tls, LONG_MS))
                    .isInstanceOf(IOException.class)
                    .hasMessageContainingAll("check that its listener uses SSL", "ZooKeeper's");
        }
    }

    private static ServerSocket listen() throws IOException {
        return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    private static void answer(ServerSocket server, String text) {
        try (var connection = server.accept()) {
            connection.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
            connection.getInputStream().read();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
