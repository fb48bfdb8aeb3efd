package io.regent.broker.security.tls;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.regent.common.HealthFinding;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.Measurable;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.server.util.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shows in a metric how many days each certificate in use is still valid, and warns near its end. Thread-safe. */
public final class CertificateExpiry {
    private static final long WARNING_INTERVAL_MS = Duration.ofDays(1).toMillis();

    /** ZooKeeper's client reads its key store for each connection, and does not tell when the file has changed. */
    private static final long ZOOKEEPER_READ_INTERVAL_MS = Duration.ofHours(1).toMillis();

    /** How soon after its expiry a certificate is logged. */
    private static final long EXPIRY_CHECK_INTERVAL_MS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(CertificateExpiry.class);
    /** In place of a listener's name, which is always in upper case. */
    private static final String ZOOKEEPER_CLIENT = "zookeeper";

    private static final double MS_PER_DAY = Duration.ofDays(1).toMillis();

    private static final HealthFinding.Kind EXPIRING = new HealthFinding.Kind(
            "certificate-expiring", "a certificate in the {} of {} expires at {}; renew it and replace the file");
    private static final HealthFinding.Kind EXPIRED = new HealthFinding.Kind(
            "certificate-expired", "a certificate in the {} of {} expired at {}; renew it and replace the file");

    private final Metrics metrics;
    private final InstantSource clock;

    @GuardedBy("this")
    private final List<MetricName> shown = new ArrayList<>();

    @GuardedBy("this")
    private Map<ListenerStores, TlsContext> inUse = Map.of();

    @GuardedBy("this")
    private List<X509Certificate> ofZooKeeperClient = List.of();

    /** When the next of the certificates in use expires. */
    @GuardedBy("this")
    private Instant nextExpiry = Instant.MAX;

    public CertificateExpiry(Metrics metrics, InstantSource clock) {
        this.metrics = metrics;
        this.clock = clock;
    }

    /**
     * Begins the daily warnings. Called once, before {@link #watch}.
     *
     * @param zooKeeperClient reads the certificates with which this node logs in to ZooKeeper
     */
    public void start(Scheduler scheduler, Supplier<List<X509Certificate>> zooKeeperClient) {
        Runnable read = () -> watchZooKeeperClient(zooKeeperClient.get());
        read.run();
        warn();
        var unusedReads = scheduler.schedule(
                "zookeeper-certificates", read, ZOOKEEPER_READ_INTERVAL_MS, ZOOKEEPER_READ_INTERVAL_MS);
        var unusedWarnings =
                scheduler.schedule("certificate-expiry", this::warn, WARNING_INTERVAL_MS, WARNING_INTERVAL_MS);
        var unusedChecks = scheduler.schedule(
                "certificate-expired", this::warnIfJustExpired, EXPIRY_CHECK_INTERVAL_MS, EXPIRY_CHECK_INTERVAL_MS);
    }

    synchronized void warnIfJustExpired() {
        if (clock.instant().isAfter(nextExpiry)) {
            show();
            warn();
        }
    }

    /** Replaces the metrics by those of the certificates that these listeners use now. */
    public synchronized void watch(Map<ListenerStores, TlsContext> listeners) {
        inUse = Map.copyOf(listeners);
        show();
    }

    private synchronized void watchZooKeeperClient(List<X509Certificate> certificates) {
        ofZooKeeperClient = List.copyOf(certificates);
        show();
    }

    @GuardedBy("this")
    private void show() {
        Map<MetricName, Instant> ends = new HashMap<>();
        ofZooKeeperClient.forEach(each -> ends.put(
                name(ZOOKEEPER_CLIENT, Store.KEYSTORE, each), each.getNotAfter().toInstant()));
        inUse.forEach((listener, context) -> {
            for (Store store : Store.values()) {
                for (X509Certificate certificate : CertificateChecks.certificates(store, context.engines())) {
                    ends.put(
                            name(listener.name().value(), store, certificate),
                            certificate.getNotAfter().toInstant());
                }
            }
        });
        shown.stream().filter(name -> !ends.containsKey(name)).forEach(metrics::removeMetric);
        shown.clear();
        Instant now = clock.instant();
        nextExpiry = ends.values().stream()
                .filter(end -> !now.isAfter(end))
                .min(Comparator.naturalOrder())
                .orElse(Instant.MAX);
        ends.forEach((name, end) -> {
            var _ = metrics.addMetricIfAbsent(
                    name, null, (Measurable) (config, nowMs) -> (end.toEpochMilli() - clock.millis()) / MS_PER_DAY);
            shown.add(name);
        });
    }

    /**
     * Returns a warning for each store with a certificate that expires soon or has expired. Unlike the log, it names no
     * file and no subject, since the clients of every listener can read it.
     */
    public synchronized List<HealthFinding> warnings(String node) {
        Instant now = clock.instant();
        List<HealthFinding> warnings = new ArrayList<>();
        warning(Store.KEYSTORE, toRenewForZooKeeper(), node + " for ZooKeeper").ifPresent(warnings::add);
        inUse.forEach((listener, context) -> {
            String owner = node + " for listener " + listener.name().value();
            for (Store store : Store.values()) {
                warning(store, CertificateChecks.toRenew(store, context.engines(), now), owner)
                        .ifPresent(warnings::add);
            }
        });
        return warnings.stream()
                .sorted(Comparator.comparing(HealthFinding::sentence))
                .toList();
    }

    private synchronized List<X509Certificate> toRenewForZooKeeper() {
        return ofZooKeeperClient.stream()
                .filter(each -> CertificateChecks.isRenewalOverdue(each, clock.instant()))
                .toList();
    }

    private Optional<HealthFinding> warning(Store store, List<X509Certificate> toRenew, String owner) {
        return toRenew.stream()
                .map(each -> each.getNotAfter().toInstant())
                .min(Comparator.naturalOrder())
                .map(end -> (clock.instant().isAfter(end) ? EXPIRED : EXPIRING).of(store.label(), owner, end));
    }

    /** Logs each certificate in use that expires soon or is not valid. */
    private synchronized void warn() {
        inUse.forEach((listener, context) -> new CertificateChecks(listener, clock.instant())
                .ofDates(context.engines())
                .forEach(finding -> LOG.warn("{}", finding.message())));
        toRenewForZooKeeper()
                .forEach(each -> LOG.warn(
                        "zookeeper.ssl.keystore.location: the certificate of {} is valid only until {}; renew it",
                        each.getSubjectX500Principal(),
                        each.getNotAfter().toInstant()));
    }

    private static MetricName name(String listener, Store store, X509Certificate certificate) {
        return new MetricName(
                "days-until-expiry",
                "certificate-metrics",
                "Days until a certificate expires; negative afterwards",
                new TreeMap<>(Map.of(
                        "listener", listener,
                        "store", store.label(),
                        "subject", certificate.getSubjectX500Principal().getName(),
                        "serial", certificate.getSerialNumber().toString(16))));
    }
}
