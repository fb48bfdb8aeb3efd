package io.regent.broker.api.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Maps;
import io.regent.broker.config.ConfigStore;
import io.regent.metadata.znode.ConfigZnode.EntityType;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

class JointReadTest {
    private final FakeStore store = new FakeStore();
    private final JointRead read = new JointRead(store, EntityType.TOPICS);

    @Test
    void severalEntitiesNeedOneRead() {
        var results = List.of(read.of("orders"), read.of("bills"), read.of("orders"));

        read.start();

        assertThat(results)
                .map(result -> result.getNow(Map.of()).get("name"))
                .containsExactly("orders", "bills", "orders");
        assertThat(store.reads).isOne();
    }

    @Test
    void aDamagedEntityDoesNotFailTheOthers() {
        var damaged = read.of("damaged");
        var sound = read.of("orders");

        read.start();

        assertThatThrownBy(() -> damaged.getNow(null)).hasCauseInstanceOf(IllegalStateException.class);
        assertThat(sound).isCompletedWithValue(Map.of("name", "orders"));
    }

    @Test
    void aTimeoutIsNotAwaitedAgainForEachEntity() {
        var results = List.of(read.of("unreachable"), read.of("orders"));

        read.start();

        results.forEach(
                result -> assertThatThrownBy(() -> result.getNow(null)).hasCauseInstanceOf(TimeoutException.class));
        assertThat(store.reads).isOne();
    }

    private static final class FakeStore implements ConfigStore {
        private int reads;

        @Override
        public CompletableFuture<Map<String, String>> read(EntityType type, String name) {
            return read(type, List.of(name)).thenApply(all -> all.get(name));
        }

        @Override
        public CompletableFuture<SortedMap<String, Map<String, String>>> read(EntityType type, List<String> names) {
            reads++;
            if (names.contains("unreachable")) {
                return CompletableFuture.failedFuture(new TimeoutException("no response"));
            }
            return names.contains("damaged")
                    ? CompletableFuture.failedFuture(new IllegalStateException("not JSON"))
                    : CompletableFuture.completedFuture(new TreeMap<>(Maps.toMap(names, name -> Map.of("name", name))));
        }

        @Override
        public CompletableFuture<SortedMap<String, Map<String, String>>> all(EntityType type) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Map<String, String>> change(
                EntityType type, String name, UnaryOperator<Map<String, String>> change) {
            throw new UnsupportedOperationException();
        }
    }
}
