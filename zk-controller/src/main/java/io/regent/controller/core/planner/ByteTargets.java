package io.regent.controller.core.planner;

import java.util.stream.IntStream;

/**
 * The bytes that each live broker would hold if partitions could be cut at will. That is the mean, unless the spread of
 * each partition over the racks keeps a large rack below it or a small one above it.
 */
final class ByteTargets {

    private final Brokers brokers;
    private final int[] members;
    private final long[] least;
    private final long[] most;
    private final long level;

    /** @param slots after {@link Repair} */
    ByteTargets(Slots slots) {
        brokers = slots.brokers;
        members = new int[brokers.count()];
        least = new long[brokers.count()];
        most = new long[brokers.count()];
        long total = 0;
        for (int broker : brokers.live()) {
            members[brokers.rack(broker)]++;
            total += slots.bytes(broker);
        }
        long[] bytesByDepth = bytesByDepth(slots);
        for (int rack = 0; rack < members.length; rack++) {
            for (int depth = 1; depth < bytesByDepth.length; depth++) {
                least[rack] += bytesByDepth[depth] * Math.min(depth - 1, members[rack]);
                most[rack] += bytesByDepth[depth] * Math.min(depth, members[rack]);
            }
        }
        level = levelFor(total);
    }

    /** The sizes of the partitions, summed by their {@link Slots#depth}. */
    private long[] bytesByDepth(Slots slots) {
        long[] bytes = new long[brokers.count() + 1];
        for (int p = 0; p < slots.partitionCount(); p++) {
            bytes[slots.depth(p)] += slots.size(p);
        }
        return bytes;
    }

    /** The lowest load of unconstrained brokers at which the cluster holds these bytes. */
    private long levelFor(long total) {
        long low = 0;
        long high = total;
        while (low < high) {
            long middle = low + (high - low) / 2;
            if (IntStream.of(brokers.live())
                            .mapToDouble(broker -> at(middle, broker))
                            .sum()
                    < total) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private long at(long load, int broker) {
        int rack = brokers.rack(broker);
        return Math.clamp(load, least[rack] / members[rack], Math.ceilDiv(most[rack], members[rack]));
    }

    long of(int liveBroker) {
        return at(level, liveBroker);
    }
}
