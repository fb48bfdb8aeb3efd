package io.regent.broker.api.config;

import io.regent.metadata.znode.ConfigZnode;
import io.regent.metadata.znode.ConfigZnode.EntityType;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.utils.Sanitizer;
import org.apache.kafka.server.config.QuotaConfigs;

/** Converts between quota entities of requests and the names of their znodes under {@code /config}. Pure functions. */
final class QuotaEntityNames {
    private static final String CLIENTS = "/clients/";
    private static final ConfigDef OF_IPS = QuotaConfigs.ipConfigs();
    private static final ConfigDef OF_USERS_AND_CLIENTS = QuotaConfigs.userAndClientQuotaConfigs();

    private QuotaEntityNames() {}

    /** Type and name of an entity as in {@code /config}. */
    record ConfigEntity(EntityType type, String name) {
        /** The quotas that such an entity can have. */
        ConfigDef definitions() {
            return type == EntityType.IPS ? OF_IPS : OF_USERS_AND_CLIENTS;
        }

        /** The entity as in requests: its names by their types; null stands for the default. */
        Map<String, String> quotaEntity() {
            Map<String, String> entity = new TreeMap<>();
            switch (type) {
                case USERS -> {
                    int clientsAt = name.indexOf(CLIENTS);
                    entity.put(ClientQuotaEntity.USER, read(clientsAt < 0 ? name : name.substring(0, clientsAt)));
                    if (clientsAt >= 0) {
                        entity.put(ClientQuotaEntity.CLIENT_ID, read(name.substring(clientsAt + CLIENTS.length())));
                    }
                }
                case CLIENTS -> entity.put(ClientQuotaEntity.CLIENT_ID, read(name));
                case IPS -> entity.put(ClientQuotaEntity.IP, read(name));
                default -> throw new IllegalArgumentException("quotas are not supported for " + type);
            }
            return entity;
        }
    }

    /**
     * The configuration entity that stores the quotas of an entity.
     *
     * @param entity its names by their types; null stands for the default
     * @throws InvalidRequestException for an entity that cannot have quotas
     */
    static ConfigEntity configEntity(Map<String, String> entity) {
        if (entity.isEmpty()) {
            throw new InvalidRequestException("Invalid empty client quota entity");
        }
        Map<String, String> parts = new HashMap<>(entity);
        parts.forEach((type, name) -> {
            if (name != null && name.isEmpty()) {
                throw new InvalidRequestException("Empty " + type + " not supported");
            }
        });
        Optional<String> user = take(parts, ClientQuotaEntity.USER);
        Optional<String> clientId = take(parts, ClientQuotaEntity.CLIENT_ID);
        Optional<String> ip = take(parts, ClientQuotaEntity.IP);
        if (!parts.isEmpty()) {
            throw new InvalidRequestException("Unhandled client quota entity type: "
                    + parts.keySet().iterator().next());
        }
        if (ip.isPresent()) {
            if (user.isPresent() || clientId.isPresent()) {
                throw new InvalidRequestException("Invalid quota entity combination, "
                        + "IP entity should not be used with user/client ID entity.");
            }
            return new ConfigEntity(EntityType.IPS, ip.get());
        }
        return user.map(name -> new ConfigEntity(
                        EntityType.USERS,
                        name + clientId.map(id -> CLIENTS + id).orElse("")))
                .orElseGet(() -> new ConfigEntity(EntityType.CLIENTS, clientId.orElseThrow()));
    }

    private static Optional<String> take(Map<String, String> parts, String type) {
        if (!parts.containsKey(type)) {
            return Optional.empty();
        }
        String name = parts.remove(type);
        return Optional.of(name == null ? ConfigZnode.DEFAULT_ENTITY : Sanitizer.sanitize(name));
    }

    private static String read(String sanitized) {
        return sanitized.equals(ConfigZnode.DEFAULT_ENTITY) ? null : Sanitizer.desanitize(sanitized);
    }
}
