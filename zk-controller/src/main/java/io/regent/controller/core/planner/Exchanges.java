package io.regent.controller.core.planner;

/**
 * Units, such as replicas or leaderships, that brokers can hand to each other at a cost. {@link Chains} evens them out.
 */
interface Exchanges {

    /** The cost where no unit can be handed over. */
    int IMPOSSIBLE = Integer.MAX_VALUE;

    int load(int broker);

    /**
     * The least cost at which this broker can hand a unit to each other one; negative if that undoes an earlier cost.
     */
    int[] costs(int from);

    /** The {@link #costs} of each live broker, by its number. */
    default int[][] allCosts(Brokers brokers) {
        int[][] costs = new int[brokers.count()][];
        for (int broker : brokers.live()) {
            costs[broker] = costs(broker);
        }
        return costs;
    }

    /** Hands over a unit that costs no more than this, and returns it; {@link Slots#NONE} if there is none. */
    int shift(int from, int to, int cost);

    /** Takes back the latest shift that is not undone. */
    void undo(int unit, int from);
}
