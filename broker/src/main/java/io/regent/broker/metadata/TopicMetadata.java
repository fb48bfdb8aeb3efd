package io.regent.broker.metadata;

import io.regent.metadata.TieredTopics;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;

/**
 * One topic as the controller announced it. Immutable; any thread may read it. Partitions may be missing while their
 * announcement has not come yet.
 */
public final class TopicMetadata {
    /** The order in which people see topics: by name, and the internal ones last. */
    public static final Comparator<TopicMetadata> LISTED =
            Comparator.comparing(TopicMetadata::isInternal).thenComparing(TopicMetadata::name);

    private final String name;
    private final Uuid id;
    private final PartitionMetadata[] byNumber;
    private final int count;

    TopicMetadata(String name, Uuid id, PartitionMetadata[] byNumber) {
        this.name = name;
        this.id = id;
        this.byNumber = byNumber;
        this.count = (int) Arrays.stream(byNumber).filter(Objects::nonNull).count();
    }

    static TopicMetadata of(MetadataResponseTopic topic) {
        int highest = topic.partitions().stream()
                .mapToInt(each -> each.partitionIndex())
                .max()
                .orElse(-1);
        PartitionMetadata[] byNumber = new PartitionMetadata[highest + 1];
        for (var each : topic.partitions()) {
            byNumber[each.partitionIndex()] = new PartitionMetadata(
                    each.partitionIndex(),
                    each.leaderId(),
                    each.leaderEpoch(),
                    0,
                    each.replicaNodes(),
                    each.isrNodes(),
                    each.offlineReplicas());
        }
        return new TopicMetadata(topic.name(), topic.topicId(), byNumber);
    }

    public String name() {
        return name;
    }

    /** The topic's id, {@link Uuid#ZERO_UUID} if the controller gave none. */
    public Uuid id() {
        return id;
    }

    /** Whether commands hide and protect the topic. In the protocol, the index of remote segments is not internal. */
    public boolean isInternal() {
        return Topic.isInternal(name) || name.equals(TieredTopics.METADATA_TOPIC);
    }

    /** The fewest replicas of any partition, since one that is being reassigned has more. */
    public int replicationFactor() {
        return partitions().mapToInt(state -> state.replicas().size()).min().orElse(0);
    }

    public Stream<TopicPartition> partitionIds() {
        return partitions().map(state -> new TopicPartition(name, state.partition()));
    }

    public int partitionCount() {
        return count;
    }

    /** The highest number of a known partition. Lower ones may be unknown, since a topic can be announced in parts. */
    public int highestPartition() {
        int number = byNumber.length - 1;
        while (number >= 0 && byNumber[number] == null) {
            number--;
        }
        return number;
    }

    public Optional<PartitionMetadata> partition(int number) {
        return number < 0 || number >= byNumber.length ? Optional.empty() : Optional.ofNullable(byNumber[number]);
    }

    /** The partitions in the order of their numbers. */
    public Stream<PartitionMetadata> partitions() {
        return Arrays.stream(byNumber).filter(Objects::nonNull);
    }

    /** Visits the same partitions as {@link #partitions}, without the cost of a stream for each topic of a response. */
    void forEachPartition(Consumer<PartitionMetadata> visitor) {
        for (PartitionMetadata partition : byNumber) {
            if (partition != null) {
                visitor.accept(partition);
            }
        }
    }

    PartitionMetadata[] copyForUpdate(int highestNumber) {
        return Arrays.copyOf(byNumber, Math.max(byNumber.length, highestNumber + 1));
    }
}
