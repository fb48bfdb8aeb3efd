package io.regent.broker.quota;

import io.regent.broker.quota.QuotaSource.Limit;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.Sanitizer;

/** Gives each client the most specific of the configured quotas. Any thread may call it. */
final class ConfiguredQuotas implements QuotaSource {
    private final Map<QuotaEntity, Map<QuotaKind, Double>> entities = new ConcurrentHashMap<>();

    @Override
    public Optional<Limit> limit(QuotaKind kind, KafkaPrincipal user, String clientId) {
        if (entities.isEmpty()) {
            return Optional.empty();
        }
        for (QuotaEntity entity : QuotaEntity.precedence(user.getName(), clientId)) {
            Double perSecond = entities.getOrDefault(entity, Map.of()).get(kind);
            if (perSecond != null) {
                return Optional.of(new Limit(kind, tags(entity.sharedBy(user.getName(), clientId)), perSecond));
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
