package io.regent.broker.group.outline;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * A group of any type with its members, as commands and pages show it. Immutable.
 *
 * @param state in Kafka's words, such as Stable or Reconciling
 * @param members sorted by id
 * @param unreadTopics the subscribed topics that a stable classic group is known to have assigned to nobody
 */
public record GroupOutline(String id, Type type, String state, List<Member> members, List<String> unreadTopics) {
    public GroupOutline {
        members = members.stream().sorted(Comparator.comparing(Member::id)).toList();
    }

    public GroupOutline(String id, Type type, String state, List<Member> members) {
        this(id, type, state, members, List.of());
    }

    /** The protocol by which the members get their assignments. */
    public enum Type {
        CLASSIC,
        CONSUMER,
        STREAMS;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * @param current empty if the assignment is not in the consumers' format, as with Kafka Connect
     * @param target what the member will have after the rebalance; empty in a classic group, whose coordinator has no
     *     target
     */
    public record Member(
            String id,
            Optional<String> instanceId,
            String clientId,
            String host,
            Optional<Assignment> current,
            Optional<Assignment> target) {
        public Member {
            host = host.replaceFirst("^/", "");
        }

        /** The partitions that the member is known to read. */
        public List<TopicPartition> partitions() {
            return current.map(Assignment::partitions).orElse(List.of());
        }

        public boolean isReconciling() {
            return target.isPresent() && !target.equals(current);
        }
    }

    /**
     * @param partitions sorted; in a streams group, those that the active tasks read
     * @param tasks only in a streams group: the ids of the "active", "standby" and "warmup" tasks, such as 0_3
     */
    public record Assignment(List<TopicPartition> partitions, Map<String, List<String>> tasks) {
        public Assignment {
            partitions = partitions.stream()
                    .sorted(Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition))
                    .toList();
        }

        public Map<String, List<Integer>> byTopic() {
            return partitions.stream()
                    .collect(Collectors.groupingBy(
                            TopicPartition::topic,
                            TreeMap::new,
                            Collectors.mapping(TopicPartition::partition, Collectors.toList())));
        }
    }
}
