package io.regent.controller.core.planner;

import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Evens out bytes by moves and swaps between two brokers that differ by more than the tolerance. Each lowers the sum of
 * the squared loads, so the search ends. Whether one exists does not depend on earlier moves, so a second plan finds
 * none. The first stages allow only those moves that bring both brokers nearer to their {@link ByteTargets}, so that
 * few bytes pass through a third broker.
 */
final class SizeBalance {

    /**
     * Brokers that differ by no more than this share of the mean are even: closing the rest is not worth the copies.
     */
    static final int TOLERANCE_PERCENT = 2;

    /** How many of a broker's replicas are compared for one move, unless none of them can move. */
    private static final int SAMPLE = 64;

    /** Sizes that agree in this many leading bits, so within a quarter, are equally good to move. */
    private static final int SIZE_CLASS_BITS = 3;

    private enum Stage {
        /**
         * From racks above their targets to racks below. It is first, since few replicas may be free to change racks.
         */
        ACROSS_RACKS,
        TO_TARGETS,
        ANY_MOVE,
        /** Swaps copy more for the same effect, so they are tried only when no move is left. */
        SWAPS;

        boolean isAimed() {
            return this == ACROSS_RACKS || this == TO_TARGETS;
        }
    }

    private final Slots slots;
    private final int[] live;
    private final Destinations destinations;
    private final SlotSampler samples;
    private final long mean;
    private final long tolerance;
    private final long[] targets;
    private final long[] rackExcess;
    private Stage stage = Stage.ACROSS_RACKS;

    SizeBalance(Slots slots, ByteTargets byteTargets) {
        this.slots = slots;
        live = slots.brokers.live();
        destinations = new Destinations(slots);
        samples = new SlotSampler(slots);
        mean = IntStream.of(live).mapToLong(slots::bytes).sum() / Math.max(1, live.length);
        tolerance = mean * TOLERANCE_PERCENT / 100;
        targets = new long[slots.brokers.count()];
        rackExcess = new long[targets.length];
        for (int broker : live) {
            targets[broker] = byteTargets.of(broker);
            rackExcess[slots.brokers.rack(broker)] += excess(broker);
        }
    }

    void run(Problems problems) {
        round(Stage.ACROSS_RACKS);
        round(Stage.TO_TARGETS);
        boolean hasImproved = true;
        while (hasImproved) {
            hasImproved = round(Stage.ANY_MOVE) || round(Stage.SWAPS);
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

    private boolean round(Stage next) {
        stage = next;
        boolean[][] isOpen = new boolean[targets.length][];
        boolean[] isDone = new boolean[targets.length];
        boolean[] hasGiven = new boolean[targets.length];
        boolean[] all = new boolean[targets.length];
        Arrays.fill(all, true);
        boolean hasImproved = false;
        for (int from = fullest(isDone); from != Slots.NONE; from = fullest(isDone)) {
            if (isOpen[from] == null) {
                isOpen[from] = emptiest(from, all) == Slots.NONE ? all : reachable(from, all);
            }
            int to = emptiest(from, isOpen[from]);
            if (to == Slots.NONE) {
                isDone[from] = true;
            } else if (move(from, to) || (stage == Stage.SWAPS && swap(from, to))) {
                hasImproved = true;
                hasGiven[from] = true;
            } else {
                isOpen[from][to] = false;
                if (hasGiven[from]) {
                    // One pass closes all edges whose last replica has left, instead of a failed search for each.
                    isOpen[from] = reachable(from, isOpen[from]);
                    hasGiven[from] = false;
                }
            }
        }
        return hasImproved;
    }

    private boolean[] reachable(int from, boolean[] among) {
        boolean[] reachable = new boolean[targets.length];
        long[] seen = destinations.emptySet();
        for (int place = 0; place < slots.movableCount(from); place++) {
            if (size(slots.movable(from, place)) > 0) {
                destinations.addNew(slots.movable(from, place), seen, to -> {
                    reachable[to] = among[to];
                    return true;
                });
            }
        }
        return reachable;
    }

    private long excess(int broker) {
        return slots.bytes(broker) - targets[broker];
    }

    private long height(int broker) {
        return stage.isAimed() ? excess(broker) : slots.bytes(broker);
    }

    private int fullest(boolean[] isDone) {
        int best = Slots.NONE;
        long most = 0;
        for (int broker : live) {
            if (!isDone[broker] && height(broker) > most) {
                best = broker;
                most = height(broker);
            }
        }
        return best;
    }

    private int emptiest(int from, boolean[] isOpen) {
        int best = Slots.NONE;
        long least = stage.isAimed() ? 0 : Long.MAX_VALUE;
        for (int to : live) {
            if (isOpen[to] && height(to) < least && mayGive(from, to)) {
                best = to;
                least = height(to);
            }
        }
        return best;
    }

    private boolean mayGive(int from, int to) {
        return slots.bytes(from) - slots.bytes(to) > tolerance
                && (stage != Stage.ACROSS_RACKS
                        || (rackExcess[slots.brokers.rack(from)] > tolerance
                                && rackExcess[slots.brokers.rack(to)] < 0));
    }

    private void transfer(int slot, int to) {
        rackExcess[slots.brokers.rack(slots.holder(slot))] -= size(slot);
        rackExcess[slots.brokers.rack(to)] += size(slot);
        slots.move(slot, to);
    }

    private long size(int slot) {
        return slots.size(slots.partition(slot));
    }

    /** The most bytes whose transfer still brings the two brokers closer by half the tolerance. */
    private long limit(int from, int to) {
        return slots.bytes(from) - slots.bytes(to) - tolerance / 2 - 1;
    }

    /**
     * Prefers a replica that is copied anyway, then the largest that takes neither broker past its target, else the
     * smallest. Of replicas of about the same size, it takes the one that evens out its topic most.
     */
    private boolean move(int from, int to) {
        long limit = limit(from, to);
        long wanted = Math.min(excess(from), -excess(to));
        wanted = wanted > 0 ? wanted + tolerance / 2 : limit / 2;
        long largest = stage.isAimed() ? Math.min(limit, wanted) : limit;
        int count = samples.start(from);
        int best = Slots.NONE;
        long bestScore = Long.MIN_VALUE;
        int bestGain = 0;
        for (int i = 0; i < count && (i < SAMPLE || best == Slots.NONE); i++) {
            int slot = samples.next();
            long size = slots.mayMove(slot, to) ? size(slot) : 0;
            if (size > 0 && size <= largest) {
                long score = (size <= wanted ? sizeClass(size) : -size) - 2 * limit * addedCopies(slot, to);
                if (score >= bestScore) {
                    int gain = slots.topicCount(slot, from) - slots.topicCount(slot, to);
                    if (score > bestScore || gain > bestGain) {
                        best = slot;
                        bestScore = score;
                        bestGain = gain;
                    }
                }
            }
        }
        if (best != Slots.NONE) {
            transfer(best, to);
        }
        return best != Slots.NONE;
    }

    private static long sizeClass(long size) {
        return size & -Math.max(1, Long.highestOneBit(size) >> (SIZE_CLASS_BITS - 1));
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
            transfer(out, to);
            transfer(back, from);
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
