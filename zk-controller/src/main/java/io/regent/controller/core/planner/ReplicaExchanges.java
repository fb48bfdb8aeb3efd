package io.regent.controller.core.planner;

import java.util.Arrays;
import java.util.BitSet;
import java.util.stream.Stream;

/**
 * Replicas as the units of {@link Chains}. The cost is the number of copies; of equally cheap replicas, the best for
 * its topic moves.
 */
final class ReplicaExchanges implements Exchanges {

    /** The price of a copy. It outweighs all leaders that one chain can keep, which cost 1 each to drop. */
    private static final int COPY = 1 << 12;

    /**
     * How many of a broker's replicas are compared for one move. More even out topics a little better, and take longer.
     */
    private static final int SAMPLE = 64;

    /** The sample once {@link #fullSamplesLeft} is used up. It bounds the time of plans that move much of a cluster. */
    private static final int SMALL_SAMPLE = 8;

    /** The full sample is taken for one in this many replicas: enough for a tenth more brokers. */
    private static final int FULL_SAMPLE_DIVISOR = 8;

    private final Slots slots;
    private final Destinations destinations;
    private final BitSet shrinking = new BitSet();
    private final SlotSampler samples;
    private final long largeBytes;
    private int fullSamplesLeft;

    ReplicaExchanges(Slots slots) {
        this.slots = slots;
        destinations = new Destinations(slots);
        samples = new SlotSampler(slots);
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
        return slots.mayMove(slot, to) ? addedPrice(slot, to) : IMPOSSIBLE;
    }

    private int addedPrice(int slot, int to) {
        return price(slots.partition(slot), to) - price(slots.partition(slot), slots.holder(slot));
    }

    @Override
    public int[] costs(int from) {
        Edges edges = new Edges();
        for (int place = 0; place < slots.movableCount(from); place++) {
            edges.add(slots.movable(from, place));
        }
        return edges.costs;
    }

    /** Goes through the slots in their order in memory, which is several times faster than broker by broker. */
    @Override
    public int[][] allCosts(Brokers brokers) {
        Edges[] edges = Stream.generate(Edges::new).limit(brokers.count()).toArray(Edges[]::new);
        for (int slot = 0; slot < slots.slotCount(); slot++) {
            if (slots.isMovable(slot)) {
                edges[slots.holder(slot)].add(slot);
            }
        }
        return Stream.of(edges).map(each -> each.costs).toArray(int[][]::new);
    }

    /** The least costs at which one broker can hand over the slots added so far. */
    private final class Edges {

        private final int[] costs = new int[slots.brokers.count()];

        /** Replicas of the same price cost the same to copy, so only the first for each destination matters. */
        private final long[][] seenByPrice = {destinations.emptySet(), destinations.emptySet(), destinations.emptySet()
        };

        Edges() {
            Arrays.fill(costs, IMPOSSIBLE);
        }

        void add(int slot) {
            int partition = slots.partition(slot);
            int price = price(partition, slots.holder(slot));
            destinations.addNew(slot, seenByPrice[Math.min(price, 2)], to -> {
                costs[to] = Math.min(costs[to], cost(slot, to));
                return slots.isCopy(partition, to);
            });
            for (int i = 0; i < slots.originCount(partition); i++) {
                int origin = slots.origin(partition, i);
                if (costs[origin] > -price && !slots.holds(partition, origin) && slots.brokers.isLive(origin)) {
                    costs[origin] = Math.min(costs[origin], cost(slot, origin));
                }
            }
        }
    }

    @Override
    public int shift(int from, int to, int cost) {
        int count = samples.start(from);
        int sample = fullSamplesLeft-- > 0 ? SAMPLE : SMALL_SAMPLE;
        int best = Slots.NONE;
        int bestScore = Integer.MIN_VALUE;
        for (int i = 0; i < count && (i < sample || best == Slots.NONE); i++) {
            int slot = samples.next();
            int score = 2 * (slots.topicCount(slot, from) - slots.topicCount(slot, to));
            if (score > bestScore && slots.mayMove(slot, to)) {
                score -= slots.size(slots.partition(slot)) > largeBytes ? 1 : 0;
                if (score > bestScore && addedPrice(slot, to) <= cost) {
                    best = slot;
                    bestScore = score;
                }
            }
        }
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
