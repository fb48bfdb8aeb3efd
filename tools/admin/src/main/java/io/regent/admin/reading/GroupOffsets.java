package io.regent.admin.reading;

import io.regent.broker.group.outline.GroupOutline;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.metadata.TopicMetadata;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** What a coordinator reports of one group. Immutable. */
public record GroupOffsets(GroupOutline group, Map<TopicPartition, Long> committed) {
    /** Those with a committed offset or a member; some come twice. */
    public Stream<TopicPartition> partitions() {
        return Stream.concat(
                committed.keySet().stream(), group.members().stream().flatMap(member -> member.partitions().stream()));
    }

    /** The topics in which it has such a partition. A coordinator may still have offsets of deleted ones. */
    public Stream<TopicMetadata> topics(MetadataSnapshot now) {
        return partitions()
                .filter(now::contains)
                .map(TopicPartition::topic)
                .distinct()
                .flatMap(name -> now.topic(name).stream());
    }

    /** The group's position in each of these partitions, by topic and number. */
    public List<Group.Position> positions(
            Stream<TopicPartition> partitions, Function<TopicPartition, OptionalLong> ends) {
        Map<TopicPartition, String> readers = new HashMap<>();
        group.members()
                .forEach(member -> member.partitions().forEach(partition -> readers.put(partition, member.id())));
        return partitions
                .distinct()
                .map(partition -> new Group.Position(
                        partition.topic(),
                        partition.partition(),
                        OptionalLongs.of(committed.get(partition)),
                        ends.apply(partition),
                        Optional.ofNullable(readers.get(partition))))
                .sorted(Comparator.comparing(Group.Position::topic).thenComparingInt(Group.Position::partition))
                .toList();
    }
}
