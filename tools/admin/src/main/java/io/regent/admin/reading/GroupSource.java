package io.regent.admin.reading;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import io.regent.admin.reading.BrokerCalls.Question;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.metadata.PartitionMetadata;
import io.regent.broker.metadata.TopicMetadata;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.utils.Utils;

/**
 * Reads groups from their coordinators, and then the end offsets of their partitions from the leaders, each partition
 * once.
 */
final class GroupSource implements Reading.Source<Groups> {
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

    /** The broker that coordinates a group; empty if there is none. */
    static OptionalInt coordinator(MetadataSnapshot now, String group) {
        return now.topic(Topic.GROUP_METADATA_TOPIC_NAME)
                .flatMap(offsets -> offsets.partition(Utils.abs(group.hashCode()) % offsets.partitionCount()))
                .filter(state -> now.isAlive(state.leader()))
                .map(state -> OptionalInt.of(state.leader()))
                .orElse(OptionalInt.empty());
    }

    @Override
    public Optional<Groups> read() throws InterruptedException {
        Optional<VisibleMetadata> layout = layouts.get();
        return layout.isEmpty() ? Optional.empty() : Optional.of(read(layout.get()));
    }

    private Groups read(VisibleMetadata layout) throws InterruptedException {
        MetadataSnapshot now = layout.snapshot();
        Set<String> problems = new LinkedHashSet<>(layout.problems());
        SortedMap<Integer, CoordinatorGroups> answers = brokers.ask(
                new Question<>("groups", 0, broker -> CoordinatorGroups.read(broker, group -> true, now::contains)),
                now,
                coordinators(now, problems),
                problems);
        answers.forEach((broker, answer) -> problems.addAll(answer.problems(broker)));
        // The ends are read after the committed offsets, which a consumer could otherwise have moved beyond them.
        Table<String, Integer, Long> ends = ends(now, answers.values(), problems);
        Map<String, Group> groups = new HashMap<>();
        // While a group moves, two brokers may list it.
        Consumer<Group> add = group -> groups.merge(
                group.id(),
                group,
                (first, next) -> coordinator(now, next.id()).equals(OptionalInt.of(next.coordinator())) ? next : first);
        answers.forEach((broker, answer) -> {
            answer.failed().keySet().forEach(id -> add.accept(new Group(id, broker, Optional.empty())));
            for (GroupOffsets each : answer.groups()) {
                add.accept(new Group(each.group().id(), broker, Optional.of(details(now, each, ends))));
            }
        });
        Optional<Group> readable = groups.values().stream()
                .filter(group -> group.details().isPresent())
                .findFirst();
        if (!answers.isEmpty()) {
            rights.check(
                    now,
                    readable.map(Group::coordinator).orElse(answers.firstKey()),
                    readable.map(Group::id),
                    problems);
        }
        return new Groups(groups.values().stream().sorted(LARGEST_LAG_FIRST).toList(), List.copyOf(problems));
    }

    private Set<Integer> coordinators(MetadataSnapshot now, Set<String> problems) {
        Set<Integer> leaders = now.topic(Topic.GROUP_METADATA_TOPIC_NAME).stream()
                .flatMap(TopicMetadata::partitions)
                .map(PartitionMetadata::leader)
                .filter(wanted::test)
                .collect(Collectors.toCollection(TreeSet::new));
        if (leaders.removeIf(leader -> !now.isAlive(leader))) {
            problems.add("Groups may be missing: partitions of " + Topic.GROUP_METADATA_TOPIC_NAME + " have no leader");
        }
        return leaders;
    }

    private Table<String, Integer, Long> ends(
            MetadataSnapshot now, Collection<CoordinatorGroups> answers, Set<String> problems)
            throws InterruptedException {
        Table<String, Integer, TopicPartition> partitions = HashBasedTable.create();
        answers.stream()
                .flatMap(answer -> answer.groups().stream())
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
