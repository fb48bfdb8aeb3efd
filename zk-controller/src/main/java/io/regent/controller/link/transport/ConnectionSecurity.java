package io.regent.controller.link.transport;

import io.regent.common.net.SetupTimeouts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * The certificates, the login and the timeouts with which this node connects to brokers. Any thread; no call blocks.
 */
public interface ConnectionSecurity {

    ConnectionSecurity PLAINTEXT = () -> SecurityProtocol.PLAINTEXT;

    /** The protocol of the inter-broker listener. */
    SecurityProtocol protocol();

    /** Whether a new connection needs a handshake before its first request. */
    default boolean isSecured() {
        return protocol() != SecurityProtocol.PLAINTEXT;
    }

    default SetupTimeouts setupTimeouts() {
        return SetupTimeouts.DEFAULT;
    }

    /** The principal as which brokers know this node, such as {@code User:kafka}; empty if this side cannot tell. */
    default Optional<String> principal() {
        return Optional.empty();
    }

    /** A client's engine that verifies the host name as configured; empty if the protocol has no TLS. */
    default Optional<SSLEngine> newEngine(String host, int port) {
        return Optional.empty();
    }

    /** The login for one connection; empty if the protocol has no SASL. */
    default Optional<Login> newLogin(String host, int port) {
        return Optional.empty();
    }

    /**
     * The client's side of SASL on one connection. Used by one thread at a time. The methods that return bytes may
     * block; these bytes are to be sent. They throw if the login fails, with a message that contains no secret.
     */
    interface Login extends AutoCloseable {

        /** Begins the first login, or a further one when {@link #isRenewalDue}. */
        ByteBuffer begin() throws IOException;

        /** @param response one whole response, with its length */
        ByteBuffer receive(ByteBuffer response) throws IOException;

        boolean isComplete();

        /** Whether the broker has limited the session, and most of it is over. */
        boolean isRenewalDue();

        @Override
        void close();
    }
}
