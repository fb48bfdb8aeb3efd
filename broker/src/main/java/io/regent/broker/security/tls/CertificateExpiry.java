package io.regent.broker.security.tls;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.Measurable;
import org.apache.kafka.common.metrics.Metrics;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shows in a metric how many days each certificate in use is still valid, and warns in its last weeks. Thread-safe. */
public final class CertificateExpiry {
    /** How often {@link #warn} is to be called. */
    public static final Duration WARNING_INTERVAL = Duration.ofDays(1);

    private static final Logger LOG = LoggerFactory.getLogger(CertificateExpiry.class);
    private static final double MS_PER_DAY = Duration.ofDays(1).toMillis();

    private final Metrics metrics;
    private final InstantSource clock;
    private final List<MetricName> shown = new ArrayList<>();
    private Map<ListenerStores, TlsContext> inUse = Map.of();

    public CertificateExpiry(Metrics metrics, InstantSource clock) {
        this.metrics = metrics;
        this.clock = clock;
    }

    /** Replaces the metrics by those of the certificates that these listeners use now. */
    public synchronized void watch(Map<ListenerStores, TlsContext> listeners) {
        inUse = Map.copyOf(listeners);
        Map<MetricName, Instant> ends = new HashMap<>();
        inUse.forEach((listener, context) -> {
            for (Store store : Store.values()) {
                for (X509Certificate certificate : CertificateChecks.certificates(store, context.engines())) {
                    ends.put(
                            name(listener, store, certificate),
                            certificate.getNotAfter().toInstant());
                }
            }
        });
        shown.stream().filter(name -> !ends.containsKey(name)).forEach(metrics::removeMetric);
        shown.clear();
        ends.forEach((name, end) -> {
            var unused = metrics.addMetricIfAbsent(
                    name, null, (Measurable) (config, nowMs) -> (end.toEpochMilli() - clock.millis()) / MS_PER_DAY);
            shown.add(name);
        });
    }

    /** Logs each certificate in use that expires soon or is not valid. */
    public synchronized void warn() {
        inUse.forEach((listener, context) -> new CertificateChecks(listener, clock.instant())
                .ofDates(context.engines())
                .forEach(finding -> LOG.warn("{}", finding.message())));
    }

    private static MetricName name(ListenerStores listener, Store store, X509Certificate certificate) {
        return new MetricName(
                "days-until-expiry",
                "certificate-metrics",
                "Days until a certificate expires; negative afterwards",
                new TreeMap<>(Map.of(
                        "listener", listener.name().value(),
                        "store", store.label(),
                        "subject", certificate.getSubjectX500Principal().getName(),
                        "serial", certificate.getSerialNumber().toString(16))));
    }
}
