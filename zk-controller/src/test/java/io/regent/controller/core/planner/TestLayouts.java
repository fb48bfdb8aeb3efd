package io.regent.controller.core.planner;

import io.regent.controller.core.planner.Layout.Broker;
import io.regent.controller.core.planner.Layout.Partition;
import io.regent.controller.core.planner.Layout.State;
import io.regent.metadata.Move;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Builds layouts for the planner's tests, and applies plans to them. */
final class TestLayouts {

    private final SortedMap<Integer, Broker> brokers = new TreeMap<>();
    private final List<Partition> partitions = new ArrayList<>();

    /** Live brokers from id 0, one for each letter, which is its rack; '-' stands for none. */
    TestLayouts(String racks) {
        for (int id = 0; id < racks.length(); id++) {
            Optional<String> rack = Optional.of(racks.substring(id, id + 1)).filter(name -> !name.equals("-"));
            brokers.put(id, new Broker(rack, State.LIVE, OptionalLong.empty()));
        }
    }

    TestLayouts state(int id, State state) {
        Optional<String> rack = brokers.get(id).rack().filter(name -> state != State.DEAD);
        brokers.put(id, new Broker(rack, state, brokers.get(id).roomBytes()));
        return this;
    }

    TestLayouts room(int id, long bytes) {
        brokers.put(id, new Broker(brokers.get(id).rack(), brokers.get(id).state(), OptionalLong.of(bytes)));
        return this;
    }

    TestLayouts add(String topic, long bytes, int... ids) {
        return add(topic, bytes, Replicas.of(ids), Replicas.of(ids), 1, Optional.empty());
    }

    TestLayouts add(String topic, long bytes, Replicas replicas, Replicas isr, int minIsr, Optional<String> pinned) {
        partitions.add(new Partition(
                new PartitionId(topic, partitions.size()), TopicId.NONE, replicas, isr, minIsr, bytes, pinned));
        return this;
    }

    Layout build() {
        partitions.sort(Comparator.comparing(Partition::id));
        return new Layout(brokers, partitions, partitions.stream().anyMatch(partition -> partition.bytes() > 0));
    }

    /**
     * Up to 12 brokers in up to 4 racks, some new, drained or dead, with mixed replication factors and rack violations.
     */
    static TestLayouts random(Random random) {
        int count = 5 + random.nextInt(8);
        int rackCount = random.nextInt(5);
        boolean isEven = random.nextBoolean();
        TestLayouts layouts = new TestLayouts(IntStream.range(0, count)
                .mapToObj(id ->
                        rackCount == 0 ? "-" : "" + "abcd".charAt(isEven ? id % rackCount : random.nextInt(rackCount)))
                .collect(Collectors.joining()));
        for (int i = random.nextInt(Math.min(3, count - 3)); i > 0; i--) {
            layouts.state(random.nextInt(count), State.DRAINED);
        }
        List<Integer> used = new ArrayList<>(
                IntStream.range(0, 4 + random.nextInt(count - 3)).boxed().toList());
        for (int topic = random.nextInt(5); topic >= 0; topic--) {
            int factor = 1 + random.nextInt(4);
            for (int i = random.nextInt(14); i >= 0; i--) {
                Collections.shuffle(used, random);
                long bytes = random.nextInt(5) == 0 ? 0 : 1L << random.nextInt(12);
                layouts.add(
                        "t" + topic,
                        bytes,
                        used.stream().limit(factor).mapToInt(id -> id).toArray());
            }
        }
        return layouts;
    }

    static Layout after(Layout layout, Proposal proposal) {
        Map<PartitionId, Replicas> targets =
                proposal.moves().stream().collect(Collectors.toMap(Move::partition, Move::to));
        List<Partition> partitions = layout.partitions().stream()
                .map(old -> {
                    Replicas to = targets.getOrDefault(old.id(), old.replicas());
                    return new Partition(old.id(), old.topicId(), to, to, old.minIsr(), old.bytes(), old.pinned());
                })
                .toList();
        return new Layout(layout.brokers(), partitions, layout.hasSizes());
    }
}
