package io.regent.admin.reading;

import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.common.CoordinatorPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.internals.Topic;

/**
 * The groups of several coordinators together, for commands and the admin endpoint. Immutable.
 *
 * @param groups in the order of their ids
 * @param metadata what the last attempt started from
 * @param gap why groups may be missing even if every coordinator has responded
 */
public record GroupListing(List<Listed> groups, MetadataSnapshot metadata, Optional<Gap> gap) {
    private static final String TOPIC = Topic.GROUP_METADATA_TOPIC_NAME;

    /** A group with its coordinator. The offsets are empty if that lists the group, but does not report it. */
    public record Listed(String id, int coordinator, Optional<GroupOffsets> offsets) {}

    /** A state in which no broker lists some groups, and none reports an error. */
    public enum Gap {
        NO_LEADER,
        MOVING;

        /** The end of a sentence which says that groups may be missing. */
        public String reason() {
            return switch (this) {
                case NO_LEADER -> "partitions of " + TOPIC + " have no leader";
                case MOVING -> "their coordinators are moving";
            };
        }
    }

    /**
     * Collects the coordinators' lists, and repeats that if a coordinator has moved meanwhile.
     *
     * @param ask returns the lists by broker id, and deals with brokers that fail
     */
    public static GroupListing read(
            CoordinatorAccess cluster, Function<MetadataSnapshot, Map<Integer, CoordinatorGroups>> ask) {
        var reading = CoordinatorReading.ofAll(cluster, TOPIC, () -> {
            MetadataSnapshot now = cluster.metadata(TOPIC);
            boolean hasLeaders = cluster.partitions(now, TOPIC).allMatch(each -> now.isAlive(each.leader()));
            return new GroupListing(
                    merge(now, ask.apply(now)), now, hasLeaders ? Optional.empty() : Optional.of(Gap.NO_LEADER));
        });
        GroupListing last = reading.value();
        return reading.isSteady() || last.gap.isPresent()
                ? last
                : new GroupListing(last.groups, last.metadata, Optional.of(Gap.MOVING));
    }

    /** Joins the brokers' lists. While a group moves, two brokers may list it, and its present coordinator counts. */
    public static List<Listed> merge(MetadataSnapshot now, Map<Integer, CoordinatorGroups> lists) {
        Map<String, Listed> groups = new TreeMap<>();
        Consumer<Listed> add = group -> groups.merge(
                group.id(), group, (first, next) -> coordinates(now, next.coordinator(), next.id()) ? next : first);
        lists.forEach((broker, list) -> {
            list.failed().keySet().forEach(id -> add.accept(new Listed(id, broker, Optional.empty())));
            list.groups().forEach(each -> add.accept(new Listed(each.group().id(), broker, Optional.of(each))));
        });
        return List.copyOf(groups.values());
    }

    /** Whether the broker is live and coordinates the group. */
    static boolean coordinates(MetadataSnapshot now, int broker, String group) {
        return now.isAlive(broker)
                && now.topic(TOPIC)
                        .flatMap(offsets -> offsets.partition(CoordinatorPartition.of(group, offsets.partitionCount())))
                        .filter(state -> state.leader() == broker)
                        .isPresent();
    }
}
