package io.regent.broker.security.sasl;

import java.io.IOException;
import java.util.OptionalLong;
import org.apache.kafka.common.network.KafkaChannel;

/** The side that connects: {@link #start}, then {@link #receive} until {@link #isReady}. See {@link SaslClients}. */
public final class ClientExchange extends SaslExchange {
    ClientExchange(MemorySocket socket, KafkaChannel channel) {
        super(socket, channel);
    }

    /** The first bytes to send, an ApiVersions request. */
    public byte[] start() throws IOException {
        step();
        return socket.takeOutput();
    }

    /**
     * When to {@link #reauthenticate}, by {@link System#nanoTime}: at about 90% of the session's lifetime. Empty if the
     * session does not expire. The broker closes a connection only when a request arrives after the session's end, so a
     * later re-authentication is valid.
     */
    public OptionalLong reauthenticationNs() {
        Long dueNs = socket.authenticator().clientSessionReauthenticationTimeNanos();
        return dueNs == null ? OptionalLong.empty() : OptionalLong.of(dueNs);
    }

    /**
     * Begins a re-authentication if it is due. Only when {@link #isReady}, and while no request is in flight.
     *
     * @return the bytes to send, after which {@link #receive} continues; empty if it is not due
     */
    public byte[] reauthenticate(long nowNs) throws IOException {
        channel.maybeBeginClientReauthentication(() -> nowNs);
        return socket.takeOutput();
    }
}
