package io.regent.broker.quota;

import io.regent.broker.quota.QuotaSource.Limit;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.quota.ClientQuotaCallback;

/** Lets the plug-in of {@code client.quota.callback.class} decide (KIP-257). Any thread may call it. */
record CallbackQuotas(ClientQuotaCallback callback) implements QuotaSource {
    @Override
    public boolean isEmpty() {
        return false;
    }

    @Override
    public Optional<Limit> limit(QuotaKind kind, KafkaPrincipal user, String clientId) {
        Map<String, String> tags = callback.quotaMetricTags(kind.type, user, clientId);
        // No limit is kept here that could be reset, but plug-ins count on this call to bring theirs up to date.
        callback.quotaResetRequired(kind.type);
        return perSecond(kind, tags).map(perSecond -> new Limit(kind, tags, perSecond));
    }

    @Override
    public Optional<Double> perSecond(QuotaKind kind, Map<String, String> tags) {
        return Optional.ofNullable(callback.quotaLimit(kind.type, tags));
    }

    @Override
    public void set(QuotaEntity entity, Map<QuotaKind, Double> quotas) {
        for (QuotaKind kind : QuotaKind.values()) {
            if (quotas.containsKey(kind)) {
                callback.updateQuota(kind.type, entity, quotas.get(kind));
            } else {
                callback.removeQuota(kind.type, entity);
            }
        }
    }
}
