package io.regent.lab.drill.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.testing.TestPorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ProxyRouteTest {
    private static final int SHORT_MS = 300;
    private static final int LONG_MS = 20_000;

    private final int port = TestPorts.next();
    private final int serverPort = TestPorts.next();
    private ServerSocket server;
    private ProxyRoute link;

    @BeforeEach
    void open() throws IOException {
        server = listen();
        link = new ProxyRoute(port, serverPort);
        Awaitility.await().atMost(Duration.ofSeconds(20)).until(this::accepts);
        // The link has looked for the server first, and the wait above went through to it.
        server.accept().close();
        server.accept().close();
    }

    @AfterEach
    void close() throws IOException {
        link.close();
        server.close();
    }

    private ServerSocket listen() throws IOException {
        ServerSocket socket = new ServerSocket();
        socket.setReuseAddress(true);
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), serverPort));
        return socket;
    }

    private Socket connect(int timeoutMs) throws IOException {
        Socket client = new Socket();
        client.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), timeoutMs);
        return client;
    }

    private boolean accepts() {
        try (Socket client = connect(LONG_MS)) {
            return client.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    @Test
    void whatIsSentDuringACutArrivesAfterIt() throws IOException {
        try (Socket client = connect(LONG_MS);
                Socket accepted = server.accept()) {
            client.getOutputStream().write(1);
            assertThat(accepted.getInputStream().read()).isEqualTo(1);

            link.cut();
            client.getOutputStream().write(2);
            accepted.setSoTimeout(SHORT_MS);
            assertThatThrownBy(() -> accepted.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);

            link.restore();
            accepted.setSoTimeout(LONG_MS);
            assertThat(accepted.getInputStream().read()).isEqualTo(2);
        }
    }

    @Test
    void duringACutNewConnectionsAreNeitherAcceptedNorRefused() throws IOException {
        link.cut();
        assertThatThrownBy(() -> connect(SHORT_MS)).isInstanceOf(SocketTimeoutException.class);

        link.restore();
        assertThat(accepts()).isTrue();
    }

    @Test
    void aLinkToAServerThatHasEndedRefusesConnections() throws IOException {
        server.close();
        Awaitility.await()
                .atMost(Duration.ofSeconds(20))
                .untilAsserted(
                        () -> assertThatThrownBy(() -> connect(LONG_MS).close()).isInstanceOf(ConnectException.class));

        server = listen();
        Awaitility.await().atMost(Duration.ofSeconds(20)).until(this::accepts);
    }
}
