package io.regent.cli.client;

import com.google.common.collect.Maps;
import io.regent.cli.common.CommandFailure;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.ConsumerGroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.requests.MetadataResponse.TopicMetadata;

/** Reads consumer groups with their lag. The number of requests depends on the brokers and groups, not on the partitions. Stateless. */
final class Groups {
    private Groups() {}

    /**
     * @param names none for all groups
     * @param warnings receives a message if groups may be missing
     * @throws CommandFailure with the nearest name, if one of the groups does not exist
     */
    static List<GroupReport> read(ClusterClient cluster, List<String> names, Consumer<String> warnings) {
        List<TopicMetadata> topics = cluster.topics();
        if (topics.stream()
                .filter(topic -> topic.topic().equals(Topic.GROUP_METADATA_TOPIC_NAME))
                .flatMap(topic -> topic.partitionMetadata().stream())
                .anyMatch(partition -> partition.leaderId.isEmpty())) {
            warnings.accept("some groups may be missing, since partitions of " + Topic.GROUP_METADATA_TOPIC_NAME
                    + " have no leader");
        }
        List<String> ids = select(cluster, names);
        if (ids.isEmpty()) {
            return List.of();
        }
        var pending = cluster.admin().describeConsumerGroups(ids).all();
        Map<String, Map<TopicPartition, OffsetAndMetadata>> commits = cluster.await(
                cluster.admin()
                        .listConsumerGroupOffsets(Maps.toMap(ids, id -> new ListConsumerGroupOffsetsSpec()))
                        .all(),
                "read the committed offsets");
        Map<String, ConsumerGroupDescription> groups = cluster.await(pending, "describe the groups");

        Map<String, Set<String>> topicsByGroup =
                Maps.toMap(ids, id -> GroupReport.topicsOf(groups.get(id), commits.get(id)));
        Set<String> consumed =
                topicsByGroup.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
        Map<String, TopicMetadata> byName = topics.stream()
                .filter(topic -> consumed.contains(topic.topic()))
                .collect(Collectors.toMap(TopicMetadata::topic, topic -> topic));
        var pendingStarts = cluster.offsets(byName.values(), OffsetSpec.earliest());
        // Read after the commits, so that no commit is beyond its end.
        Map<TopicPartition, Long> ends =
                cluster.offsets(byName.values(), OffsetSpec.latest()).get();
        Map<TopicPartition, Long> starts = pendingStarts.get();
        return ids.stream()
                .map(id -> GroupReport.of(
                        groups.get(id),
                        commits.get(id),
                        topicsByGroup.get(id).stream()
                                .filter(byName::containsKey)
                                .flatMap(topic -> byName.get(topic).partitionMetadata().stream())
                                .map(partition -> partition.topicPartition)
                                .toList(),
                        starts,
                        ends))
                .toList();
    }

    static Set<String> names(ClusterClient cluster) {
        return cluster.await(cluster.admin().listConsumerGroups().all(), "list the groups").stream()
                .map(ConsumerGroupListing::groupId)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Lists first, since describing an unknown group makes the brokers create the topic of offsets. */
    private static List<String> select(ClusterClient cluster, List<String> names) {
        Set<String> all = names(cluster);
        for (String name : names) {
            if (!all.contains(name)) {
                throw new CommandFailure(ClusterClient.unknown(
                        "group", name, all, "see: " + cluster.destination().suggest("group list")));
            }
        }
        return names.isEmpty() ? List.copyOf(all) : names.stream().distinct().toList();
    }
}
