package io.regent.controller.core.planner;

import io.regent.controller.core.planner.Proposal.BrokerChange;
import java.util.Arrays;
import java.util.List;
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

    /**
     * Any plan with the same counts copies at least as much as one that keeps the brokers in the order of their loads.
     */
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

    Bounds without(Bounds saved) {
        return new Bounds(Math.max(0, copies - saved.copies), Math.max(0, bytes - saved.bytes));
    }

    /** With at least this many bytes. */
    Bounds withBytes(long needed, Slots slots) {
        long least = Math.max(bytes, needed);
        return new Bounds(Math.max(copies, copiesFor(least, slots)), least);
    }

    /** How many of the largest replicas make up these bytes. */
    private static long copiesFor(long bytes, Slots slots) {
        long[] sizes = new long[slots.partitionCount()];
        Arrays.setAll(sizes, slots::size);
        Arrays.sort(sizes);
        int factor = IntStream.range(0, sizes.length)
                .map(p -> slots.end(p) - slots.first(p))
                .max()
                .orElse(0);
        long copies = 0;
        long left = bytes;
        for (int i = sizes.length - 1; i >= 0 && left > 0 && sizes[i] > 0; i--) {
            long taken = Math.min(factor, Math.ceilDiv(left, sizes[i]));
            copies += taken;
            left -= taken * sizes[i];
        }
        return copies;
    }
}
