package io.regent.broker.quota;

import io.regent.broker.quota.QuotaSource.Limit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.Sanitizer;

/**
 * Gives each client the most specific of the configured quotas. Any thread may call it.
 *
 * <p>As in Kafka, that quota first decides who shares a rate, and the limit is then looked up for those. The two differ only when a
 * name is empty: a client without an id is limited by the quota of its user alone.
 */
final class ConfiguredQuotas implements QuotaSource {
    private final Map<QuotaEntity, Map<QuotaKind, Double>> entities = new ConcurrentHashMap<>();

    @Override
    public Optional<Limit> limit(QuotaKind kind, KafkaPrincipal user, String clientId) {
        if (entities.isEmpty()) {
            return Optional.empty();
        }
        return first(kind, QuotaEntity.precedence(user.getName(), clientId))
                .map(closest -> closest.getKey().sharedBy(user.getName(), clientId))
                .flatMap(sharing -> first(kind, sharing.withDefaults())
                        .map(quota -> new Limit(kind, tags(sharing), quota.getValue())));
    }

    /** The first of these entities that has a quota of this kind, with that quota. */
    private Optional<Map.Entry<QuotaEntity, Double>> first(QuotaKind kind, List<QuotaEntity> candidates) {
        for (QuotaEntity entity : candidates) {
            Double perSecond = entities.getOrDefault(entity, Map.of()).get(kind);
            if (perSecond != null) {
                return Optional.of(Map.entry(entity, perSecond));
            }
        }
        return Optional.empty();
    }

    private static Map<String, String> tags(QuotaEntity sharing) {
        Map<String, String> tags = new LinkedHashMap<>();
        tags.put("user", Sanitizer.sanitize(sharing.user().orElse("")));
        tags.put("client-id", sharing.clientId().orElse(""));
        return tags;
    }

    @Override
    public void set(QuotaEntity entity, Map<QuotaKind, Double> quotas) {
        if (quotas.isEmpty()) {
            entities.remove(entity);
        } else {
            entities.put(entity, quotas);
        }
    }
}
