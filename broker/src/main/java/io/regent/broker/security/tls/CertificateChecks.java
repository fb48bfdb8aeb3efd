package io.regent.broker.security.tls;

import com.google.common.base.Throwables;
import com.google.common.collect.Comparators;
import io.regent.broker.BrokerConfig;
import io.regent.common.ExceptionText;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import javax.security.auth.x500.X500Principal;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.auth.SslEngineFactory;

/** Reads the key stores and trust stores of a broker's listeners, and reports their problems. Thread-safe. */
public final class CertificateChecks {
    /** How long before a certificate's expiry the warnings begin at most. This leaves time for a manual renewal. */
    private static final Duration WARNING_PERIOD = Duration.ofDays(30);

    /** Tools usually renew a certificate before the last eighth of its lifetime, so no warning begins earlier. */
    private static final int WARNING_SHARE_OF_LIFETIME = 8;

    /** A trust store with more authorities than this is taken for a bundle of the public ones. */
    private static final int MAX_PRIVATE_AUTHORITIES = 50;

    /**
     * @param fatal whether the problem prevents both Kafka and Regent from starting
     * @param message names the listener, the key, the file and what is wrong; never a password
     */
    public record Finding(boolean fatal, String message) {}

    private final ListenerStores listener;
    private final Instant now;

    CertificateChecks(ListenerStores listener, Instant now) {
        this.listener = listener;
        this.now = now;
    }

    /** Checks every listener that uses TLS. */
    public static List<Finding> of(BrokerConfig config, Instant now) {
        return ListenerStores.of(config).stream()
                .flatMap(listener -> of(listener, now).stream())
                .toList();
    }

    public static List<Finding> of(ListenerStores listener, Instant now) {
        CertificateChecks checks = new CertificateChecks(listener, now);

        try (TlsContext context = TlsContext.server(listener.values(), null, false)) {
            return checks.ofLoaded(context.engines());
        } catch (RuntimeException e) {
            // Load each store separately to find the cause. Doing that first would reject valid stores that need the
            // listener's provider or key manager.
            List<String> failures = checks.loadFailures();
            return checks.findings(
                    true,
                    failures.isEmpty()
                            ? List.of("TLS cannot be set up with its ssl.* keys: " + Throwables.getRootCause(e))
                            : failures);
        }
    }

    /**
     * Finds why the stores cannot be loaded. This is skipped with a custom engine factory, which may interpret the
     * store keys differently.
     */
    private List<String> loadFailures() {
        return hasOwnFactory()
                ? List.of()
                : Stream.of(Store.values())
                        .flatMap(store -> new StoreFailures(listener, store).find().stream())
                        .toList();
    }

    private boolean hasOwnFactory() {
        return listener.values().get(SslConfigs.SSL_ENGINE_FACTORY_CLASS_CONFIG) != null;
    }

    private List<Finding> ofLoaded(SslEngineFactory engines) {
        List<List<X509Certificate>> chains = Store.KEYSTORE.chains(engines);
        List<String> unusable = new ArrayList<>();
        List<String> doubtful = new ArrayList<>(expiring(engines));
        if (chains.isEmpty() && !hasOwnFactory()) {
            unusable.add(about(
                    Store.KEYSTORE,
                    engines.keystore() == null
                            ? "it is not set, so the listener has no private key"
                            : "it contains no private key"));
        }
        if (engines.truststore() != null && Store.TRUSTSTORE.chains(engines).isEmpty()) {
            unusable.add(about(
                    Store.TRUSTSTORE,
                    "it contains no certificate, or cannot be read without "
                            + listener.inForce(Store.TRUSTSTORE.key("password"))));
        }
        unusable.addAll(invalid(engines));
        KeyPairs.mismatch(engines, listener.values()).ifPresent(why -> unusable.add(about(Store.KEYSTORE, why)));
        wrongHost(chains).ifPresent(doubtful::add);
        Optional<String> refusal = listener.isInterBroker() ? handshakeFailure() : Optional.empty();
        if (refusal.isPresent() && unusable.isEmpty()) {
            unusable.add(chains.stream()
                    .flatMap(chain -> untrusted(chain, engines).stream())
                    .findFirst()
                    .orElse(about(
                            Store.KEYSTORE,
                            "brokers with these ssl.* keys cannot connect to each other: " + refusal.get())));
        }
        return Stream.concat(findings(refusal.isPresent(), unusable).stream(), findings(false, doubtful).stream())
                .toList();
    }

    /** Kafka starts only if its inter-broker listener can complete a handshake with itself. */
    private Optional<String> handshakeFailure() {
        try {
            TlsContext.server(listener.values(), null, true).close();
            return Optional.empty();
        } catch (RuntimeException e) {
            return Optional.of(Throwables.getRootCause(e).toString());
        }
    }

    /** Describes what would keep peers from connecting with the next stores, and does not with those in use. */
    List<String> newFaults(SslEngineFactory inUse, SslEngineFactory next) {
        List<String> faults = new ArrayList<>(invalid(next));
        faults.removeAll(invalid(inUse));
        for (Store store : Store.values()) {
            if (store.chains(next).isEmpty() && !store.chains(inUse).isEmpty()) {
                faults.add(about(store, "it contains no certificate"));
            }
        }
        // The trust store of a listener for clients need not know the listener's own authority. If it did, clients
        // probably have the same one.
        if (faults.isEmpty() && !trusts(next, next) && !trusts(inUse, next) && trusts(inUse, inUse)) {
            faults.add(
                    about(Store.KEYSTORE, "its certificate is not trusted by " + listener.describe(Store.TRUSTSTORE)));
        }
        return faults;
    }

    private boolean trusts(SslEngineFactory verifier, SslEngineFactory presenter) {
        boolean isEmpty = verifier.truststore() != null
                && Store.TRUSTSTORE.chains(verifier).isEmpty();
        return !isEmpty
                && Store.KEYSTORE.chains(presenter).stream()
                        .allMatch(chain -> untrusted(chain, verifier).isEmpty());
    }

    /** Reports the certificates that are not valid now or expire soon. */
    List<Finding> ofDates(SslEngineFactory engines) {
        return findings(
                false,
                Stream.concat(invalid(engines).stream(), expiring(engines).stream())
                        .toList());
    }

    /**
     * Describes the certificates that are not valid now. Trust stores often keep expired authorities, so a trust store
     * is reported only if it has no valid one.
     */
    private List<String> invalid(SslEngineFactory engines) {
        List<String> found = new ArrayList<>();
        for (Store store : Store.values()) {
            List<X509Certificate> all = certificates(store, engines);
            List<String> invalid =
                    all.stream().flatMap(each -> invalidity(each).stream()).toList();
            if (store == Store.KEYSTORE || invalid.size() == all.size()) {
                invalid.forEach(why -> found.add(about(store, why)));
            }
        }
        return found;
    }

    private Optional<String> invalidity(X509Certificate certificate) {
        Instant start = certificate.getNotBefore().toInstant();
        if (now.isBefore(start)) {
            return Optional.of(title(certificate) + " is not yet valid; it will be from " + start);
        }
        return now.isAfter(end(certificate))
                ? Optional.of(title(certificate) + " expired at " + end(certificate))
                : Optional.empty();
    }

    private List<String> expiring(SslEngineFactory engines) {
        return Stream.of(Store.values())
                .flatMap(store -> toRenew(store, engines, now).stream()
                        .filter(each -> !now.isAfter(end(each)))
                        .map(each -> about(store, title(each) + " expires soon, at " + end(each) + "; renew it")))
                .toList();
    }

    private Optional<String> wrongHost(List<List<X509Certificate>> chains) {
        List<HostNames> valid =
                chains.stream().map(chain -> HostNames.of(chain.getFirst())).toList();
        return listener.advertisedHost()
                .filter(host -> !valid.isEmpty() && valid.stream().noneMatch(names -> names.contains(host)))
                .map(host -> about(
                        Store.KEYSTORE,
                        title(chains.getFirst().getFirst()) + " is for " + valid.getFirst()
                                + ", not for the advertised host " + host
                                + "; clients and brokers that verify host names cannot connect"));
    }

    private Optional<String> untrusted(List<X509Certificate> chain, SslEngineFactory engines) {
        try {
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(engines.truststore());
            // "UNKNOWN" is Java's name for the key exchange of TLS 1.3.
            ((X509TrustManager) trust.getTrustManagers()[0])
                    .checkServerTrusted(chain.toArray(X509Certificate[]::new), "UNKNOWN");
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            String trustStore = listener.describe(Store.TRUSTSTORE)
                    + (engines.truststore() == null ? " (not set, so Java's own)" : "");
            return Optional.of(about(
                    Store.KEYSTORE,
                    title(chain.getFirst()) + ", issued by " + chain.getFirst().getIssuerX500Principal()
                            + ", is not trusted by " + trustStore + ", so brokers cannot connect to each other: "
                            + ExceptionText.ofRootCause(e)));
        }
    }

    /** Whether a certificate has expired, or is so close to its expiry that it should have been renewed. */
    public static boolean isRenewalOverdue(X509Certificate certificate, Instant now) {
        Duration lifetime = Duration.between(certificate.getNotBefore().toInstant(), end(certificate));
        Duration period = Comparators.min(WARNING_PERIOD, lifetime.dividedBy(WARNING_SHARE_OF_LIFETIME));
        return now.plus(period).isAfter(end(certificate));
    }

    /** Returns the certificates of a store that an operator has to renew. */
    static List<X509Certificate> toRenew(Store store, SslEngineFactory engines, Instant now) {
        List<X509Certificate> needed =
                store == Store.KEYSTORE ? certificates(store, engines) : neededAuthorities(engines, now);
        return needed.stream().filter(each -> isRenewalOverdue(each, now)).toList();
    }

    /**
     * Trust stores often keep expired authorities beside the valid ones. In a public bundle, several unused authorities
     * expire every year, so only the issuers of the listener's own certificates count there.
     */
    private static List<X509Certificate> neededAuthorities(SslEngineFactory engines, Instant now) {
        List<X509Certificate> all = certificates(Store.TRUSTSTORE, engines);
        List<X500Principal> issuers = certificates(Store.KEYSTORE, engines).stream()
                .map(X509Certificate::getIssuerX500Principal)
                .toList();
        boolean allExpired = all.stream().allMatch(each -> now.isAfter(end(each)));
        return all.stream()
                .filter(each -> allExpired || !now.isAfter(end(each)))
                .filter(each ->
                        all.size() <= MAX_PRIVATE_AUTHORITIES || issuers.contains(each.getSubjectX500Principal()))
                .toList();
    }

    static List<X509Certificate> certificates(Store store, SslEngineFactory engines) {
        return store.chains(engines).stream().flatMap(List::stream).distinct().toList();
    }

    private static Instant end(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    private static String title(X509Certificate certificate) {
        return "the certificate of " + certificate.getSubjectX500Principal();
    }

    private String about(Store store, String what) {
        return listener.describe(store) + ": " + what;
    }

    private List<Finding> findings(boolean fatal, List<String> messages) {
        return messages.stream()
                .map(message -> new Finding(fatal, "Listener " + listener.name().value() + ": " + message))
                .toList();
    }
}
