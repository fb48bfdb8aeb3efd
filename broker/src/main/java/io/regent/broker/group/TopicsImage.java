package io.regent.broker.group;

import com.google.common.collect.Sets;
import io.regent.broker.metadata.MetadataSnapshot;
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
 * A snapshot of the metadata as the state machine reads it. Topics without an id are missing, since assignments name topics by id. Immutable.
 *
 * @param racks by broker id, also of dead brokers
 * @param version rises with each image of this broker; it means nothing to another one
 */
record TopicsImage(MetadataSnapshot snapshot, Map<Integer, String> racks, long version)
        implements CoordinatorMetadataImage {

    /** @param image the older of the two, in which the state machine finds the names of deleted topics */
    private record Delta(
            Set<Uuid> createdTopicIds,
            Set<Uuid> changedTopicIds,
            Set<Uuid> deletedTopicIds,
            CoordinatorMetadataImage image)
            implements CoordinatorMetadataDelta {}

    private record Topic(io.regent.broker.metadata.TopicMetadata announced, Map<Integer, String> racks)
            implements TopicMetadata {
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
            return announced.highestPartition() + 1;
        }

        /** The state machine sorts the list in place. */
        @Override
        public List<String> partitionRacks(int number) {
            List<String> found = new ArrayList<>();
            if (!racks.isEmpty()) {
                announced
                        .partition(number)
                        .ifPresent(partition -> partition.replicas().stream()
                                .filter(racks::containsKey)
                                .forEach(id -> found.add(racks.get(id))));
            }
            return found;
        }
    }

    /** Takes time in proportion to the number of topics. Snapshots share the objects of the topics that have not changed. */
    CoordinatorMetadataDelta since(CoordinatorMetadataImage older) {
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
        return snapshot.topicName(Relocated.idBack(id)).flatMap(this::topicMetadata);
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
