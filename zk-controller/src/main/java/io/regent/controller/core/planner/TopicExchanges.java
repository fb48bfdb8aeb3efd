package io.regent.controller.core.planner;

import java.util.Arrays;

/**
 * Replicas as the units of {@link Chains} once more, after the counts are even. The cost also counts how uneven each
 * topic becomes, far below a copy, so chains exchange the replicas that move without adding any.
 */
final class TopicExchanges implements Exchanges {

    /** Puts a copy above any gain for the topics in a cluster that is small enough for {@link #MOST_COMPARISONS}. */
    private static final int REPLICA_WEIGHT = 256;

    /**
     * A fraction of a second. Each replica is compared for each broker, which would take too long in a large cluster.
     */
    private static final long MOST_COMPARISONS = 10_000_000;

    private final Slots slots;
    private final ReplicaExchanges replicas;
    private long comparisons;

    private TopicExchanges(Slots slots, ReplicaExchanges replicas) {
        this.slots = slots;
        this.replicas = replicas;
    }

    static void evenOut(Slots slots, ReplicaExchanges replicas) {
        if ((long) slots.slotCount() * slots.brokers.live().length < MOST_COMPARISONS / 2) {
            Chains.evenOut(new TopicExchanges(slots, replicas), slots.brokers);
        }
    }

    /** Half of what the move adds to the sum of the topic's squared counts, plus its weighted cost in copies. */
    private int cost(int slot, int to) {
        comparisons++;
        int cost = replicas.cost(slot, to);
        return cost == IMPOSSIBLE
                ? IMPOSSIBLE
                : cost * REPLICA_WEIGHT + slots.topicCount(slot, to) - slots.topicCount(slot, slots.holder(slot)) + 1;
    }

    @Override
    public int load(int broker) {
        return slots.count(broker);
    }

    @Override
    public int[] costs(int from) {
        int[] costs = new int[slots.brokers.count()];
        Arrays.fill(costs, IMPOSSIBLE);
        for (int place = 0; place < slots.movableCount(from) && comparisons < MOST_COMPARISONS; place++) {
            for (int to : slots.brokers.live()) {
                costs[to] = Math.min(costs[to], cost(slots.movable(from, place), to));
            }
        }
        return costs;
    }

    @Override
    public int shift(int from, int to, int cost) {
        for (int place = 0; place < slots.movableCount(from) && comparisons < MOST_COMPARISONS; place++) {
            int slot = slots.movable(from, place);
            if (cost(slot, to) <= cost) {
                slots.move(slot, to);
                return slot;
            }
        }
        return Slots.NONE;
    }

    @Override
    public void undo(int slot, int from) {
        slots.move(slot, from);
    }
}
