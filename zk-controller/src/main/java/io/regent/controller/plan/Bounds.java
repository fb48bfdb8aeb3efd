package io.regent.controller.plan;

import io.regent.controller.plan.Proposal.BrokerChange;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.stream.IntStream;

/** Lower bounds for what a plan copies. */
record Bounds(long copies, long bytes) {

    /** What the slots copy at present. After {@link Repair}, no plan copies less. */
    static Bounds copiedBy(Slots slots) {
        long copies = 0;
        long bytes = 0;
        for (int slot = 0; slot < slots.slotCount(); slot++) {
            if (slots.holder(slot) != Slots.NONE && slots.isCopy(slots.partition(slot), slots.holder(slot))) {
                copies++;
                bytes += slots.size(slots.partition(slot));
            }
        }
        return new Bounds(copies, bytes);
    }

    /** Any plan with the same counts copies at least as much as one that keeps the brokers in the order of their loads. */
    static long copiesToReach(List<BrokerChange> live) {
        int[] before = live.stream()
                .mapToInt(change -> change.before().replicas())
                .sorted()
                .toArray();
        int[] after = live.stream()
                .mapToInt(change -> change.after().replicas())
                .sorted()
                .toArray();
        return IntStream.range(0, before.length)
                .mapToLong(i -> Math.max(0, after[i] - before[i]))
                .sum();
    }

    /** With at least this many copies, where the further ones are of the smallest replicas that may move. */
    Bounds withCopies(long least, Slots slots) {
        if (least <= copies) {
            return this;
        }
        long further = IntStream.range(0, slots.slotCount())
                .filter(slots::isMovable)
                .mapToLong(slot -> slots.size(slots.partition(slot)))
                .sorted()
                .limit(least - copies)
                .sum();
        return new Bounds(least, bytes + further);
    }

    /** For plans that leave no broker emptier than the emptiest here, and none fuller than the fullest. */
    Bounds withBytesToReach(List<BrokerChange> live, Slots slots) {
        LongSummaryStatistics after =
                live.stream().mapToLong(change -> change.after().bytes()).summaryStatistics();
        long growth = after.getSum()
                - live.stream().mapToLong(change -> change.before().bytes()).sum();
        long lacking = live.stream()
                .mapToLong(
                        change -> Math.max(0, after.getMin() - change.before().bytes()))
                .sum();
        long excess = live.stream()
                .mapToLong(change -> Math.max(0, change.before().bytes() - after.getMax()))
                .sum();
        long least = Math.max(bytes, Math.max(lacking, excess + growth));
        long largest = IntStream.range(0, slots.partitionCount())
                .mapToLong(slots::size)
                .reduce(1, Math::max);
        return new Bounds(Math.max(copies, Math.ceilDiv(least, largest)), least);
    }
}
