package io.regent.broker.group;

import com.google.common.collect.Maps;
import com.google.common.primitives.Ints;
import io.regent.broker.group.convert.TopicSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.authorizer.Authorizer;

/** The context of a starting broker that waits for the cluster's only topic. */
final class FakeTopics implements GroupContext {

    private record OneTopic(String name, Uuid id, int partitionCount) implements TopicSnapshot.Topic {
        @Override
        public List<Integer> replicas(int partition) {
            return List.of(1, 2);
        }
    }

    private record Snapshot(Optional<Topic> only, Map<Integer, Optional<String>> racks) implements TopicSnapshot {
        @Override
        public Optional<Topic> topic(String name) {
            return only.filter(topic -> topic.name().equals(name));
        }

        @Override
        public Map<Uuid, String> namesById() {
            return only.map(topic -> Map.of(topic.id(), topic.name())).orElse(Map.of());
        }
    }

    private final List<Runnable> listeners = new ArrayList<>();
    private volatile Snapshot current = new Snapshot(Optional.empty(), Map.of());

    /** Each partition is on brokers 1 and 2, and each broker is in a rack of its own. */
    void announce(String name, Uuid id, int partitions, int... live) {
        current = new Snapshot(
                Optional.of(new OneTopic(name, id, partitions)),
                Maps.toMap(Ints.asList(live), broker -> Optional.of("rack-" + broker)));
        listeners.forEach(Runnable::run);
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
        return current.only().isEmpty();
    }

    @Override
    public Optional<Authorizer> authorizer() {
        return Optional.empty();
    }
}
