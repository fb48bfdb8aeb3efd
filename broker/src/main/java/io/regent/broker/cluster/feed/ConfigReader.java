package io.regent.broker.cluster.feed;

import io.regent.broker.cluster.VersionedConfig;
import io.regent.broker.cluster.VersionedConfigReader;
import io.regent.metadata.znode.ConfigZnode.EntityType;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Reads current configuration overrides, as {@link VersionedConfigReader} does. Thread-safe; no call blocks. */
interface ConfigReader {
    CompletableFuture<List<String>> names(EntityType type);

    /** Configurations that cannot be parsed are left out. */
    CompletableFuture<Map<String, VersionedConfig>> read(EntityType type, Collection<String> names);

    /** Completes its futures on {@code executor} instead of the session's thread. */
    static ConfigReader of(VersionedConfigReader reads, Executor executor) {
        return new ConfigReader() {
            @Override
            public CompletableFuture<List<String>> names(EntityType type) {
                return on(executor, reads.names(type));
            }

            @Override
            public CompletableFuture<Map<String, VersionedConfig>> read(EntityType type, Collection<String> names) {
                return on(executor, reads.read(type, names));
            }
        };
    }

    private static <T> CompletableFuture<T> on(Executor executor, CompletableFuture<T> read) {
        return read.whenCompleteAsync((result, failure) -> {}, executor);
    }
}
