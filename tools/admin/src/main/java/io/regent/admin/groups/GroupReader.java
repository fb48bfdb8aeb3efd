package io.regent.admin.groups;

import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Units;
import io.regent.admin.connect.BrokerProbe;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.reading.CoordinatorGroups;
import io.regent.admin.reading.GroupOffsets;
import io.regent.admin.topics.OffsetReader;
import io.regent.broker.group.outline.CoordinatorClient;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.metadata.TopicMetadata;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.Errors;

/**
 * Reads consumer groups with their lag. The number of requests depends on the brokers and groups, not on the
 * partitions. Stateless.
 */
public final class GroupReader {
    /** The protocol types of groups that commit offsets. One that never had a member has none. */
    private static final Set<String> READERS = Set.of("", "consumer", "streams");

    private static final Errors DENIED = Errors.GROUP_AUTHORIZATION_FAILED;

    private record Located(GroupOffsets offsets, int coordinator) {}

    private GroupReader() {}

    /**
     * @param names none for all groups that read topics; a named one may have any protocol, such as Connect's
     * @param warnings receives a message if groups may be missing
     * @throws CommandFailure with the nearest name, if one of the groups does not exist; or if the user may not
     *     describe it
     */
    public static List<GroupReport> read(ClusterClient cluster, List<String> names, Consumer<String> warnings) {
        MetadataSnapshot now = ClusterClient.snapshot(cluster.metadata());
        Map<String, Located> groups = describe(cluster, Set.copyOf(names), now::contains, warnings);
        // A coordinator that has just died is still a leader in the first metadata.
        if (names.isEmpty()
                && (lacksCoordinators(now) || lacksCoordinators(ClusterClient.snapshot(cluster.metadata())))) {
            warnings.accept("some groups may be missing, since partitions of " + Topic.GROUP_METADATA_TOPIC_NAME
                    + " have no leader");
        }
        List<Located> selected = Lists.transform(select(cluster, names, groups.keySet()), groups::get);
        // Read after the commits, which a consumer could otherwise have moved beyond the ends.
        var logs = OffsetReader.logs(
                cluster,
                selected.stream()
                        .flatMap(each -> each.offsets().topics(now))
                        .distinct()
                        .toList());
        return selected.stream()
                .map(each -> GroupReport.of(each.offsets(), each.coordinator(), now, logs))
                .toList();
    }

    /**
     * Returns those of the groups that exist.
     *
     * @throws CommandFailure if a group may be hidden from the user, or its coordinator is down
     */
    public static List<String> existing(ClusterClient cluster, List<String> names) {
        Set<String> listed = names(cluster);
        List<String> unlisted =
                names.stream().filter(name -> !listed.contains(name)).distinct().toList();
        if (unlisted.isEmpty()) {
            return names;
        }
        Coordinators.requireAnswering(cluster, unlisted);
        // A coordinator may have returned since the first list.
        return names.stream()
                .filter(Sets.union(listed, names(cluster))::contains)
                .toList();
    }

    /** Reads those of the groups that {@link #existing} finds, in the given order. */
    public static List<GroupReport> readExisting(ClusterClient cluster, List<String> names, Consumer<String> warnings) {
        List<String> existing = existing(cluster, names);
        return existing.isEmpty() ? List.of() : read(cluster, existing, warnings);
    }

    /** Whether the user may see the topic of offsets. Otherwise {@link #read} cannot warn of a missing coordinator. */
    public static boolean seesCoordinators(ClusterClient cluster) {
        return cluster.metadata(List.of(Topic.GROUP_METADATA_TOPIC_NAME))
                .topicsByError(Errors.TOPIC_AUTHORIZATION_FAILED)
                .isEmpty();
    }

    private static boolean lacksCoordinators(MetadataSnapshot metadata) {
        return metadata.topic(Topic.GROUP_METADATA_TOPIC_NAME).stream()
                .flatMap(TopicMetadata::partitions)
                .anyMatch(partition -> !partition.hasLeader());
    }

    private static Set<String> names(ClusterClient cluster) {
        return cluster.askAll(GroupReader::list, "list the groups").values().stream()
                .flatMap(List::stream)
                .map(ListedGroup::groupId)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static List<ListedGroup> list(BrokerProbe broker) throws IOException {
        ListGroupsResponseData listed = CoordinatorClient.list(broker);
        Errors.forCode(listed.errorCode()).maybeThrow();
        return listed.groups();
    }

    /**
     * Asks all brokers, since looking up the coordinator of an unknown group makes them create the topic of offsets.
     */
    private static Map<String, Located> describe(
            ClusterClient cluster, Set<String> names, Predicate<TopicPartition> exists, Consumer<String> warnings) {
        Map<String, Located> groups = new TreeMap<>();
        Set<String> denied = new TreeSet<>();
        cluster.askAll(broker -> describeOn(broker, names, exists), "describe the groups")
                .forEach((broker, own) -> {
                    denied.addAll(own.failed().keySet());
                    own.groups().forEach(each -> groups.put(each.group().id(), new Located(each, broker)));
                });
        // With DESCRIBE on the cluster, a user may list all groups.
        if (names.isEmpty() && !denied.isEmpty()) {
            warnings.accept("leaving out " + Units.count(denied.size(), "group") + " that this user may not describe");
        }
        return groups;
    }

    /** Fails on any error but a denial. */
    private static CoordinatorGroups describeOn(BrokerProbe broker, Set<String> names, Predicate<TopicPartition> exists)
            throws IOException {
        CoordinatorGroups found = CoordinatorGroups.read(
                broker,
                group -> names.isEmpty() ? READERS.contains(group.protocolType()) : names.contains(group.groupId()),
                exists);
        found.listError().maybeThrow();
        found.failed().forEach((id, error) -> {
            if (error != DENIED) {
                throw error.exception("group " + id + ": " + error.message());
            }
        });
        return found;
    }

    private static List<String> select(ClusterClient cluster, List<String> names, Set<String> found) {
        for (String name : names) {
            if (!found.contains(name)) {
                Coordinators.requireAnswering(cluster, List.of(name));
                Set<String> listed = names(cluster);
                if (listed.contains(name)) {
                    throw new CommandFailure("group " + name + " has only just become available; try again");
                }
                throw new CommandFailure(ClusterClient.unknown(
                        "group", name, listed, "see: " + cluster.destination().suggest("group list")));
            }
        }
        return names.isEmpty() ? List.copyOf(found) : names.stream().distinct().toList();
    }
}
