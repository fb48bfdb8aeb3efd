package io.regent.broker.cluster.feed;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.metadata.TopicMetadata;
import io.regent.metadata.znode.ConfigZnode.EntityType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.server.config.ServerLogConfigs;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * Keeps the settings of all announced topics for the admin endpoint, including topics without a replica on this broker.
 * They stay known while ZooKeeper is unreachable. Thread-safe; no call blocks.
 */
final class TopicSettingsMirror implements EntityConfigCache.Listener, MetadataCache.Listener {
    private final MetadataCache metadata;
    private final Executor executor;
    private final EntityConfigCache cache;
    private final AtomicBoolean comparisonDue = new AtomicBoolean();

    /** The snapshot whose topics have been requested. Only the executor uses it. */
    private Optional<MetadataSnapshot> compared = Optional.empty();

    @GuardedBy("this")
    private PMap<String, Map<String, String>> overrides = HashTreePMap.empty();

    @GuardedBy("this")
    private TopicSettingsSnapshot current =
            new TopicSettingsSnapshot(overrides, ServerLogConfigs.MIN_IN_SYNC_REPLICAS_DEFAULT);

    /** @param executor runs its tasks one after the other, and completes the futures of {@code reader} */
    TopicSettingsMirror(MetadataCache metadata, ConfigReader reader, Executor executor) {
        this.metadata = metadata;
        this.executor = executor;
        this.cache = new EntityConfigCache(EntityType.TOPICS, reader, this);
    }

    EntityConfigCache cache() {
        return cache;
    }

    /** Returns the same instance until a setting changes. */
    synchronized TopicSettingsSnapshot current() {
        return current;
    }

    synchronized void setDefaultMinIsr(int minIsr) {
        current = new TopicSettingsSnapshot(overrides, minIsr);
    }

    /** The creation of a topic causes no change notification, so new topics are found in the metadata. */
    @Override
    public void onUpdate(MetadataSnapshot now, Set<TopicPartition> deleted) {
        if (comparisonDue.compareAndSet(false, true)) {
            executor.execute(this::followTopics);
        }
    }

    private void followTopics() {
        comparisonDue.set(false);
        MetadataSnapshot now = metadata.current();
        compared.ifPresent(before -> forget(missingIn(now, before)));
        cache.read(compared.map(before -> missingIn(before, now)).orElseGet(() -> List.copyOf(now.topicNames())));
        compared = Optional.of(now);
    }

    /** The topics of {@code all} that {@code snapshot} lacks. A topic that was created again has another id. */
    private static List<String> missingIn(MetadataSnapshot snapshot, MetadataSnapshot all) {
        return all.topics().stream()
                .filter(topic -> !snapshot.contains(topic.name())
                        || !snapshot.topicId(topic.name()).equals(topic.id()))
                .map(TopicMetadata::name)
                .toList();
    }

    private synchronized void forget(List<String> topics) {
        publish(overrides.minusAll(topics));
    }

    @Override
    public Optional<Set<String>> names() {
        return Optional.of(metadata.current().topicNames());
    }

    @Override
    public synchronized void configured(String topic, Map<String, String> read) {
        if (metadata.current().contains(topic) && !read.equals(overrides.get(topic))) {
            publish(overrides.plus(topic, read));
        }
    }

    @GuardedBy("this")
    @SuppressWarnings("ReferenceEquality") // An unchanged map is the same object; comparing its entries would be slow.
    private void publish(PMap<String, Map<String, String>> next) {
        if (next != overrides) {
            overrides = next;
            current = new TopicSettingsSnapshot(next, current.defaultMinIsr());
        }
    }
}
