package io.regent.controller.core.planner;

import java.util.function.IntPredicate;

/**
 * Finds the brokers to which a slot may move, as a bit set, so that one pass over a broker's slots gives all its edges.
 */
final class Destinations {

    private final Slots slots;
    private final long[] live;
    private final long[][] racks;
    private final long[] found;

    Destinations(Slots slots) {
        this.slots = slots;
        live = emptySet();
        found = emptySet();
        racks = new long[slots.brokers.count()][live.length];
        for (int broker : slots.brokers.live()) {
            live[broker / Long.SIZE] |= 1L << broker;
            racks[slots.brokers.rack(broker)][broker / Long.SIZE] |= 1L << broker;
        }
    }

    long[] emptySet() {
        return new long[Math.ceilDiv(slots.brokers.count(), Long.SIZE)];
    }

    /**
     * Reports each broker that is not in {@code seen} and to which {@link Slots#mayMove} allows the slot, and adds it
     * there if the action returns true.
     */
    void addNew(int slot, long[] seen, IntPredicate action) {
        int partition = slots.partition(slot);
        int from = slots.holder(slot);
        int own = slots.inRackOf(partition, from);
        System.arraycopy(live, 0, found, 0, live.length);
        for (int other = slots.first(partition); other < slots.end(partition); other++) {
            int holder = slots.holder(other);
            if (holder == Slots.NONE) {
                continue;
            }
            found[holder / Long.SIZE] &= ~(1L << holder);
            int rack = slots.brokers.rack(holder);
            if (rack != slots.brokers.rack(from) && (own == 1 || slots.inRackOf(partition, holder) >= own)) {
                for (int word = 0; word < found.length; word++) {
                    found[word] &= ~racks[rack][word];
                }
            }
        }
        for (int word = 0; word < found.length; word++) {
            for (long bits = found[word] & ~seen[word]; bits != 0; bits &= bits - 1) {
                int to = word * Long.SIZE + Long.numberOfTrailingZeros(bits);
                if (slots.fits(partition, to) && action.test(to)) {
                    seen[word] |= 1L << to;
                }
            }
        }
    }
}
