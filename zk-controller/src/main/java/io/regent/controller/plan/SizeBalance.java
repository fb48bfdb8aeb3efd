package io.regent.controller.plan;

import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Evens out bytes by moves and swaps between two brokers that differ by more than the tolerance. Each lowers the sum of the
 * squared loads, so the search ends. Whether one exists does not depend on earlier moves, so a second plan finds none.
 */
final class SizeBalance {

    /** Brokers that differ by no more than this share of the mean are even: closing the rest is not worth the copies. */
    static final int TOLERANCE_PERCENT = 2;

    /** How many of a broker's replicas are compared for one move, unless none of them can move. */
    private static final int SAMPLE = 64;

    private final Slots slots;
    private final int[] live;
    private final Destinations destinations;
    private final long mean;
    private final long tolerance;
    private final int[] cursors;

    SizeBalance(Slots slots) {
        this.slots = slots;
        live = slots.brokers.live();
        destinations = new Destinations(slots);
        mean = IntStream.of(live).mapToLong(slots::bytes).sum() / Math.max(1, live.length);
        tolerance = mean * TOLERANCE_PERCENT / 100;
        cursors = new int[slots.brokers.count()];
    }

    /** Swaps copy more for the same effect, so they are tried only when no move is left. */
    void run(Problems problems) {
        boolean hasImproved = true;
        while (hasImproved) {
            hasImproved = round(false) || round(true);
        }
        long fullest = IntStream.of(live).mapToLong(slots::bytes).max().orElse(0);
        if (mean > 0 && fullest - mean > tolerance) {
            problems.add(String.format(
                    Locale.ROOT,
                    "The fullest broker holds %.0f %% more bytes than the mean (%d against %d). The racks, the disks, the sizes of"
                            + " partitions or those that may not move allow no move or swap that narrows the gap.",
                    100.0 * (fullest - mean) / mean,
                    fullest,
                    mean));
        }
    }

    private boolean round(boolean maySwap) {
        boolean[][] isOpen = new boolean[cursors.length][];
        boolean[] isDone = new boolean[cursors.length];
        for (int from : live) {
            isOpen[from] = reachable(from);
        }
        boolean hasImproved = false;
        for (int from = fullest(isDone); from != Slots.NONE; from = fullest(isDone)) {
            int to = emptiest(isOpen[from]);
            if (to == Slots.NONE || slots.bytes(from) - slots.bytes(to) <= tolerance) {
                isDone[from] = true;
            } else if (move(from, to) || (maySwap && swap(from, to))) {
                hasImproved = true;
            } else {
                isOpen[from][to] = false;
            }
        }
        return hasImproved;
    }

    private boolean[] reachable(int from) {
        boolean[] reachable = new boolean[cursors.length];
        long[] seen = destinations.emptySet();
        for (int place = 0; place < slots.movableCount(from); place++) {
            if (size(slots.movable(from, place)) > 0) {
                destinations.addNew(slots.movable(from, place), seen, to -> {
                    reachable[to] = true;
                    return true;
                });
            }
        }
        return reachable;
    }

    private int fullest(boolean[] isDone) {
        int best = Slots.NONE;
        for (int broker : live) {
            if (!isDone[broker] && (best == Slots.NONE || slots.bytes(broker) > slots.bytes(best))) {
                best = broker;
            }
        }
        return best;
    }

    private int emptiest(boolean[] isOpen) {
        int best = Slots.NONE;
        for (int broker : live) {
            if (isOpen[broker] && (best == Slots.NONE || slots.bytes(broker) < slots.bytes(best))) {
                best = broker;
            }
        }
        return best;
    }

    private long size(int slot) {
        return slots.size(slots.partition(slot));
    }

    /** The most bytes whose transfer still brings the two brokers closer by half the tolerance. */
    private long limit(int from, int to) {
        return slots.bytes(from) - slots.bytes(to) - tolerance / 2 - 1;
    }

    /** Prefers a replica that is copied anyway, then the largest that takes neither broker past the mean, else the smallest. */
    private boolean move(int from, int to) {
        long limit = limit(from, to);
        long wanted = Math.min(slots.bytes(from) - mean, mean - slots.bytes(to));
        wanted = wanted > 0 ? wanted + tolerance / 2 : limit / 2;
        int count = slots.movableCount(from);
        int best = Slots.NONE;
        long bestScore = Long.MIN_VALUE;
        for (int i = 0; i < count && (i < SAMPLE || best == Slots.NONE); i++) {
            cursors[from] = cursors[from] + 1 < count ? cursors[from] + 1 : 0;
            int slot = slots.movable(from, cursors[from]);
            long size = size(slot);
            if (size > 0 && size <= limit) {
                long score = (size <= wanted ? size : -size) - 2 * limit * addedCopies(slot, to);
                if (score > bestScore && slots.mayMove(slot, to)) {
                    best = slot;
                    bestScore = score;
                }
            }
        }
        if (best != Slots.NONE) {
            slots.move(best, to);
        }
        return best != Slots.NONE;
    }

    private int addedCopies(int slot, int to) {
        int partition = slots.partition(slot);
        return (slots.isCopy(partition, to) ? 1 : 0) - (slots.isCopy(partition, slots.holder(slot)) ? 1 : 0);
    }

    /** Swaps the two replicas whose difference is nearest to half the gap. */
    private boolean swap(int from, int to) {
        long half = (slots.bytes(from) - slots.bytes(to)) / 2;
        NavigableMap<Long, Integer> returns = bySize(to, from);
        int out = Slots.NONE;
        int back = Slots.NONE;
        long leastMiss = Long.MAX_VALUE;
        for (Map.Entry<Long, Integer> offer : bySize(from, to).entrySet()) {
            long ideal = offer.getKey() - half;
            for (Map.Entry<Long, Integer> other :
                    Arrays.asList(returns.floorEntry(ideal), returns.higherEntry(ideal))) {
                long net = other == null ? 0 : offer.getKey() - other.getKey();
                if (net > tolerance / 2 && net <= limit(from, to) && Math.abs(net - half) < leastMiss) {
                    out = offer.getValue();
                    back = other.getValue();
                    leastMiss = Math.abs(net - half);
                }
            }
        }
        if (out != Slots.NONE) {
            slots.move(out, to);
            slots.move(back, from);
        }
        return out != Slots.NONE;
    }

    private NavigableMap<Long, Integer> bySize(int from, int to) {
        NavigableMap<Long, Integer> offers = new TreeMap<>();
        for (int place = 0; place < slots.movableCount(from); place++) {
            int slot = slots.movable(from, place);
            if (slots.mayMove(slot, to)) {
                offers.merge(
                        size(slot), slot, (one, other) -> addedCopies(other, to) < addedCopies(one, to) ? other : one);
            }
        }
        return offers;
    }
}
