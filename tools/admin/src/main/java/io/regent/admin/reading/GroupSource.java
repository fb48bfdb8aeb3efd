package io.regent.admin.reading;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import io.regent.admin.reading.BrokerCalls.Question;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.metadata.PartitionMetadata;
import io.regent.broker.metadata.TopicMetadata;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * Reads a {@link GroupListing}, and then the end offsets of the groups' partitions from the leaders, each partition
 * once.
 */
final class GroupSource implements Reading.Source<Groups> {
    private static final String TOPIC = Topic.GROUP_METADATA_TOPIC_NAME;
    private static final Comparator<Group> LARGEST_LAG_FIRST =
            Comparator.comparingLong((Group group) -> -group.lag().orElse(-1)).thenComparing(Group::id);

    private final Supplier<Optional<VisibleMetadata>> layouts;
    private final BrokerCalls brokers;
    private final Rights rights;
    private final IntPredicate wanted;

    /**
     * @param wanted selects partitions of {@code __consumer_offsets} by the id of their leader, which is -1 without one
     */
    GroupSource(
            Supplier<Optional<VisibleMetadata>> layouts,
            BrokerCalls brokers,
            IntPredicate wanted,
            LongSupplier clockMs) {
        this.layouts = layouts;
        this.brokers = brokers;
        this.rights = new Rights(brokers, clockMs);
        this.wanted = wanted;
    }

    @Override
    public Optional<Groups> read() throws InterruptedException {
        Optional<VisibleMetadata> layout = layouts.get();
        return layout.isEmpty() ? Optional.empty() : Optional.of(read(layout.get()));
    }

    private Groups read(VisibleMetadata layout) throws InterruptedException {
        var cluster = new NodeAccess(() -> layouts.get().orElse(layout).snapshot(), brokers, wanted);
        Attempts attempts = new Attempts(cluster);
        GroupListing listing = GroupListing.read(cluster, attempts::ask);
        MetadataSnapshot now = listing.metadata();
        Set<String> problems = new LinkedHashSet<>(layout.problems());
        listing.gap().map(Groups::problem).ifPresent(problems::add);
        problems.addAll(attempts.problems);
        // The ends are read after the committed offsets, which a consumer could otherwise have moved beyond them.
        Table<String, Integer, Long> ends = ends(now, listing, problems);
        List<Group> groups = listing.groups().stream()
                .map(each -> new Group(
                        each.id(), each.coordinator(), each.offsets().map(found -> details(now, found, ends))))
                .sorted(LARGEST_LAG_FIRST)
                .toList();
        Optional<Group> readable =
                groups.stream().filter(group -> group.details().isPresent()).findFirst();
        if (!attempts.responders.isEmpty()) {
            rights.check(
                    now,
                    readable.map(Group::coordinator).orElse(Collections.min(attempts.responders)),
                    readable.map(Group::id),
                    problems);
        }
        Set<Integer> partitions =
                cluster.partitions(now, TOPIC).map(PartitionMetadata::partition).collect(Collectors.toSet());
        return new Groups(groups, List.copyOf(problems), partitions);
    }

    /** Asks the live coordinators for their lists, and remembers how the last attempt went. */
    private static final class Attempts {
        private final NodeAccess cluster;
        private final List<String> problems = new ArrayList<>();
        private Set<Integer> responders = Set.of();

        Attempts(NodeAccess cluster) {
            this.cluster = cluster;
        }

        Map<Integer, CoordinatorGroups> ask(MetadataSnapshot now) {
            Set<Integer> coordinators = cluster.partitions(now, TOPIC)
                    .map(PartitionMetadata::leader)
                    .filter(now::isAlive)
                    .collect(Collectors.toCollection(TreeSet::new));
            Question<CoordinatorGroups> question =
                    new Question<>("groups", 0, broker -> CoordinatorGroups.read(broker, group -> true, now::contains));
            problems.clear();
            var lists = cluster.ask(question, now, coordinators, problems);
            lists.forEach((broker, list) -> problems.addAll(list.problems(broker)));
            responders = lists.keySet();
            return lists;
        }
    }

    private Table<String, Integer, Long> ends(MetadataSnapshot now, GroupListing listing, Set<String> problems)
            throws InterruptedException {
        Table<String, Integer, TopicPartition> partitions = HashBasedTable.create();
        listing.groups().stream()
                .flatMap(group -> group.offsets().stream())
                .flatMap(GroupOffsets::partitions)
                .filter(now::contains)
                .forEach(partition -> partitions.put(partition.topic(), partition.partition(), partition));
        Map<Integer, List<TopicPartition>> led = LeaderOffsets.byLeader(now, partitions.values().stream());
        if (led.values().stream().mapToInt(List::size).sum() < partitions.size()) {
            problems.add("Lag is missing: partitions that groups read have no leader");
        }
        Table<String, Integer, Long> ends = HashBasedTable.create();
        Question<LeaderOffsets> question = new Question<>(
                "end offsets",
                partitions.size(),
                leader -> LeaderOffsets.read(leader, led.get(leader.node().id()), ListOffsetsRequest.LATEST_TIMESTAMP));
        brokers.ask(question, now, led.keySet(), problems).forEach((leader, found) -> {
            ends.putAll(found.offsets());
            problems.addAll(found.problems(leader));
        });
        return ends;
    }

    /** It leaves out deleted partitions, whose offsets a coordinator may still have. */
    private static Group.Details details(MetadataSnapshot now, GroupOffsets state, Table<String, Integer, Long> ends) {
        List<Group.Position> positions = state.positions(
                state.partitions().filter(now::contains), partition -> OptionalLongs.of(ends, partition));
        long committed =
                state.committed().keySet().stream().filter(now::contains).count();
        return new Group.Details(
                state.group().type(),
                state.group().state(),
                state.group().members(),
                positions,
                Group.lagOf(positions),
                state.topics(now).mapToLong(TopicMetadata::partitionCount).sum() - committed);
    }

    @Override
    public void release() {
        brokers.release();
    }
}
