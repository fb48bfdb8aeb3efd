package io.regent.broker.coordination;

import static org.apache.kafka.common.internals.Topic.GROUP_METADATA_TOPIC_NAME;

import io.regent.broker.group.convert.TopicSnapshot;
import io.regent.broker.group.port.GroupContext;
import io.regent.broker.metadata.BrokerMetadata;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.metadata.PartitionMetadata;
import io.regent.broker.metadata.TopicMetadata;
import io.regent.broker.metadata.UnannouncedTopics;
import io.regent.metadata.znode.StoredTopic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.authorizer.Authorizer;

/** The metadata cache as the group coordinator reads it. No topic is copied. Any thread may call it. */
public record MetadataGroupContext(
        MetadataCache metadata,
        UnannouncedTopics unannounced,
        Optional<Authorizer> authorizer,
        Function<Map<String, Long>, CompletableFuture<Map<String, StoredTopic>>> zooKeeper)
        implements GroupContext {

    @Override
    public TopicSnapshot topics() {
        return new SnapshotView(metadata.current());
    }

    @Override
    public void addListener(Runnable listener) {
        metadata.addListener((now, deleted) -> listener.run());
    }

    @Override
    public boolean isStarting() {
        return unannounced.isArriving();
    }

    @Override
    public boolean awaitsTopics() {
        return !unannounced.isEmpty();
    }

    @Override
    public CompletableFuture<Map<String, StoredTopic>> storedTopics(Map<String, Long> lastCommitMs) {
        Map<String, Long> wanted = new HashMap<>(lastCommitMs);
        wanted.putIfAbsent(GROUP_METADATA_TOPIC_NAME, Long.MAX_VALUE);
        return zooKeeper.apply(wanted).thenApply(found -> {
            // A ZooKeeper that has lost its data does not show that any topic was deleted.
            if (!found.containsKey(GROUP_METADATA_TOPIC_NAME)) {
                throw new IllegalStateException("ZooKeeper lacks the topic " + GROUP_METADATA_TOPIC_NAME);
            }
            return found;
        });
    }

    private record SnapshotView(MetadataSnapshot snapshot) implements TopicSnapshot {

        @Override
        public Optional<Topic> topic(String name) {
            return snapshot.topic(name).map(TopicView::new);
        }

        @Override
        public Map<Uuid, String> namesById() {
            return snapshot.namesById();
        }

        @Override
        public Map<Integer, Optional<String>> racks() {
            return snapshot.aliveBrokers().stream().collect(Collectors.toMap(BrokerMetadata::id, BrokerMetadata::rack));
        }
    }

    /** Snapshots share the objects of unchanged topics, so two views are compared without reading the partitions. */
    private record TopicView(TopicMetadata topic) implements TopicSnapshot.Topic {

        @Override
        public String name() {
            return topic.name();
        }

        @Override
        public Uuid id() {
            return topic.id();
        }

        @Override
        public int partitionCount() {
            return topic.highestPartition() + 1;
        }

        @Override
        public List<Integer> replicas(int partition) {
            return topic.partition(partition).map(PartitionMetadata::replicas).orElse(List.of());
        }
    }
}
