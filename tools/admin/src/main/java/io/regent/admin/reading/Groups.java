package io.regent.admin.reading;

import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.metadata.TopicMetadata;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.internals.Topic;

/**
 * The groups at one reading. Immutable.
 *
 * @param all the largest lag first, then those whose lag is not known
 * @param problems a sentence for each reason why groups or their values are missing
 * @param partitions the partitions of {@code __consumer_offsets} that the reading includes
 */
public record Groups(List<Group> all, List<String> problems, Set<Integer> partitions) {

    static String problem(GroupListing.Gap gap) {
        return "Groups may be missing: " + gap.reason();
    }

    /** Those that the broker coordinates now. They are incomplete if it has gained a partition since the reading. */
    Groups coordinatedBy(int broker, MetadataSnapshot now) {
        boolean hasGained = now.topic(Topic.GROUP_METADATA_TOPIC_NAME).stream()
                .flatMap(TopicMetadata::partitions)
                .anyMatch(each -> each.leader() == broker && !partitions.contains(each.partition()));
        return new Groups(
                all.stream()
                        .filter(group -> GroupListing.coordinates(now, broker, group.id()))
                        .toList(),
                hasGained && isComplete() ? List.of(problem(GroupListing.Gap.MOVING)) : problems,
                partitions);
    }

    public boolean isComplete() {
        return problems.isEmpty();
    }

    /** The lag of all groups; empty if something is missing. */
    public OptionalLong lag() {
        return isComplete()
                ? OptionalLong.of(
                        all.stream().mapToLong(group -> group.lag().orElse(0)).sum())
                : OptionalLong.empty();
    }

    /** How many partitions the lag leaves out, summed over the groups; empty if something is missing. */
    public OptionalLong uncommittedPartitions() {
        return isComplete()
                ? OptionalLong.of(all.stream()
                        .flatMap(group -> group.details().stream())
                        .mapToLong(Group.Details::uncommittedPartitions)
                        .sum())
                : OptionalLong.empty();
    }
}
