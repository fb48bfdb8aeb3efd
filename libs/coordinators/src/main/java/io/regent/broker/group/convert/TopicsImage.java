package io.regent.broker.group.convert;

import com.google.common.collect.Sets;
import io.regent.kafka4.common.Uuid;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorMetadataDelta;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorMetadataImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A snapshot of the metadata as the state machine reads it. Topics without an id are missing, since assignments name
 * topics by id. Immutable.
 *
 * @param racks the racks of live and dead brokers, by broker id
 * @param version rises with each image of this broker; it means nothing to another broker
 */
public record TopicsImage(TopicSnapshot snapshot, Map<Integer, String> racks, long version)
        implements CoordinatorMetadataImage {

    /** @param image the older of the two images, in which the state machine finds the names of deleted topics */
    private record Delta(
            Set<Uuid> createdTopicIds,
            Set<Uuid> changedTopicIds,
            Set<Uuid> deletedTopicIds,
            CoordinatorMetadataImage image)
            implements CoordinatorMetadataDelta {}

    private record Topic(TopicSnapshot.Topic announced, Map<Integer, String> racks) implements TopicMetadata {
        @Override
        public String name() {
            return announced.name();
        }

        @Override
        public Uuid id() {
            return Relocated.id(announced.id());
        }

        @Override
        public int partitionCount() {
            return announced.partitionCount();
        }

        /** Returns a mutable list, since the state machine sorts it in place. */
        @Override
        public List<String> partitionRacks(int number) {
            List<String> found = new ArrayList<>();
            if (!racks.isEmpty()) {
                announced.replicas(number).stream().filter(racks::containsKey).forEach(id -> found.add(racks.get(id)));
            }
            return found;
        }
    }

    /** The changes since an older image. This takes time in proportion to the number of topics, not of partitions. */
    public CoordinatorMetadataDelta since(CoordinatorMetadataImage older) {
        Set<Uuid> before = older.topicIds();
        Set<Uuid> now = topicIds();
        Set<Uuid> changed = Set.copyOf(Sets.filter(now, id -> !topicMetadata(id).equals(older.topicMetadata(id))));
        return new Delta(
                Sets.difference(changed, before).immutableCopy(),
                changed,
                Sets.difference(before, now).immutableCopy(),
                older);
    }

    @Override
    public Set<Uuid> topicIds() {
        return snapshot.namesById().keySet().stream().map(Relocated::id).collect(Collectors.toSet());
    }

    @Override
    public Set<String> topicNames() {
        return Set.copyOf(snapshot.namesById().values());
    }

    @Override
    public Optional<TopicMetadata> topicMetadata(String name) {
        return snapshot.topic(name)
                .filter(topic -> snapshot.namesById().containsKey(topic.id()))
                .map(topic -> new Topic(topic, racks));
    }

    @Override
    public Optional<TopicMetadata> topicMetadata(Uuid id) {
        return Optional.ofNullable(snapshot.namesById().get(Relocated.idBack(id)))
                .flatMap(this::topicMetadata);
    }

    @Override
    public CoordinatorMetadataDelta emptyDelta() {
        return CoordinatorMetadataDelta.EMPTY;
    }

    @Override
    public boolean isEmpty() {
        return snapshot.namesById().isEmpty();
    }
}
