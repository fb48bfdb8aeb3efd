package io.regent.controller.core.planner;

import java.util.Arrays;
import java.util.BitSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Preferred leaderships as the units of {@link Chains}. They move by reordering; the cost is the number of changed
 * partitions.
 */
final class Leaders implements Exchanges {

    private final Brokers brokers;
    private final int[][] replicas;
    private final int[] leaders;
    private final int[] loads;
    private final BitSet copied = new BitSet();

    /** For each broker, the partitions that it may lead. */
    private final int[][] candidates;

    private final int[] cursors;

    private Leaders(Slots slots, BitSet reorderable) {
        brokers = slots.brokers;
        replicas = new int[slots.partitionCount()][];
        leaders = new int[replicas.length];
        loads = new int[brokers.count()];
        cursors = new int[brokers.count()];
        IntStream.Builder[] lists =
                Stream.generate(IntStream::builder).limit(loads.length).toArray(IntStream.Builder[]::new);
        for (int p = 0; p < replicas.length; p++) {
            replicas[p] = slots.ordered(p);
            if (replicas[p].length == 0) {
                continue;
            }
            leaders[p] = replicas[p][0];
            loads[leaders[p]]++;
            for (int broker : replicas[p]) {
                if (slots.isCopy(p, broker)) {
                    copied.set(p);
                }
                if (reorderable.get(p) && brokers.isLive(leaders[p]) && brokers.isLive(broker)) {
                    lists[broker].add(p);
                }
            }
        }
        candidates = Stream.of(lists).map(list -> list.build().toArray()).toArray(int[][]::new);
    }

    /** The brokers of each partition in their final order. */
    static int[][] order(Slots slots, BitSet reorderable) {
        Leaders leaders = new Leaders(slots, reorderable);
        Chains.evenOut(leaders, slots.brokers);
        return leaders.reordered();
    }

    /** Where the order changes anyway, the second replica is the one that would inherit the least from this leader. */
    private int[][] reordered() {
        int[][] inherited = new int[loads.length][loads.length];
        for (int p = 0; p < replicas.length; p++) {
            if (replicas[p].length > 1 && replicas[p][0] == leaders[p]) {
                inherited[leaders[p]][replicas[p][1]]++;
            }
        }
        for (int p = 0; p < replicas.length; p++) {
            int[] order = replicas[p];
            if (order.length > 1 && order[0] != leaders[p]) {
                int[] heirs = inherited[leaders[p]];
                swap(order, 0, position(p, leaders[p]));
                for (int i = 2; i < order.length; i++) {
                    if (heirs[order[i]] < heirs[order[1]]) {
                        swap(order, 1, i);
                    }
                }
                heirs[order[1]]++;
            }
        }
        return replicas;
    }

    private static void swap(int[] order, int one, int other) {
        int broker = order[one];
        order[one] = order[other];
        order[other] = broker;
    }

    private int position(int partition, int broker) {
        for (int i = 0; i < replicas[partition].length; i++) {
            if (replicas[partition][i] == broker) {
                return i;
            }
        }
        return Slots.NONE;
    }

    /** A partition that is in the plan anyway is cheaper to reorder. */
    private int price(int partition, int leader) {
        return leader == replicas[partition][0] ? 0 : copied.get(partition) ? 1 : 2;
    }

    @Override
    public int load(int broker) {
        return loads[broker];
    }

    @Override
    public int[] costs(int from) {
        int[] costs = new int[loads.length];
        Arrays.fill(costs, IMPOSSIBLE);
        for (int p : candidates[from]) {
            if (leaders[p] == from) {
                for (int to : replicas[p]) {
                    if (to != from) {
                        costs[to] = Math.min(costs[to], price(p, to) - price(p, from));
                    }
                }
            }
        }
        return costs;
    }

    @Override
    public int shift(int from, int to, int cost) {
        int[] own = candidates[from];
        for (int i = 0; i < own.length; i++) {
            cursors[from] = cursors[from] + 1 < own.length ? cursors[from] + 1 : 0;
            int p = own[cursors[from]];
            if (leaders[p] == from && position(p, to) != Slots.NONE && price(p, to) - price(p, from) <= cost) {
                lead(p, to);
                return p;
            }
        }
        return Slots.NONE;
    }

    @Override
    public void undo(int partition, int from) {
        lead(partition, from);
    }

    private void lead(int partition, int broker) {
        loads[leaders[partition]]--;
        leaders[partition] = broker;
        loads[broker]++;
    }
}
