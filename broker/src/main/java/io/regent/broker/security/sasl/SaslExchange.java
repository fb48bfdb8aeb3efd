package io.regent.broker.security.sasl;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.network.DelayedResponseAuthenticationException;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.utils.Utils;

/**
 * One side of the SASL logins of one connection. Bytes are as on the wire, each frame with its size; the caller handles
 * TLS.
 *
 * <p>One thread at a time. A step may block, in a callback handler or for Kerberos' KDC. After an exception the
 * connection must be closed.
 */
public abstract sealed class SaslExchange implements AutoCloseable permits ClientExchange, ServerExchange {
    final MemorySocket socket;
    final KafkaChannel channel;

    SaslExchange(MemorySocket socket, KafkaChannel channel) {
        this.socket = socket;
        this.channel = channel;
    }

    /** Whether the login is complete, so that requests may follow. False again during a re-authentication. */
    public final boolean isReady() {
        return channel.ready();
    }

    /**
     * Consumes the peer's bytes, in pieces of any size, up to the end of the login. What follows that stays in the
     * buffer.
     *
     * @return the bytes to send; may be empty
     * @throws AuthenticationException if the login is refused
     * @throws IOException if it failed for a reason that may pass, such as a KDC that does not respond
     */
    public final byte[] receive(ByteBuffer received) throws IOException {
        socket.readFrom(received);
        while (received.hasRemaining() && !isReady()) {
            step();
        }
        return socket.takeOutput();
    }

    final void step() throws IOException {
        try {
            channel.prepare();
        } catch (DelayedResponseAuthenticationException e) {
            throw e.getCause() instanceof AuthenticationException reason ? reason : e;
        }
    }

    @Override
    public final void close() {
        Utils.closeQuietly(channel, "SASL exchange");
    }
}
