package io.regent.broker.cluster.store;

import io.regent.broker.config.ConfigStore;
import io.regent.metadata.znode.ConfigZnode.EntityType;
import io.regent.zk.client.ZkUnreachableException;
import io.regent.zk.cluster.EntityConfigs;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.protocol.Errors;

/**
 * {@link ConfigStore} in ZooKeeper. Translates failures to Kafka's exceptions.
 *
 * <p>Thread-safe. Completes its futures on {@code executor}, not on the session's thread.
 *
 * <p>A change is written to {@code /config} in one transaction with its notification, so no change is lost or
 * overwrites another. Until a broker knows a topic's configuration, the topic's logs delete nothing, and a new
 * partition refuses writes with a retriable error.
 */
public record ZkConfigStore(EntityConfigs configs, Executor executor) implements ConfigStore {

    @Override
    public CompletableFuture<Map<String, String>> read(EntityType type, String name) {
        return translate(configs.read(type, name));
    }

    @Override
    public CompletableFuture<SortedMap<String, Map<String, String>>> read(EntityType type, List<String> names) {
        return translate(configs.read(type, names));
    }

    @Override
    public CompletableFuture<SortedMap<String, Map<String, String>>> all(EntityType type) {
        return translate(configs.all(type));
    }

    @Override
    public CompletableFuture<Map<String, String>> change(
            EntityType type, String name, UnaryOperator<Map<String, String>> change) {
        return translate(configs.change(type, name, change));
    }

    private <T> CompletableFuture<T> translate(CompletableFuture<T> call) {
        return call.handleAsync(
                (result, failure) -> {
                    if (failure != null) {
                        throw translated(failure);
                    }
                    return result;
                },
                executor);
    }

    private static RuntimeException translated(Throwable failure) {
        Throwable cause = Errors.maybeUnwrapException(failure);
        return switch (cause) {
            case ZkUnreachableException unreachable -> new TimeoutException(unreachable.getMessage());
            case EntityConfigs.NoSuchTopicException gone -> new UnknownTopicOrPartitionException(gone.getMessage());
            case RuntimeException other -> other;
            default -> new CompletionException(cause);
        };
    }
}
