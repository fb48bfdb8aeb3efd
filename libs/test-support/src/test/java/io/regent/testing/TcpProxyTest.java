package io.regent.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;

class TcpProxyTest {
    @Test
    void aProxyForwardsAgainRightAfterItHasRejected() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket server = new ServerSocket(0, 0, loopback);
                TcpProxy proxy = TcpProxy.onTestPort(server.getLocalPort())) {
            for (int round = 0; round < 100; round++) {
                proxy.reject();
                proxy.accept();
                try (Socket client = new Socket(loopback, proxy.port());
                        Socket forwarded = server.accept()) {
                    client.getOutputStream().write(round);
                    assertThat(forwarded.getInputStream().read()).isEqualTo(round);
                }
            }
        }
    }
}
