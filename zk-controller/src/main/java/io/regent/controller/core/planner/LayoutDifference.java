package io.regent.controller.core.planner;

import io.regent.controller.core.planner.Proposal.BrokerChange;
import io.regent.controller.core.planner.Proposal.Load;
import io.regent.metadata.Move;
import io.regent.metadata.Replicas;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The difference between a layout and the planned replicas: the moves, and what they mean for each broker. */
final class LayoutDifference {

    private static final class Tally {
        private int replicas;
        private int leaders;
        private long bytes;

        void add(int position, long size) {
            replicas++;
            leaders += position == 0 ? 1 : 0;
            bytes += size;
        }

        Load load() {
            return new Load(replicas, leaders, bytes);
        }
    }

    private final Slots slots;
    private final Brokers brokers;
    private final List<Move> moves = new ArrayList<>();
    private final Tally[] before;
    private final Tally[] after;
    private final long[] received;
    private final long[] sent;
    private long returnedReplicas;
    private long returnedBytes;

    LayoutDifference(Slots slots, List<Layout.Partition> partitions, int[][] planned) {
        this.slots = slots;
        brokers = slots.brokers;
        before = Stream.generate(Tally::new).limit(brokers.count()).toArray(Tally[]::new);
        after = Stream.generate(Tally::new).limit(brokers.count()).toArray(Tally[]::new);
        received = new long[brokers.count()];
        sent = new long[brokers.count()];
        for (int p = 0; p < planned.length; p++) {
            add(p, partitions.get(p), planned[p]);
        }
    }

    private void add(int p, Layout.Partition partition, int[] planned) {
        long size = slots.size(p);
        boolean differs = planned.length != slots.originCount(p);
        for (int i = 0; i < slots.originCount(p); i++) {
            before[slots.origin(p, i)].add(i, size);
            differs = differs || planned[i] != slots.origin(p, i);
        }
        for (int i = 0; i < planned.length; i++) {
            after[planned[i]].add(i, size);
            boolean isNew = differs && slots.isCopy(p, planned[i]);
            if (isNew && partition.origin().contains(brokers.id(planned[i]))) {
                returnedReplicas++;
                returnedBytes += size;
            } else if (isNew && size > 0) {
                received[planned[i]] += size;
                sent[sender(partition)] += size;
            }
        }
        if (differs) {
            int[] ids = new int[planned.length];
            Arrays.setAll(ids, i -> brokers.id(planned[i]));
            moves.add(new Move(partition.id(), partition.topicId(), partition.origin(), Replicas.of(ids), size));
        }
    }

    private int sender(Layout.Partition partition) {
        Replicas live = partition
                .origin()
                .union(partition.replicas())
                .filter(id -> brokers.state(brokers.numberOf(id)) != Layout.State.DEAD);
        Replicas inSync = live.filter(partition.isr()::contains);
        return brokers.numberOf(inSync.isEmpty() ? live.get(0) : inSync.get(0));
    }

    /**
     * The replicas that a reassignment was to remove, and that the plan keeps. The slots count them as copies, but they
     * exist already.
     */
    Bounds returned() {
        return new Bounds(returnedReplicas, returnedBytes);
    }

    List<Move> moves() {
        return List.copyOf(moves);
    }

    BrokerChange change(int broker) {
        return new BrokerChange(before[broker].load(), after[broker].load(), received[broker], sent[broker]);
    }

    SortedMap<Integer, BrokerChange> changesById() {
        SortedMap<Integer, BrokerChange> changes = new TreeMap<>();
        for (int broker = 0; broker < brokers.count(); broker++) {
            changes.put(brokers.id(broker), change(broker));
        }
        return Collections.unmodifiableSortedMap(changes);
    }
}
