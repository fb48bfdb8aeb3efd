package io.regent.broker.network;

import static io.regent.broker.network.SecuredServer.alice;
import static org.apache.kafka.common.security.auth.SecurityProtocol.SASL_SSL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.security.TestCertificates;
import io.regent.testing.InvariantCheck;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A listener in a process with a heap of 256 MB, and a thousand connections that do not complete their logins. */
@Tag("thorough")
class LoginFloodTest {
    private static final int CONNECTIONS = 1_000;
    private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration SLACK = Duration.ofSeconds(20);
    private static final int LARGE_FRAME_BYTES = 500_000;

    @TempDir
    Path directory;

    private final List<SocketChannel> flood = new ArrayList<>();
    private Process server;

    @AfterEach
    void stop() throws Exception {
        for (SocketChannel socket : flood) {
            socket.close();
        }
        if (server != null) {
            server.getOutputStream().close();
            if (!server.waitFor(SLACK.toSeconds(), TimeUnit.SECONDS)) {
                server.destroyForcibly().waitFor();
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SASL_PLAINTEXT", "SASL_SSL"})
    void othersAreServedAndTheFloodIsClosedInTime(SecurityProtocol protocol) throws Exception {
        InetSocketAddress address = start(protocol);
        Map<String, String> keys = TestCertificates.trust();
        keys.putAll(alice());
        keys.put("security.protocol", protocol.name);
        List<SocketChannel> trickling = new ArrayList<>();
        try (JavaClient established = new JavaClient(address, keys)) {
            for (int i = 0; i < CONNECTIONS; i++) {
                SocketChannel socket = SocketChannel.open(address);
                flood.add(socket);
                if (i % 4 != 0) {
                    send(socket, i % 4 == 1 ? announcement(protocol) : costlyStart(protocol));
                }
                if (i % 4 == 1) {
                    trickling.add(socket);
                }
                socket.configureBlocking(false);
            }

            await().pollInterval(Duration.ofSeconds(1))
                    .pollInSameThread()
                    .atMost(LOGIN_TIMEOUT.plus(SLACK))
                    .until(() -> {
                        trickling.forEach(socket -> send(socket, ByteBuffer.allocate(1)));
                        established.metadata();
                        try (JavaClient newcomer = new JavaClient(address, keys)) {
                            newcomer.metadata();
                        }
                        return flood.stream().allMatch(LoginFloodTest::isClosedByServer);
                    });
        }
        assertThat(server.isAlive()).isTrue();
        assertThat(Files.readString(directory.resolve("output"))).doesNotContain("MemoryError", "unexpected error");
    }

    /** The header of a frame or of a TLS record. */
    private static ByteBuffer announcement(SecurityProtocol protocol) {
        return protocol == SASL_SSL
                ? ByteBuffer.wrap(new byte[] {22, 3, 3, 63, 0})
                : ByteBuffer.allocate(4).putInt(0, LARGE_FRAME_BYTES);
    }

    /** A ClientHello, or a large frame without its last byte. The frames together are as large as the heap. */
    private static ByteBuffer costlyStart(SecurityProtocol protocol) throws Exception {
        if (protocol != SASL_SSL) {
            return ByteBuffer.allocate(LARGE_FRAME_BYTES + 3).putInt(0, LARGE_FRAME_BYTES);
        }
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), hello);
        return hello.flip();
    }

    private static void send(SocketChannel socket, ByteBuffer bytes) {
        try {
            socket.write(bytes);
        } catch (IOException ignored) {
            // The server has closed this one already.
        }
    }

    /** Skips what the server has sent before, such as its part of a handshake. */
    private static boolean isClosedByServer(SocketChannel socket) {
        try {
            int read;
            do {
                read = socket.read(ByteBuffer.allocate(16_384));
            } while (read > 0);
            return read < 0;
        } catch (IOException reset) {
            return true;
        }
    }

    private InetSocketAddress start(SecurityProtocol protocol) throws IOException {
        int port = TestPorts.next();
        Path output = directory.resolve("output");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+ExitOnOutOfMemoryError",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                Listener.class.getName(),
                protocol.name,
                "regent.login.timeout.ms=" + LOGIN_TIMEOUT.toMillis(),
                "listeners=SECURED://127.0.0.1:" + port));
        command.addAll(1, InvariantCheck.JVM_OPTIONS);
        TestCertificates.broker().forEach((key, value) -> command.add(key + "=" + value));
        server = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> assertThat(output).content().contains("serving"));
        return new InetSocketAddress("localhost", port);
    }

    /** Serves until its input ends. */
    static final class Listener {
        private Listener() {}

        public static void main(String[] args) throws Exception {
            Map<String, String> keys = new HashMap<>();
            Arrays.stream(args).skip(1).map(arg -> arg.split("=", 2)).forEach(pair -> keys.put(pair[0], pair[1]));
            try (SecuredServer _ = new SecuredServer(SecurityProtocol.forName(args[0]), keys)) {
                System.out.println("serving");
                System.in.readAllBytes();
            }
        }
    }
}
