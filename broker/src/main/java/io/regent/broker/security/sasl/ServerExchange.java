package io.regent.broker.security.sasl;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * The side of the listener: {@link #receive} until {@link #isReady}. See {@link SaslServers}.
 *
 * <p>Kafka's readers allocate by the sizes and counts that a frame declares, so the caller passes whole frames that it
 * has checked.
 */
public final class ServerExchange extends SaslExchange {
    /** Kafka's channel refuses re-authentications that follow each other sooner. */
    private static final long MIN_REAUTHENTICATION_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private OptionalLong reauthenticatedNs = OptionalLong.empty();

    ServerExchange(MemorySocket socket, KafkaChannel channel) {
        super(socket, channel);
    }

    /** Who has logged in. It runs the principal builder once for each login. */
    public KafkaPrincipal principal() {
        return channel.principal();
    }

    public ClientInformation client() {
        return channel.channelMetadataRegistry().clientInformation();
    }

    /** What Kafka sends to a client whose login has been refused; may be empty. */
    public byte[] refusal() throws IOException {
        socket.authenticator().handleAuthenticationFailure();
        return socket.takeOutput();
    }

    public boolean clientCanReauthenticate() {
        return socket.authenticator().connectedClientSupportsReauthentication();
    }

    /** @param nowNs by {@link System#nanoTime} */
    public boolean hasExpired(long nowNs) {
        return channel.serverAuthenticationSessionExpired(nowNs);
    }

    /**
     * Whether a SaslHandshake request begins a re-authentication now. Otherwise it is an ordinary request, which fails.
     */
    public boolean acceptsReauthentication(long nowNs) {
        return socket.authenticator().serverSessionExpirationTimeNanos() != null
                && (reauthenticatedNs.isEmpty()
                        || nowNs - reauthenticatedNs.getAsLong() >= MIN_REAUTHENTICATION_INTERVAL_NS);
    }

    /**
     * Begins a re-authentication that is {@linkplain #acceptsReauthentication accepted}; {@link #receive} continues it.
     *
     * @param handshake the SaslHandshake request, without its size
     * @return the bytes to send
     */
    public byte[] reauthenticate(ByteBuffer handshake, long nowNs) throws IOException {
        reauthenticatedNs = OptionalLong.of(nowNs);
        if (!channel.maybeBeginServerReauthentication(
                new NetworkReceive(channel.id(), handshake.slice()), () -> nowNs)) {
            throw new IllegalStateException("The session does not accept a re-authentication now");
        }
        return socket.takeOutput();
    }
}
