package io.regent.broker.security.tls;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLHandshakeException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.network.ConnectionMode;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.apache.kafka.common.security.ssl.SslFactory;

/**
 * Makes the TLS engines of one listener, or of the connections to a listener. Any thread.
 *
 * <p>Kafka's factory is not thread-safe, so a renewal makes a new factory. {@link #newEngine} never waits while files
 * are read.
 */
public final class TlsContext implements AutoCloseable {
    /** Makes the engine of one connection. */
    @FunctionalInterface
    public interface Engines {
        SSLEngine create(String peerHost, int peerPort);
    }

    /** Another implementation of TLS. It is asked whenever stores have been read. */
    @FunctionalInterface
    public interface Substitute {
        Substitute NONE = (configured, values) -> Optional.empty();

        /**
         * Returns engines to use instead of the configured engines, or empty if this implementation cannot replace
         * them.
         */
        Optional<Engines> replacing(SslEngineFactory configured, Map<String, ?> values);
    }

    private static final int UNKNOWN_PORT = -1;

    private final Supplier<SslFactory> factories;
    private final Substitute substitute;
    /** Held during a renewal, which is the only writer of the three fields below. */
    private final Object renewal = new Object();

    private Map<String, Object> values;
    private SslFactory factory;

    @GuardedBy("this")
    private Engines inUse;

    private TlsContext(Supplier<SslFactory> factories, Substitute substitute, Map<String, ?> values) {
        this.factories = factories;
        this.substitute = substitute;
        this.values = new HashMap<>(values);
        this.factory = factories.get();
        factory.configure(this.values);
        this.inUse = enginesOf(factory, this.values);
    }

    private Engines enginesOf(SslFactory configured, Map<String, ?> with) {
        return substitute
                .replacing(configured.sslEngineFactory(), with)
                .orElseGet(() -> resumingUntilExpiry(configured));
    }

    /**
     * Stops resuming sessions once this node's certificate has expired. A resumed session shows no certificate. It
     * would hide the expiry of this node's certificate from all brokers but those that have restarted, and the
     * controller would blame those. Java resumes no session with a peer whose port is unknown.
     */
    private static Engines resumingUntilExpiry(SslFactory configured) {
        Instant expiry = expiryOf(configured);
        return (host, port) -> configured.createSslEngine(host, Instant.now().isAfter(expiry) ? UNKNOWN_PORT : port);
    }

    private static Instant expiryOf(SslFactory configured) {
        return Store.KEYSTORE.chains(configured.sslEngineFactory()).stream()
                .flatMap(List::stream)
                .map(certificate -> certificate.getNotAfter().toInstant())
                .min(Comparator.naturalOrder())
                .orElse(Instant.MAX);
    }

    /**
     * @param values the broker's parsed configuration, with the listener's own values
     * @param clientAuth replaces {@code ssl.client.auth} unless null
     */
    public static TlsContext server(Map<String, ?> values, String clientAuth, boolean interBroker) {
        return server(values, clientAuth, interBroker, Substitute.NONE);
    }

    /**
     * Creates a server context that prefers the engines of {@code substitute}. The configuration is checked as without
     * a substitute.
     */
    public static TlsContext server(
            Map<String, ?> values, String clientAuth, boolean interBroker, Substitute substitute) {
        return new TlsContext(() -> new SslFactory(ConnectionMode.SERVER, clientAuth, interBroker), substitute, values);
    }

    /** @param values the broker's parsed configuration, with the values of the listener to connect to */
    public static TlsContext client(Map<String, ?> values) {
        return new TlsContext(() -> new SslFactory(ConnectionMode.CLIENT), Substitute.NONE, values);
    }

    public synchronized SSLEngine newEngine(String peerHost, int peerPort) {
        return inUse.create(peerHost, peerPort);
    }

    /**
     * Checks the stores that these values name by Kafka's rules for a renewal, unless they and their files are
     * unchanged.
     *
     * @throws org.apache.kafka.common.config.ConfigException if they are refused
     */
    public void validateRenewal(Map<String, ?> altered) {
        synchronized (renewal) {
            Map<String, Object> next = withStoresOf(altered);
            if (factory.sslEngineFactory().shouldBeRebuilt(next)) {
                checkedFactory(next, Instant.now()).close();
            }
        }
    }

    /**
     * Uses the stores that these values name for new engines. All other settings stay, and so do open connections.
     *
     * @return false if the stores and their files are unchanged
     * @throws org.apache.kafka.common.KafkaException if the new stores are refused; the previous stores stay
     */
    public boolean renew(Map<String, ?> altered) {
        return renew(altered, Instant.now(), next -> {});
    }

    /** As {@link #renew(Map)}, with a further check that refuses the new stores by throwing. */
    boolean renew(Map<String, ?> altered, Instant now, Consumer<SslEngineFactory> check) {
        synchronized (renewal) {
            Map<String, Object> next = withStoresOf(altered);
            if (!factory.sslEngineFactory().shouldBeRebuilt(next)) {
                return false;
            }
            SslFactory renewed = checkedFactory(next, now);
            try {
                check.accept(renewed.sslEngineFactory());
            } catch (RuntimeException refused) {
                renewed.close();
                throw refused;
            }
            replace(renewed, enginesOf(renewed, next), next);
            return true;
        }
    }

    private SslFactory checkedFactory(Map<String, Object> next, Instant now) {
        try {
            factory.validateReconfiguration(next);
        } catch (ConfigException e) {
            // Kafka's last check is a handshake between the old and the new stores, which an expired certificate cannot
            // pass. The exception has its cause only as text.
            if (!now.isAfter(expiryOf(factory)) || !e.getMessage().contains(SSLHandshakeException.class.getName())) {
                throw e;
            }
        }
        SslFactory renewed = factories.get();
        renewed.configure(next);
        KeyPairs.mismatch(renewed.sslEngineFactory(), next).ifPresent(why -> {
            renewed.close();
            throw new ConfigException(why);
        });
        return renewed;
    }

    private Map<String, Object> withStoresOf(Map<String, ?> altered) {
        Map<String, Object> next = new HashMap<>(values);
        factory.reconfigurableConfigs().stream()
                .filter(altered::containsKey)
                .forEach(key -> next.put(key, altered.get(key)));
        return next;
    }

    private synchronized void replace(SslFactory renewed, Engines engines, Map<String, Object> next) {
        factory.close();
        factory = renewed;
        inUse = engines;
        values = next;
    }

    /** Returns the engine factory, from which callers can read the stores in use. */
    synchronized SslEngineFactory engines() {
        return factory.sslEngineFactory();
    }

    @Override
    public synchronized void close() {
        factory.close();
    }

    /** As in Kafka, the store's password opens the keys unless they have their own. Null if there is neither. */
    public static char[] keyPassword(Map<String, ?> values) {
        Object own = values.get(SslConfigs.SSL_KEY_PASSWORD_CONFIG);
        Object password = own == null ? values.get(SslConfigs.SSL_KEYSTORE_PASSWORD_CONFIG) : own;
        return password == null ? null : ((Password) password).value().toCharArray();
    }
}
