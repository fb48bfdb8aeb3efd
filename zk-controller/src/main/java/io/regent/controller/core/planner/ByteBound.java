package io.regent.controller.core.planner;

import java.util.Collection;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * The fewest bytes that a plan by size can copy if it is as even as a given one: it keeps each broker between the
 * emptiest and the fullest of those with the same {@link ByteTargets target}.
 */
final class ByteBound {

    private final Slots slots;
    private final Brokers brokers;

    private final long[] before;

    /** What each live broker must gain; negative if it may lose. */
    private final long[] lack;

    /** What each broker must lose. */
    private final long[] excess;

    /** The live brokers with the lowest targets so far. Their racks must take {@link #gain} bytes from the others. */
    private final boolean[] isGaining;

    private long gain;

    private long growth;

    private ByteBound(Slots slots, LayoutDifference outcome) {
        this.slots = slots;
        brokers = slots.brokers;
        before = new long[brokers.count()];
        lack = new long[brokers.count()];
        excess = new long[brokers.count()];
        isGaining = new boolean[brokers.count()];
        for (int broker = 0; broker < excess.length; broker++) {
            before[broker] = outcome.change(broker).before().bytes();
            long change = slots.bytes(broker) - before[broker];
            growth += change;
            excess[broker] = Math.max(0, -change);
        }
    }

    static long of(Slots slots, ByteTargets targets, LayoutDifference outcome) {
        ByteBound bound = new ByteBound(slots, outcome);
        Collection<List<Integer>> groups = IntStream.of(slots.brokers.live())
                .boxed()
                .collect(Collectors.groupingBy(targets::of, TreeMap::new, Collectors.toList()))
                .values();
        groups.forEach(bound::compareWithin);
        long passedOn = 0;
        for (List<Integer> group :
                groups.stream().limit(Math.max(0, groups.size() - 1)).toList()) {
            bound.addGaining(group);
            passedOn = Math.max(passedOn, bound.passedOn());
        }
        return Math.max(
                LongStream.of(bound.lack).map(bytes -> Math.max(0, bytes)).sum(),
                LongStream.of(bound.excess).sum() + passedOn + bound.growth);
    }

    private void compareWithin(List<Integer> group) {
        LongSummaryStatistics after = group.stream().mapToLong(slots::bytes).summaryStatistics();
        for (int broker : group) {
            lack[broker] = after.getMin() - before[broker];
            excess[broker] = Math.max(0, before[broker] - after.getMax());
        }
    }

    private void addGaining(List<Integer> group) {
        for (int broker : group) {
            isGaining[broker] = true;
            gain += lack[broker];
        }
    }

    /**
     * The gaining racks can take only partitions of which they lack a replica. What the overfull brokers do not have of
     * these must come from other brokers, which are then filled up again.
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
