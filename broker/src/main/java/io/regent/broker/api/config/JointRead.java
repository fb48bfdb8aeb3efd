package io.regent.broker.api.config;

import io.regent.broker.config.ConfigStore;
import io.regent.metadata.znode.ConfigZnode.EntityType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Collects the entities of one type that a request names, and reads their overrides together. Each entity still gets
 * its own error. One thread.
 */
final class JointRead {
    private final ConfigStore store;
    private final EntityType type;
    private final Map<String, CompletableFuture<Map<String, String>>> results = new HashMap<>();

    JointRead(ConfigStore store, EntityType type) {
        this.store = store;
        this.type = type;
    }

    /** The overrides of an entity. They are not read before {@link #start}. */
    CompletableFuture<Map<String, String>> of(String name) {
        return results.computeIfAbsent(name, _ -> new CompletableFuture<>());
    }

    void start() {
        if (results.size() <= 1) {
            results.forEach(this::readAlone);
            return;
        }
        var _ = store.read(type, List.copyOf(results.keySet()))
                .whenComplete((read, failure) -> results.forEach((name, result) -> {
                    if (failure == null) {
                        result.complete(read.get(name));
                    } else if (Errors.maybeUnwrapException(failure) instanceof TimeoutException) {
                        result.completeExceptionally(failure);
                    } else {
                        readAlone(name, result);
                    }
                }));
    }

    private void readAlone(String name, CompletableFuture<Map<String, String>> result) {
        var _ = store.read(type, name)
                .handle((read, failure) ->
                        failure == null ? result.complete(read) : result.completeExceptionally(failure));
    }
}
