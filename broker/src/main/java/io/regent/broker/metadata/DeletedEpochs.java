package io.regent.broker.metadata;

import com.google.common.cache.CacheBuilder;
import io.regent.metadata.EpochFloors;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;

/**
 * Remembers which leader epochs under a topic's name belong only to deleted topics. It follows the metadata instead of
 * the stored {@link EpochFloors}, because Kafka's controller ignores those and uses the same epochs again.
 *
 * <p>Any thread may read it; updates are one at a time.
 */
final class DeletedEpochs {
    /** @param floor no later topic of the name was announced with a lower epoch */
    private record Deleted(Uuid id, int floor) {}

    private final Map<String, Deleted> byName = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumSize(EpochFloors.MAX_TOPICS)
            .<String, Deleted>build()
            .asMap();

    /** Takes a topic that an update names. Both deletions and creations can be announced in parts. */
    void update(String name, MetadataSnapshot before, MetadataSnapshot now) {
        if (partitionCount(name, now) < partitionCount(name, before) || now.hasReplaced(name, before)) {
            int floor = epochs(name, before).max().orElse(-1) + 1;
            byName.merge(
                    name,
                    new Deleted(before.topicId(name), floor),
                    (known, last) -> new Deleted(last.id(), Math.max(known.floor(), floor)));
        }
        Deleted deleted = byName.get(name);
        if (deleted != null && !deleted.id().equals(now.topicId(name))) {
            byName.put(name, new Deleted(deleted.id(), epochs(name, now).reduce(deleted.floor(), Math::min)));
        }
    }

    boolean contains(String name, int leaderEpoch, MetadataSnapshot now) {
        Deleted deleted = byName.get(name);
        return deleted != null
                && !deleted.id().equals(Uuid.ZERO_UUID)
                && now.contains(name)
                && !deleted.id().equals(now.topicId(name))
                && leaderEpoch >= 0
                && leaderEpoch < deleted.floor();
    }

    private static int partitionCount(String name, MetadataSnapshot snapshot) {
        return snapshot.topic(name).map(TopicMetadata::partitionCount).orElse(0);
    }

    private static IntStream epochs(String name, MetadataSnapshot snapshot) {
        return snapshot.topic(name).stream()
                .flatMap(TopicMetadata::partitions)
                .mapToInt(PartitionMetadata::leaderEpoch)
                .filter(epoch -> epoch >= 0);
    }
}
