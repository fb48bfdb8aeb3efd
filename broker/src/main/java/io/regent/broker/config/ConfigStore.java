package io.regent.broker.config;

import io.regent.metadata.znode.ConfigZnode.EntityType;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * Stores the cluster's dynamic configuration of topics, brokers, users, clients and addresses.
 *
 * <p>Thread-safe; no call blocks. Names are as in {@link io.regent.metadata.znode.ConfigZnode}. Futures fail with
 * Kafka's ApiExceptions; code that depends on them must not block the thread on which they complete.
 */
public interface ConfigStore {
    /** The overrides by key; empty for an unknown entity. */
    CompletableFuture<Map<String, String>> read(EntityType type, String name);

    /** The overrides of these entities, by name. It fails as a whole if one of them cannot be read. */
    CompletableFuture<SortedMap<String, Map<String, String>>> read(EntityType type, List<String> names);

    /**
     * All entities of a type with their overrides. For users this includes their clients, as
     * {@code USER/clients/CLIENT}.
     */
    CompletableFuture<SortedMap<String, Map<String, String>>> all(EntityType type);

    /**
     * Replaces the overrides by the result of {@code change}, and notifies all brokers.
     *
     * @param change must be idempotent, as it may be called several times. An exception that it throws cancels the
     *     change
     * @return the new overrides
     */
    CompletableFuture<Map<String, String>> change(
            EntityType type, String name, UnaryOperator<Map<String, String>> change);
}
