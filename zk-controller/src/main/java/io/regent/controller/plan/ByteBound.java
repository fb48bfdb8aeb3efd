package io.regent.controller.plan;

import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * The fewest bytes that a plan by size can copy if it is as even as a given one: it keeps each broker between the emptiest and
 * the fullest of those with the same {@link ByteTargets target}.
 */
final class ByteBound {

    private final Slots slots;
    private final Brokers brokers;

    /** What each broker must lose. */
    private final long[] excess;

    /** The live brokers of those targets whose brokers must gain in sum, and so take replicas from other racks. */
    private final boolean[] isGaining;

    private long gain;
    private long lacking;
    private long growth;

    private ByteBound(Slots slots, ByteTargets targets, Outcome outcome) {
        this.slots = slots;
        brokers = slots.brokers;
        excess = new long[brokers.count()];
        isGaining = new boolean[brokers.count()];
        for (int broker = 0; broker < excess.length; broker++) {
            long change = slots.bytes(broker) - outcome.change(broker).before().bytes();
            growth += change;
            excess[broker] = Math.max(0, -change);
        }
        IntStream.of(brokers.live())
                .boxed()
                .collect(Collectors.groupingBy(targets::of))
                .values()
                .forEach(group -> add(group, outcome));
    }

    static long of(Slots slots, ByteTargets targets, Outcome outcome) {
        ByteBound bound = new ByteBound(slots, targets, outcome);
        return Math.max(bound.lacking, LongStream.of(bound.excess).sum() + bound.passedOn() + bound.growth);
    }

    private void add(List<Integer> group, Outcome outcome) {
        LongSummaryStatistics after = group.stream().mapToLong(slots::bytes).summaryStatistics();
        long net = 0;
        for (int broker : group) {
            long before = outcome.change(broker).before().bytes();
            net += after.getMin() - before;
            lacking += Math.max(0, after.getMin() - before);
            excess[broker] = Math.max(0, before - after.getMax());
        }
        if (net > 0) {
            gain += net;
            group.forEach(broker -> isGaining[broker] = true);
        }
    }

    /**
     * The gaining racks can take only partitions of which they lack a replica. What the overfull brokers do not have of these
     * must come from other brokers, which are then filled up again.
     */
    private long passedOn() {
        int[] capacities = capacitiesByDepth();
        long[] offered = new long[excess.length];
        long missing = gain;
        for (int p = 0; p < slots.partitionCount(); p++) {
            missing -= slots.size(p) * (slots.end(p) - slots.first(p) - slots.originCount(p));
            int present = 0;
            for (int i = 0; i < slots.originCount(p); i++) {
                present += isGaining[slots.origin(p, i)] ? 1 : 0;
            }
            if (present < capacities[slots.depth(p)]) {
                for (int i = 0; i < slots.originCount(p); i++) {
                    offered[slots.origin(p, i)] += slots.size(p);
                }
            }
        }
        for (int broker = 0; broker < excess.length; broker++) {
            missing -= isGaining[broker] ? 0 : Math.min(excess[broker], offered[broker]);
        }
        return Math.max(0, missing);
    }

    /** How many replicas of one partition the gaining brokers can hold, by the most that it may have in one rack. */
    private int[] capacitiesByDepth() {
        int[] capacities = new int[excess.length + 1];
        int[] members = new int[excess.length];
        for (int broker : brokers.live()) {
            if (isGaining[broker]) {
                capacities[++members[brokers.rack(broker)]]++;
            }
        }
        for (int depth = 1; depth < capacities.length; depth++) {
            capacities[depth] += capacities[depth - 1];
        }
        return capacities;
    }
}
