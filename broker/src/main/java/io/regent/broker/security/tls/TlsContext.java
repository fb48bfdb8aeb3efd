package io.regent.broker.security.tls;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.network.ConnectionMode;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.apache.kafka.common.security.ssl.SslFactory;

/**
 * Makes the TLS engines of one listener, or of the connections to one. Any thread.
 *
 * <p>Kafka's factory is not thread-safe, so a renewal makes a new one. {@link #newEngine} never waits while files are read.
 */
public final class TlsContext implements AutoCloseable {
    private final Supplier<SslFactory> factories;
    /** Held during a renewal, which is the only writer of the two fields below. */
    private final Object renewal = new Object();

    private Map<String, Object> values;
    private SslFactory factory;

    private TlsContext(Supplier<SslFactory> factories, Map<String, ?> values) {
        this.factories = factories;
        this.values = new HashMap<>(values);
        this.factory = factories.get();
        factory.configure(this.values);
    }

    /**
     * @param values the broker's parsed configuration, with the listener's own values
     * @param clientAuth replaces {@code ssl.client.auth} unless null
     */
    public static TlsContext server(Map<String, ?> values, String clientAuth, boolean interBroker) {
        return new TlsContext(() -> new SslFactory(ConnectionMode.SERVER, clientAuth, interBroker), values);
    }

    /** @param values the broker's parsed configuration, with the values of the listener to connect to */
    public static TlsContext client(Map<String, ?> values) {
        return new TlsContext(() -> new SslFactory(ConnectionMode.CLIENT), values);
    }

    public synchronized SSLEngine newEngine(String peerHost, int peerPort) {
        return factory.createSslEngine(peerHost, peerPort);
    }

    /**
     * Checks the stores that these values name by Kafka's rules for a renewal, unless they and their files are unchanged.
     *
     * @throws org.apache.kafka.common.config.ConfigException if they are refused
     */
    public void validateRenewal(Map<String, ?> altered) {
        synchronized (renewal) {
            factory.validateReconfiguration(withStoresOf(altered));
        }
    }

    /**
     * Uses the stores that these values name for new engines. All other settings stay, and so do open connections.
     *
     * @return false if the stores and their files are unchanged
     * @throws org.apache.kafka.common.KafkaException if they are refused; the previous ones stay
     */
    public boolean renew(Map<String, ?> altered) {
        synchronized (renewal) {
            Map<String, Object> next = withStoresOf(altered);
            if (!factory.sslEngineFactory().shouldBeRebuilt(next)) {
                return false;
            }
            factory.validateReconfiguration(next);
            SslFactory renewed = factories.get();
            renewed.configure(next);
            replace(renewed, next);
            return true;
        }
    }

    private Map<String, Object> withStoresOf(Map<String, ?> altered) {
        Map<String, Object> next = new HashMap<>(values);
        factory.reconfigurableConfigs().stream()
                .filter(altered::containsKey)
                .forEach(key -> next.put(key, altered.get(key)));
        return next;
    }

    private synchronized void replace(SslFactory renewed, Map<String, Object> next) {
        factory.close();
        factory = renewed;
        values = next;
    }

    /** For reading the stores in use. */
    synchronized SslEngineFactory engines() {
        return factory.sslEngineFactory();
    }

    @Override
    public synchronized void close() {
        factory.close();
    }
}
