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
 * <p>As in Kafka, that quota first decides who shares a rate, and the limit is then looked up for those. The two differ
 * only when a name is empty: a client without an id is limited by the quota of its user alone.
 */
final class ConfiguredQuotas implements QuotaSource {
    /** Clients choose their ids, so these two bound the memory of the kept decisions. */
    private static final int MAX_DECISIONS = 20_000;

    private static final int MAX_KEPT_ID_LENGTH = 256;

    private final Map<QuotaEntity, Map<QuotaKind, Double>> entities = new ConcurrentHashMap<>();

    /** Null while there is no quota. A change replaces the map, so that a decision from before it is never found. */
    private volatile Map<Client, Optional<Limit>> decided;

    private record Client(QuotaKind kind, String user, String clientId) {}

    @Override
    public boolean isEmpty() {
        return decided == null;
    }

    @Override
    public Optional<Limit> limit(QuotaKind kind, KafkaPrincipal user, String clientId) {
        Map<Client, Optional<Limit>> known = decided;
        if (known == null) {
            return Optional.empty();
        }
        if (clientId.length() > MAX_KEPT_ID_LENGTH) {
            return decide(kind, user, clientId);
        }
        Client client = new Client(kind, user.getName(), clientId);
        if (known.size() >= MAX_DECISIONS) {
            known.clear();
        }
        return known.computeIfAbsent(client, absent -> decide(kind, user, clientId));
    }

    private Optional<Limit> decide(QuotaKind kind, KafkaPrincipal user, String clientId) {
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
    public Optional<Double> perSecond(QuotaKind kind, Map<String, String> tags) {
        String user = Sanitizer.desanitize(tags.get("user"));
        String clientId = tags.get("client-id");
        QuotaEntity sharing = QuotaEntity.of(user, clientId).sharedBy(user, clientId);
        return first(kind, sharing.withDefaults()).map(Map.Entry::getValue);
    }

    @Override
    public synchronized void set(QuotaEntity entity, Map<QuotaKind, Double> quotas) {
        if (quotas.isEmpty()) {
            entities.remove(entity);
        } else {
            entities.put(entity, quotas);
        }
        decided = entities.isEmpty() ? null : new ConcurrentHashMap<>();
    }
}
