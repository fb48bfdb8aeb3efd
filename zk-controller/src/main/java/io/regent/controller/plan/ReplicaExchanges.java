package io.regent.controller.plan;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/** Replicas as the units of {@link Chains}. The cost is the number of copies; of equally cheap replicas, the best for its topic moves. */
final class ReplicaExchanges implements Exchanges {

    /** The price of a copy. It outweighs all leaders that one chain can keep, which cost 1 each to drop. */
    private static final int COPY = 1 << 12;

    /** How many of a broker's replicas are compared for one move. More even out topics a little better, and take longer. */
    private static final int SAMPLE = 64;

    /** The sample once {@link #fullSamplesLeft} is used up. It bounds the time of plans that move much of a cluster. */
    private static final int SMALL_SAMPLE = 8;

    /** The full sample is taken for one in this many replicas: enough for a tenth more brokers. */
    private static final int FULL_SAMPLE_DIVISOR = 8;

    /** A prime above any number of slots: stepping by it visits each of a broker's slots once, with the topics mixed. */
    private static final long STRIDE = Integer.MAX_VALUE;

    private final Slots slots;
    private final Destinations destinations;
    private final List<Layout.Partition> partitions;
    private final BitSet shrinking = new BitSet();
    private final int[] cursors;
    private final long largeBytes;
    private int fullSamplesLeft;

    ReplicaExchanges(Slots slots, List<Layout.Partition> partitions) {
        this.slots = slots;
        this.partitions = partitions;
        destinations = new Destinations(slots);
        cursors = new int[slots.brokers.count()];
        fullSamplesLeft = slots.slotCount() / FULL_SAMPLE_DIVISOR;
        long total = 0;
        for (int p = 0; p < slots.partitionCount(); p++) {
            total += slots.size(p);
            if (slots.originCount(p) > 0 && slots.holder(slots.first(p) + slots.originCount(p) - 1) == Slots.NONE) {
                shrinking.set(p);
            }
        }
        largeBytes = 2 * total / Math.max(1, slots.partitionCount());
    }

    @Override
    public int load(int broker) {
        return slots.count(broker);
    }

    private int price(int partition, int broker) {
        if (slots.isCopy(partition, broker)) {
            return COPY;
        }
        return shrinking.get(partition) && broker != slots.origin(partition, 0) ? 1 : 0;
    }

    /** What the move adds to the cost of the plan, or {@link #IMPOSSIBLE}. */
    int cost(int slot, int to) {
        return isAllowed(slot, to) ? addedPrice(slot, to) : IMPOSSIBLE;
    }

    private int addedPrice(int slot, int to) {
        return price(slots.partition(slot), to) - price(slots.partition(slot), slots.holder(slot));
    }

    private boolean isAllowed(int slot, int to) {
        return slots.mayMove(slot, to) && !isDroppedForLag(slots.partition(slot), to);
    }

    private boolean isDroppedForLag(int partition, int broker) {
        return shrinking.get(partition)
                && !slots.isCopy(partition, broker)
                && !partitions.get(partition).isr().contains(slots.brokers.id(broker));
    }

    @Override
    public int[] costs(int from) {
        int[] costs = new int[cursors.length];
        Arrays.fill(costs, IMPOSSIBLE);
        // Replicas of the same price cost the same to copy, so only the first for each destination matters.
        long[][] seenByPrice = {destinations.emptySet(), destinations.emptySet(), destinations.emptySet()};
        for (int place = 0; place < slots.movableCount(from); place++) {
            int slot = slots.movable(from, place);
            int partition = slots.partition(slot);
            long[] seen = seenByPrice[Math.min(price(partition, from), 2)];
            destinations.addNew(slot, seen, to -> {
                costs[to] = Math.min(costs[to], cost(slot, to));
                return slots.isCopy(partition, to);
            });
            for (int i = 0; i < slots.originCount(partition); i++) {
                int origin = slots.origin(partition, i);
                if (slots.brokers.isLive(origin) && !slots.holds(partition, origin)) {
                    costs[origin] = Math.min(costs[origin], cost(slot, origin));
                }
            }
        }
        return costs;
    }

    @Override
    public int shift(int from, int to, int cost) {
        int count = slots.movableCount(from);
        if (count == 0) {
            return Slots.NONE;
        }
        int sample = fullSamplesLeft-- > 0 ? SAMPLE : SMALL_SAMPLE;
        int step = (int) (STRIDE % count);
        int place = cursors[from] % count;
        int best = Slots.NONE;
        int bestScore = Integer.MIN_VALUE;
        for (int i = 0; i < count && (i < sample || best == Slots.NONE); i++) {
            place += place + step < count ? step : step - count;
            int slot = slots.movable(from, place);
            int score = 2 * (slots.topicCount(slot, from) - slots.topicCount(slot, to));
            if (score > bestScore) {
                score -= slots.size(slots.partition(slot)) > largeBytes ? 1 : 0;
                if (score > bestScore && addedPrice(slot, to) <= cost && isAllowed(slot, to)) {
                    best = slot;
                    bestScore = score;
                }
            }
        }
        cursors[from] = place;
        if (best != Slots.NONE) {
            slots.move(best, to);
        }
        return best;
    }

    @Override
    public void undo(int slot, int from) {
        slots.move(slot, from);
    }
}
