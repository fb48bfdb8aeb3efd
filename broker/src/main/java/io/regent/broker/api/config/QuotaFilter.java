package io.regent.broker.api.config;

import io.regent.broker.api.config.QuotaEntityNames.ConfigEntity;
import io.regent.metadata.znode.ConfigZnode.EntityType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.DescribeClientQuotasRequest;

/** The filter of a DescribeClientQuotas request (KIP-546). Immutable. */
final class QuotaFilter {
    private static final Set<String> TYPES =
            Set.of(ClientQuotaEntity.USER, ClientQuotaEntity.CLIENT_ID, ClientQuotaEntity.IP);

    private final Map<String, ComponentData> components = new HashMap<>();
    private final boolean strict;

    /** @throws InvalidRequestException for components that are repeated or cannot be combined */
    QuotaFilter(DescribeClientQuotasRequestData data) {
        this.strict = data.strict();
        for (ComponentData component : data.components()) {
            String type = component.entityType();
            if (type.isEmpty()) {
                throw new InvalidRequestException("Unexpected empty filter component entity type");
            }
            if (!TYPES.contains(type)) {
                throw new UnsupportedVersionException("Custom entity type '" + type + "' not supported");
            }
            requireValidMatch(component);
            if (components.put(type, component) != null) {
                throw new InvalidRequestException("Duplicate " + type + " filter component entity type");
            }
        }
        if (components.containsKey(ClientQuotaEntity.IP) && components.size() > 1) {
            throw new InvalidRequestException("Invalid entity filter component combination, IP filter component "
                    + "should not be used with user or clientId filter component.");
        }
    }

    private static void requireValidMatch(ComponentData component) {
        boolean valid = switch (component.matchType()) {
            case DescribeClientQuotasRequest.MATCH_TYPE_EXACT -> component.match() != null;
            case DescribeClientQuotasRequest.MATCH_TYPE_DEFAULT, DescribeClientQuotasRequest.MATCH_TYPE_SPECIFIED ->
                true;
            default -> false;
        };
        if (!valid) {
            throw new InvalidRequestException("Match type " + component.matchType() + " is unknown, or needs a name");
        }
    }

    /** The only entity that can match, if the filter names one. */
    Optional<ConfigEntity> onlyEntity() {
        Map<String, String> entity = new HashMap<>();
        for (ComponentData component : components.values()) {
            boolean isExact = component.matchType() == DescribeClientQuotasRequest.MATCH_TYPE_EXACT;
            if (component.matchType() == DescribeClientQuotasRequest.MATCH_TYPE_SPECIFIED
                    || (isExact && component.match().isEmpty())) {
                return Optional.empty();
            }
            entity.put(component.entityType(), isExact ? component.match() : null);
        }
        // Addresses are left to a search, because tools store them with and without percent-encoding.
        return strict && !entity.isEmpty() && !entity.containsKey(ClientQuotaEntity.IP)
                ? Optional.of(QuotaEntityNames.configEntity(entity))
                : Optional.empty();
    }

    /** The types under which matching entities can be stored. The clients of a user are stored under the user. */
    List<EntityType> storedTypes() {
        if (components.containsKey(ClientQuotaEntity.IP)) {
            return List.of(EntityType.IPS);
        }
        if (components.containsKey(ClientQuotaEntity.USER)) {
            return List.of(EntityType.USERS);
        }
        if (components.containsKey(ClientQuotaEntity.CLIENT_ID)) {
            return strict ? List.of(EntityType.CLIENTS) : List.of(EntityType.USERS, EntityType.CLIENTS);
        }
        return List.of(EntityType.USERS, EntityType.CLIENTS, EntityType.IPS);
    }

    /** Whether an entity matches. A strict filter excludes entities with types that it does not name. */
    boolean matches(Map<String, String> entity) {
        if (strict && !List.copyOf(entity.keySet()).stream().allMatch(components::containsKey)) {
            return false;
        }
        return components.values().stream().allMatch(component -> matches(component, entity));
    }

    private static boolean matches(ComponentData component, Map<String, String> entity) {
        if (!entity.containsKey(component.entityType())) {
            return false;
        }
        String name = entity.get(component.entityType());
        return switch (component.matchType()) {
            case DescribeClientQuotasRequest.MATCH_TYPE_EXACT ->
                component.match().equals(name);
            case DescribeClientQuotasRequest.MATCH_TYPE_DEFAULT -> name == null;
            case DescribeClientQuotasRequest.MATCH_TYPE_SPECIFIED -> true;
            default -> throw new InvalidRequestException("Unexpected match type: " + component.matchType());
        };
    }
}
