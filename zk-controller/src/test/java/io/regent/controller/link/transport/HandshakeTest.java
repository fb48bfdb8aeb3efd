package io.regent.controller.link.transport;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import io.regent.metadata.Endpoint;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Test;

/**
 * A rejection shows that a broker's process runs, so the end of a connection to a dying broker must not count as one.
 */
class HandshakeTest {

    private final Obstacles obstacles = new Obstacles();

    private record Tls(SSLContext context) implements ConnectionSecurity {
        @Override
        public SecurityProtocol protocol() {
            return SecurityProtocol.SSL;
        }

        @Override
        public Optional<SSLEngine> newEngine(String host, int port) {
            SSLEngine engine = context.createSSLEngine(host, port);
            engine.setUseClientMode(true);
            return Optional.of(engine);
        }
    }

    @Test
    void aResetWhileTheHandshakeIsWrittenIsNoRejection() throws Exception {
        EmbeddedChannel channel = new EmbeddedChannel() {
            @Override
            protected void doWrite(ChannelOutboundBuffer written) throws IOException {
                throw new IOException("Connection reset by peer");
            }
        };

        CompletableFuture<Boolean> rejected = beginHandshake(channel);
        channel.runPendingTasks();

        assertThat(rejected).isCompletedWithValue(false);
        assertThat(obstacles.current()).isEmpty();
    }

    @Test
    void aResponseThatIsNotTlsIsARejection() throws Exception {
        EmbeddedChannel channel = new EmbeddedChannel();
        CompletableFuture<Boolean> rejected = beginHandshake(channel);

        channel.pipeline().fireChannelRead(Unpooled.copiedBuffer("HTTP/1.1 400 Bad Request", US_ASCII));
        channel.runPendingTasks();
        channel.releaseOutbound();

        assertThat(rejected).isCompletedWithValue(true);
        assertThat(obstacles.count(Obstacle.Cause.TLS)).isOne();
    }

    /** The result says whether the connection has ended by a rejection. */
    private CompletableFuture<Boolean> beginHandshake(EmbeddedChannel channel) throws Exception {
        Endpoint endpoint = new Endpoint("SSL", "SSL", "127.0.0.1", 9093);
        channel.pipeline().addLast(new Handshake(1, endpoint, new Tls(SSLContext.getDefault()), obstacles));
        CompletableFuture<Boolean> rejected = new CompletableFuture<>();
        Handshake.whenClosed(channel, rejected::complete);
        channel.pipeline().fireChannelActive();
        return rejected;
    }
}
