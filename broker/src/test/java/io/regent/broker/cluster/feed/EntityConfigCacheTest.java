package io.regent.broker.cluster.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.cluster.VersionedConfig;
import io.regent.metadata.znode.ConfigZnode.EntityType;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class EntityConfigCacheTest {
    private static final Map<String, String> KEPT = Map.of("retention.ms", "-1");
    private static final Map<String, String> IMPOSSIBLE = Map.of("impossible", "");
    private static final Map<String, String> SHORT = Map.of("retention.ms", "1000");

    private final FakeReader reader = new FakeReader();
    private final Map<String, Map<String, String>> inForce = new HashMap<>();

    /** Answers each read when the test says so, with what there is then. */
    private static final class FakeReader implements ConfigReader {
        private final Map<String, VersionedConfig> stored = new HashMap<>();
        private final Deque<CompletableFuture<Void>> waiting = new ArrayDeque<>();
        private boolean answersAtOnce = true;
        private boolean isAway;

        @Override
        public CompletableFuture<List<String>> names(EntityType type) {
            return isAway
                    ? CompletableFuture.failedFuture(new IllegalStateException("away"))
                    : CompletableFuture.completedFuture(stored.entrySet().stream()
                            .filter(entry -> entry.getValue().exists())
                            .map(Map.Entry::getKey)
                            .toList());
        }

        @Override
        public CompletableFuture<Map<String, VersionedConfig>> read(EntityType type, Collection<String> names) {
            if (isAway) {
                return CompletableFuture.failedFuture(new IllegalStateException("away"));
            }
            Map<String, VersionedConfig> found = new HashMap<>(stored);
            found.keySet().retainAll(names);
            CompletableFuture<Void> answer = new CompletableFuture<>();
            if (answersAtOnce) {
                answer.complete(null);
            } else {
                waiting.add(answer);
            }
            return answer.thenApply(now -> found);
        }

        void holds(String name, Map<String, String> overrides, long changedAt) {
            stored.put(name, new VersionedConfig(overrides, true, changedAt));
        }

        void lacks(String name, long changedAt) {
            stored.put(name, new VersionedConfig(Map.of(), false, changedAt));
        }
    }

    private EntityConfigCache follow(EntityType type, Optional<Set<String>> names) {
        return new EntityConfigCache(type, reader, new EntityConfigCache.Listener() {
            @Override
            public Optional<Set<String>> names() {
                return names;
            }

            @Override
            public void configured(String name, Map<String, String> overrides) {
                if (overrides.equals(IMPOSSIBLE)) {
                    throw new IllegalArgumentException("impossible");
                }
                inForce.put(name, overrides);
            }
        });
    }

    private static void readAll(EntityConfigCache configs) {
        configs.readAllLater();
        configs.retry();
    }

    @ParameterizedTest
    @EnumSource(
            value = EntityType.class,
            names = {"TOPICS", "BROKERS"})
    void aConfigurationMissingAfterANewSessionStaysInForce(EntityType type) {
        EntityConfigCache configs = follow(type, Optional.of(Set.of("a")));
        reader.holds("a", KEPT, 5);
        readAll(configs);

        reader.lacks("a", 100);
        readAll(configs);
        configs.changed(type.parent().substring("/config/".length()) + "/a");

        assertThat(inForce).isEqualTo(Map.of("a", KEPT));
    }

    @ParameterizedTest
    @EnumSource(EntityType.class)
    void anOlderConfigurationDoesNotReplaceANewerOne(EntityType type) {
        EntityConfigCache configs = follow(type, Optional.empty());
        reader.holds("a", KEPT, 5);
        readAll(configs);

        reader.holds("a", SHORT, 4);
        readAll(configs);
        assertThat(inForce).isEqualTo(Map.of("a", KEPT));

        reader.holds("a", SHORT, 6);
        readAll(configs);
        assertThat(inForce).isEqualTo(Map.of("a", SHORT));
    }

    @Test
    void aConfigurationThatCannotBeAppliedDoesNotAffectOthers() {
        EntityConfigCache configs = follow(EntityType.USERS, Optional.empty());
        reader.holds("alice", KEPT, 1);
        reader.holds("bob", IMPOSSIBLE, 1);
        reader.holds("carol", KEPT, 1);

        readAll(configs);

        assertThat(inForce).containsOnlyKeys("alice", "carol");
    }

    @Test
    void aReadOvertakenByANewerOneChangesNothing() {
        EntityConfigCache configs = follow(EntityType.TOPICS, Optional.of(Set.of("a")));
        reader.answersAtOnce = false;
        reader.holds("a", SHORT, 1);
        configs.changed("topics/a");
        reader.holds("a", KEPT, 2);
        configs.changed("topics/a");

        reader.waiting.pollLast().complete(null);
        reader.waiting.pollLast().complete(null);

        assertThat(inForce).isEqualTo(Map.of("a", KEPT));
    }

    @Test
    void afterAFailedReadTheConfigurationStaysInForceAndIsReadAgain() {
        EntityConfigCache configs = follow(EntityType.TOPICS, Optional.of(Set.of("a")));
        reader.holds("a", KEPT, 1);
        readAll(configs);
        reader.holds("a", SHORT, 2);
        reader.isAway = true;
        configs.changed("topics/a");
        assertThat(inForce).isEqualTo(Map.of("a", KEPT));

        reader.isAway = false;
        configs.retry();

        assertThat(inForce).isEqualTo(Map.of("a", SHORT));
    }

    @Test
    void aMissingTopicIsReadAgainUntilItIsBack() {
        EntityConfigCache configs = follow(EntityType.TOPICS, Optional.of(Set.of("a")));
        reader.lacks("a", 0);
        readAll(configs);
        assertThat(inForce).isEmpty();

        reader.holds("a", KEPT, 7);
        configs.retry();

        assertThat(inForce).isEqualTo(Map.of("a", KEPT));
    }

    @Test
    void aQuotaDeletedDuringADisconnectIsRemoved() {
        EntityConfigCache configs = follow(EntityType.IPS, Optional.empty());
        reader.holds("127.0.0.1", Map.of("connection_creation_rate", "1"), 5);
        readAll(configs);

        reader.lacks("127.0.0.1", 6);
        readAll(configs);

        assertThat(inForce).isEqualTo(Map.of("127.0.0.1", Map.of()));
    }

    @Test
    void aQuotaMissingFromOlderDataStaysInForce() {
        EntityConfigCache configs = follow(EntityType.USERS, Optional.empty());
        reader.holds("alice", SHORT, 5);
        readAll(configs);

        reader.lacks("alice", 4);
        readAll(configs);

        assertThat(inForce).isEqualTo(Map.of("alice", SHORT));
    }
}
