package io.regent.broker.quota;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.server.quota.ClientQuotaEntity;

/**
 * What a quota applies to: a user, a client id, or a client id of a user. {@link #DEFAULT} stands for all users or
 * client ids without a quota of their own. Immutable; names are not sanitized.
 */
record QuotaEntity(Optional<String> user, Optional<String> clientId) implements ClientQuotaEntity {
    /** A name that no user or client can have, as in Kafka's znodes. */
    static final String DEFAULT = "<default>";

    static QuotaEntity of(String user, String clientId) {
        return new QuotaEntity(Optional.of(user), Optional.of(clientId));
    }

    static QuotaEntity ofUser(String user) {
        return new QuotaEntity(Optional.of(user), Optional.empty());
    }

    static QuotaEntity ofClient(String clientId) {
        return new QuotaEntity(Optional.empty(), Optional.of(clientId));
    }

    /** The entities whose quotas may apply to a client of this user, the most specific first (KIP-55). */
    static List<QuotaEntity> precedence(String user, String clientId) {
        return List.of(
                of(user, clientId),
                of(user, DEFAULT),
                ofUser(user),
                of(DEFAULT, clientId),
                of(DEFAULT, DEFAULT),
                ofUser(DEFAULT),
                ofClient(clientId),
                ofClient(DEFAULT));
    }

    /**
     * The entity whose rate is measured against this quota: under a default, each user and client id has its own rate.
     * An empty name counts as none.
     */
    QuotaEntity sharedBy(String actualUser, String actualClientId) {
        return new QuotaEntity(
                user.map(any -> actualUser).filter(name -> !name.isEmpty()),
                clientId.map(any -> actualClientId).filter(name -> !name.isEmpty()));
    }

    /** This entity, and then the defaults that have the same parts, the most specific first. */
    List<QuotaEntity> withDefaults() {
        Optional<String> anyUser = user.map(name -> DEFAULT);
        Optional<String> anyClient = clientId.map(name -> DEFAULT);
        return List.of(
                this,
                new QuotaEntity(user, anyClient),
                new QuotaEntity(anyUser, clientId),
                new QuotaEntity(anyUser, anyClient));
    }

    private record Part(String name, ClientQuotaEntity.ConfigEntityType entityType)
            implements ClientQuotaEntity.ConfigEntity {}

    @Override
    public List<ClientQuotaEntity.ConfigEntity> configEntities() {
        List<ClientQuotaEntity.ConfigEntity> parts = new ArrayList<>();
        user.ifPresent(name -> parts.add(
                new Part(name, name.equals(DEFAULT) ? ConfigEntityType.DEFAULT_USER : ConfigEntityType.USER)));
        clientId.ifPresent(name -> parts.add(new Part(
                name, name.equals(DEFAULT) ? ConfigEntityType.DEFAULT_CLIENT_ID : ConfigEntityType.CLIENT_ID)));
        return parts;
    }
}
