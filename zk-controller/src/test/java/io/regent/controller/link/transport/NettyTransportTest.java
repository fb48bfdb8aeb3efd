package io.regent.controller.link.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.regent.common.net.HostResolver;
import io.regent.controller.core.GivenBrokers;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Optional;
import java.util.concurrent.Phaser;
import org.junit.jupiter.api.Test;

class NettyTransportTest {

    private static final int TIMEOUT_MS = 20_000;

    /** No request times out during a test, as that would close its connection. */
    private static final int REQUEST_TIMEOUT_MS = 600_000;

    @Test
    void aCloseWhileTheLoopsRunTasksEndsAllConnections() throws Exception {
        NettyTransport transport = new NettyTransport(
                new LinkSettings(1, "PLAINTEXT", REQUEST_TIMEOUT_MS, 100_000_000, Optional.empty()),
                new Connector("PLAINTEXT", HostResolver.SYSTEM));
        try (ServerSocket broker = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            broker.setSoTimeout(TIMEOUT_MS);
            var unused = transport.survey(GivenBrokers.broker(2, 1, GivenBrokers.plaintext(broker.getLocalPort())));
            try (Socket connection = broker.accept()) {
                connection.setSoTimeout(TIMEOUT_MS);
                Phaser testAndTwoLoops = new Phaser(3);
                transport.executeOnEveryLoop(() -> {
                    testAndTwoLoops.arriveAndAwaitAdvance();
                    testAndTwoLoops.arriveAndAwaitAdvance();
                });
                testAndTwoLoops.arriveAndAwaitAdvance();

                transport.close();
                testAndTwoLoops.arrive();

                // The connection ends with the end of its stream, or with a reset.
                Throwable failure = catchThrowable(connection.getInputStream()::readAllBytes);
                assertThat(failure instanceof SocketTimeoutException)
                        .as("the connection stays open")
                        .isFalse();
            }
        }
    }
}
