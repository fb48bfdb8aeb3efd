package io.regent.broker.group;

import com.google.common.collect.Maps;
import com.google.common.primitives.Ints;
import io.regent.broker.group.convert.TopicSnapshot;
import io.regent.broker.group.port.GroupContext;
import io.regent.metadata.TopicId;
import io.regent.metadata.znode.StoredTopic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.authorizer.Authorizer;

/** The context of a starting broker that waits for the cluster's topics. */
final class FakeTopics implements GroupContext {

    private record OneTopic(String name, Uuid id, int partitionCount) implements TopicSnapshot.Topic {
        @Override
        public List<Integer> replicas(int partition) {
            return List.of(1, 2);
        }
    }

    private record Snapshot(
            Map<String, Topic> byName, Map<Uuid, String> namesById, Map<Integer, Optional<String>> racks)
            implements TopicSnapshot {
        @Override
        public Optional<Topic> topic(String name) {
            return Optional.ofNullable(byName.get(name));
        }
    }

    private final List<Runnable> listeners = new ArrayList<>();
    private volatile Snapshot current = new Snapshot(Map.of(), Map.of(), Map.of());

    /** Unless a test replaces it, ZooKeeper has every topic. */
    volatile Function<Map<String, Long>, CompletableFuture<Map<String, Uuid>>> zooKeeper =
            asked -> CompletableFuture.completedFuture(Maps.toMap(asked.keySet(), name -> Uuid.ZERO_UUID));

    /** Whether the znodes were created after the last commit. */
    volatile boolean areNewer = true;

    volatile boolean areBeingDeleted;

    /** Each partition is on brokers 1 and 2, and each broker is in a rack of its own. */
    void announce(String name, Uuid id, int partitions, int... live) {
        announce(Map.of(id, name), partitions, live);
    }

    void announce(Map<Uuid, String> names, int partitions, int... live) {
        Map<String, TopicSnapshot.Topic> byName = new HashMap<>();
        names.forEach((id, name) -> byName.put(name, new OneTopic(name, id, partitions)));
        current = new Snapshot(byName, names, Maps.toMap(Ints.asList(live), broker -> Optional.of("rack-" + broker)));
        listeners.forEach(Runnable::run);
    }

    void forget() {
        current = new Snapshot(Map.of(), Map.of(), current.racks());
        listeners.forEach(Runnable::run);
    }

    @Override
    public CompletableFuture<Map<String, StoredTopic>> storedTopics(Map<String, Long> lastCommitMs) {
        return zooKeeper
                .apply(lastCommitMs)
                .thenApply(ids -> Map.copyOf(Maps.transformValues(
                        ids,
                        id -> new StoredTopic(
                                new TopicId(id.getMostSignificantBits(), id.getLeastSignificantBits()),
                                areNewer,
                                areBeingDeleted))));
    }

    @Override
    public TopicSnapshot topics() {
        return current;
    }

    @Override
    public void addListener(Runnable listener) {
        listeners.add(listener);
    }

    @Override
    public boolean isStarting() {
        return true;
    }

    @Override
    public boolean awaitsTopics() {
        return current.byName().isEmpty();
    }

    @Override
    public Optional<Authorizer> authorizer() {
        return Optional.empty();
    }
}
