package io.regent.controller.link.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.regent.common.net.HostResolver;
import io.regent.controller.core.GivenBrokers;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import org.junit.jupiter.api.Test;

class NettyTransportTest {

    private static final int TIMEOUT_MS = 20_000;

    /** No request times out during a test, as that would close its connection. */
    private static final int REQUEST_TIMEOUT_MS = 600_000;

    @Test
    void aLackOfFileDescriptorsIsReportedOnTheLoopAfterTheAttemptHasReturned() {
        Connector exhausted = new Connector("PLAINTEXT", HostResolver.SYSTEM) {
            @Override
            Channel newSocket() {
                throw new ChannelException("Failed to open a socket.", new SocketException("Too many open files"));
            }
        };
        var settings = new LinkSettings(1, "PLAINTEXT", REQUEST_TIMEOUT_MS, 100_000_000, Optional.empty());
        CompletableFuture<Thread> returnedOn = new CompletableFuture<>();
        CompletableFuture<String> report = new CompletableFuture<>();
        var listener = new BrokerConnection.Listener() {
            @Override
            public void ready() {
                report.complete("ready");
            }

            @Override
            public void closed(String reason) {
                boolean isInTurn = Thread.currentThread().equals(returnedOn.getNow(null));
                report.complete(isInTurn ? reason : "too early, or on another thread");
            }
        };
        try (NettyTransport transport = new NettyTransport(settings, exhausted)) {
            BrokerTransport.EventLoop loop = transport.nextLoop();
            loop.execute(() -> {
                loop.connect(2, GivenBrokers.plaintext(1), listener);
                returnedOn.complete(Thread.currentThread());
            });

            assertThat(report)
                    .succeedsWithin(Duration.ofMillis(TIMEOUT_MS))
                    .asString()
                    .contains("Too many open files");
            assertThat(transport.survey(GivenBrokers.broker(2, 1, GivenBrokers.plaintext(1))))
                    .succeedsWithin(Duration.ofMillis(TIMEOUT_MS));
        }
    }

    @Test
    void aCloseWhileTheLoopsRunTasksEndsAllConnections() throws Exception {
        NettyTransport transport = new NettyTransport(
                new LinkSettings(1, "PLAINTEXT", REQUEST_TIMEOUT_MS, 100_000_000, Optional.empty()),
                new Connector("PLAINTEXT", HostResolver.SYSTEM));
        try (ServerSocket broker = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            broker.setSoTimeout(TIMEOUT_MS);
            var _ = transport.survey(GivenBrokers.broker(2, 1, GivenBrokers.plaintext(broker.getLocalPort())));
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
