package io.regent.broker.quota;

import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** Decides which quota applies to a client. Any thread may call it. */
interface QuotaSource {
    /** A quota, which all clients with the same tags share. */
    record Limit(MetricName metric, double perSecond) {
        Limit(QuotaKind kind, Map<String, String> tags, double perSecond) {
            this(new MetricName(kind.metric, kind.group, "Measured for a client's quota", tags), perSecond);
        }

        MetricName metric(String name) {
            return new MetricName(name, metric.group(), metric.description(), metric.tags());
        }
    }

    /** Whether no client has a quota. */
    boolean isEmpty();

    Optional<Limit> limit(QuotaKind kind, KafkaPrincipal user, String clientId);

    /** The quota per second of the clients that share the metric with these tags. */
    Optional<Double> perSecond(QuotaKind kind, Map<String, String> tags);

    /** Replaces all quotas of an entity. */
    void set(QuotaEntity entity, Map<QuotaKind, Double> quotas);
}
