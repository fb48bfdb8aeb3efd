package io.regent.broker.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.log.FakeTime;
import io.regent.common.net.HostResolver;
import io.regent.common.net.Route;
import io.regent.common.net.SetupTimeouts;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Test;

class SocketLinkTest {
    private static final int TIMEOUT_MS = 30_000;

    @Test
    void aRequestTimesOutOnlyWhenBytesStopArriving() throws Exception {
        FakeTime time = new FakeTime(0);
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Waiter waiter = new Waiter(time, TIMEOUT_MS)) {
            Node node = new Node(1, "127.0.0.1", server.getLocalPort());
            // Each round of a wait takes 100 ms of the test's clock.
            waiter.begin(
                    node,
                    () -> {
                        time.sleep(100);
                        return 1;
                    },
                    0);
            Route route = HostResolver.SYSTEM.route(node.host(), node.port()).join();
            try (SocketLink link =
                            SocketLink.connect(route, SocketSettings.DEFAULT, SetupTimeouts.fixed(TIMEOUT_MS), waiter);
                    Socket peer = server.accept()) {
                peer.setTcpNoDelay(true);
                ByteBuffer received = ByteBuffer.allocate(10);
                for (int i = 0; i < 5; i++) {
                    peer.getOutputStream().write(i);
                    link.read(received);
                    time.sleep(TIMEOUT_MS / 2);
                }

                assertThat(received.position()).isEqualTo(5);
                assertThatThrownBy(() -> link.read(received)).isInstanceOf(SocketTimeoutException.class);
            }
        }
    }
}
