package io.regent.controller.core.planner;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Makes the loads of brokers as even as possible, at the least cost: a min-cost flow, solved in the graph of brokers. A
 * chain hands one unit from each of its brokers to the next. The result is optimal when no chain leads from a broker to
 * one with two units less, and no chain that keeps the evenness has a negative cost.
 *
 * <p>The costs of edges are computed once per round, and corrected when an edge fails. Each step improves the result or
 * raises such a cost, so each round ends; the last round improves nothing.
 */
final class Chains {

    /** One unit of load outweighs the cost of any chain. */
    private static final long LOAD_WEIGHT = 1L << 40;

    /**
     * A chain is repeated as often as the load gap between its ends, divided by this number. More repetitions would
     * overshoot, and fewer would need more searches.
     */
    private static final int GAP_DIVISOR = 4;

    private final Exchanges exchanges;
    private final int[] brokers;
    private final Brokers all;
    private int[][] costs;
    private boolean hasFailed;

    private Chains(Exchanges exchanges, Brokers all) {
        this.exchanges = exchanges;
        this.brokers = all.live();
        this.all = all;
    }

    /** @return whether no improving chain is left, which proves the result optimal */
    static boolean evenOut(Exchanges exchanges, Brokers brokers) {
        Chains chains = new Chains(exchanges, brokers);
        boolean hasImproved = true;
        while (hasImproved) {
            hasImproved = chains.round();
        }
        return !chains.hasFailed;
    }

    private boolean round() {
        hasFailed = false;
        costs = exchanges.allCosts(all);
        boolean hasImproved = shiftDirectly();
        for (int[] chain = search(); chain.length > 0; chain = search()) {
            int gap = exchanges.load(chain[0]) - exchanges.load(chain[chain.length - 1]);
            int times = chain[0] == chain[chain.length - 1] ? Integer.MAX_VALUE : Math.max(1, gap / GAP_DIVISOR);
            hasImproved |= repeat(chain, times);
        }
        return hasImproved;
    }

    /**
     * Does most of the work without a search, by shifting units from the fullest broker to the emptiest broker that can
     * take them.
     */
    private boolean shiftDirectly() {
        boolean hasImproved = false;
        boolean[] isDone = new boolean[costs.length];
        for (int from = fullest(isDone); from != Slots.NONE; from = fullest(isDone)) {
            int to = Slots.NONE;
            int least = exchanges.load(from) - 1;
            for (int broker : brokers) {
                if (costs[from][broker] != Exchanges.IMPOSSIBLE && exchanges.load(broker) < least) {
                    to = broker;
                    least = exchanges.load(broker);
                }
            }
            if (to == Slots.NONE) {
                isDone[from] = true;
            } else {
                // With this share of the gap, all brokers could give to the same broker without overshooting.
                int times = Math.max(1, (exchanges.load(from) - least) / brokers.length);
                hasImproved |= repeat(new int[] {from, to}, times);
            }
        }
        return hasImproved;
    }

    private int fullest(boolean[] isDone) {
        int fullest = Slots.NONE;
        int most = 0;
        for (int broker : brokers) {
            if (!isDone[broker] && exchanges.load(broker) > most) {
                fullest = broker;
                most = exchanges.load(broker);
            }
        }
        return fullest;
    }

    private boolean repeat(int[] chain, int times) {
        int applied = 0;
        while (applied < times && apply(chain)) {
            applied++;
        }
        return applied > 0;
    }

    /** Applies the whole chain or nothing. */
    private boolean apply(int[] chain) {
        int[] units = new int[chain.length - 1];
        for (int hop = 0; hop < units.length; hop++) {
            units[hop] = exchanges.shift(chain[hop], chain[hop + 1], costs[chain[hop]][chain[hop + 1]]);
            if (units[hop] == Slots.NONE) {
                for (int back = hop - 1; back >= 0; back--) {
                    exchanges.undo(units[back], chain[back]);
                }
                raise(chain[hop], chain[hop + 1]);
                return false;
            }
        }
        return true;
    }

    private void raise(int from, int failed) {
        hasFailed = true;
        int[] known = costs[from];
        int[] actual = exchanges.costs(from);
        if (actual[failed] <= known[failed]) {
            // The edge exists, but not together with the rest of its chain.
            known[failed] = Exchanges.IMPOSSIBLE;
        }
        Arrays.setAll(known, to -> Math.max(known[to], actual[to]));
    }

    /**
     * Finds an improving chain by Bellman-Ford from all brokers at once, where a fuller broker starts at a lower
     * distance. Returns an empty array if there is no such chain.
     */
    private int[] search() {
        long[] distance = new long[costs.length];
        int[] previous = new int[costs.length];
        boolean[] isSettled = new boolean[costs.length];
        Arrays.setAll(distance, broker -> -LOAD_WEIGHT * exchanges.load(broker));
        Arrays.fill(previous, Slots.NONE);
        boolean hasChanged = true;
        while (hasChanged) {
            hasChanged = false;
            for (int from : brokers) {
                if (!isSettled[from]) {
                    isSettled[from] = true;
                    hasChanged |= relax(from, distance, previous, isSettled);
                }
            }
            int onCycle = onCycle(previous);
            if (onCycle != Slots.NONE) {
                return shortened(trace(onCycle, previous));
            }
        }
        int best = Slots.NONE;
        long least = 0;
        for (int to : brokers) {
            long change = distance[to] + LOAD_WEIGHT * (exchanges.load(to) + 1);
            if (change < least) {
                best = to;
                least = change;
            }
        }
        return best == Slots.NONE ? new int[0] : trace(best, previous);
    }

    private boolean relax(int from, long[] distance, int[] previous, boolean[] isSettled) {
        boolean hasChanged = false;
        int[] row = costs[from];
        for (int to : brokers) {
            // Of equally cheap chains the shortest wins: its hops cannot conflict, even if they use the same partition.
            long through = distance[from] + (long) row[to] * (brokers.length + 1) + 1;
            if (row[to] != Exchanges.IMPOSSIBLE && through < distance[to]) {
                distance[to] = through;
                previous[to] = from;
                isSettled[to] = false;
                hasChanged = true;
            }
        }
        return hasChanged;
    }

    private int onCycle(int[] previous) {
        int[] walk = new int[previous.length];
        for (int start : brokers) {
            int broker = start;
            while (broker != Slots.NONE && walk[broker] == 0) {
                walk[broker] = start + 1;
                broker = previous[broker];
            }
            if (broker != Slots.NONE && walk[broker] == start + 1) {
                return broker;
            }
        }
        return Slots.NONE;
    }

    /** The chain that ends at this broker; a cycle also starts with it. */
    private static int[] trace(int end, int[] previous) {
        List<Integer> chain = new ArrayList<>(List.of(end));
        for (int broker = previous[end]; broker != Slots.NONE; broker = broker == end ? Slots.NONE : previous[broker]) {
            chain.add(broker);
        }
        return chain.reversed().stream().mapToInt(Integer::intValue).toArray();
    }

    /**
     * Returns the shortest part of a negative cycle that is itself a negative cycle when closed by another edge. Two
     * hops of a cycle can conflict only if it has such a part.
     */
    private int[] shortened(int[] cycle) {
        int length = cycle.length - 1;
        for (int hops = 1; hops < length - 1; hops++) {
            for (int start = 0; start < length; start++) {
                int[] part = new int[hops + 2];
                for (int i = 0; i <= hops; i++) {
                    part[i] = cycle[(start + i) % length];
                }
                part[hops + 1] = part[0];
                if (IntStream.rangeClosed(0, hops)
                                .mapToLong(i -> costs[part[i]][part[i + 1]])
                                .sum()
                        < 0) {
                    return part;
                }
            }
        }
        return cycle;
    }
}
