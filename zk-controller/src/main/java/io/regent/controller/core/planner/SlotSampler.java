package io.regent.controller.core.planner;

/**
 * Walks over the movable slots of a broker with the topics mixed, and goes on where the last walk over that broker
 * stopped.
 */
final class SlotSampler {

    /** A prime above any number of slots: stepping by it visits each of a broker's slots once. */
    private static final int STRIDE = Integer.MAX_VALUE;

    private final Slots slots;
    private final int[] cursors;
    private int broker;
    private int count;
    private int step;

    SlotSampler(Slots slots) {
        this.slots = slots;
        cursors = new int[slots.brokers.count()];
    }

    /** @return after how many steps the walk repeats; it is valid until a slot moves */
    int start(int from) {
        broker = from;
        count = slots.movableCount(from);
        if (count > 0) {
            step = STRIDE % count;
            cursors[from] %= count;
        }
        return count;
    }

    int next() {
        int place = cursors[broker] + step;
        cursors[broker] = place < count ? place : place - count;
        return slots.movable(broker, cursors[broker]);
    }
}
