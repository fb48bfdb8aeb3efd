package io.regent.broker.security.tls;

import java.util.Map;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.network.ConnectionMode;
import org.apache.kafka.common.security.ssl.SslFactory;

/** Makes the TLS engines of one listener, or of the connections to one. Any thread. */
public final class TlsContext implements AutoCloseable {
    private final SslFactory factory;

    private TlsContext(SslFactory factory, Map<String, ?> values) {
        this.factory = factory;
        factory.configure(values);
    }

    /**
     * @param values the broker's parsed configuration, with the listener's own values
     * @param clientAuth replaces {@code ssl.client.auth} unless null
     */
    public static TlsContext server(Map<String, ?> values, String clientAuth, boolean interBroker) {
        return new TlsContext(new SslFactory(ConnectionMode.SERVER, clientAuth, interBroker), values);
    }

    /** @param values the broker's parsed configuration, with the values of the listener to connect to */
    public static TlsContext client(Map<String, ?> values) {
        return new TlsContext(new SslFactory(ConnectionMode.CLIENT), values);
    }

    public SSLEngine newEngine(String peerHost, int peerPort) {
        return factory.createSslEngine(peerHost, peerPort);
    }

    @Override
    public void close() {
        factory.close();
    }
}
