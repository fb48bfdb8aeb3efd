package io.regent.controller.core.planner;

import io.regent.metadata.Replicas;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The replicas of all partitions as the planner moves them, with the load that results. Each replica is a slot, and the
 * slots of a partition are consecutive. Partitions are numbered in the order of the layout.
 */
final class Slots {

    /** No broker, or no slot. */
    static final int NONE = -1;

    /** A smaller topic is counted on demand, since a table for each would take more memory than all slots. */
    private static final int SMALLEST_TABULATED_TOPIC = 16;

    final Brokers brokers;

    private final boolean onlyNeeded;

    /** For each partition that has any, the ids of the brokers that can neither keep nor get it. */
    private final Map<Integer, Replicas> excluded = new HashMap<>();

    private final int[] firstOrigin;
    private final int[] origins;
    private final int[] firstSlot;
    private final long[] sizes;
    private final int[] partitions;
    private final int[] holders;
    private final int[] topics;
    private final int[] firstSlotOfTopic;
    private final int[][] topicCounts;
    private final int[] counts;
    private final long[] bytes;
    private final long[] received;

    /** The movable slots of each broker, in the first {@code movableCounts} places, and the place of each slot. */
    private final int[][] movable;

    private final int[] movableCounts;
    private final int[] places;

    /**
     * Each partition starts with its present replicas, and with empty slots up to this replication factor.
     *
     * @param onlyNeeded whether no move of a slot may add a copy
     */
    Slots(Brokers brokers, List<Layout.Partition> all, int replicationFactor, boolean onlyNeeded) {
        this.onlyNeeded = onlyNeeded;
        this.brokers = brokers;
        firstOrigin = new int[all.size() + 1];
        firstSlot = new int[all.size() + 1];
        sizes = new long[all.size()];
        for (int p = 0; p < all.size(); p++) {
            int size = all.get(p).replicas().size();
            firstOrigin[p + 1] = firstOrigin[p] + size;
            firstSlot[p + 1] = firstSlot[p] + Math.max(size, replicationFactor);
            sizes[p] = all.get(p).bytes();
            exclude(p, all.get(p).offline());
            exclude(p, all.get(p).unfit());
        }
        int slots = firstSlot[all.size()];
        origins = new int[firstOrigin[all.size()]];
        partitions = new int[slots];
        topics = new int[slots];
        holders = new int[slots];
        places = new int[slots];
        Arrays.fill(holders, NONE);
        Arrays.fill(places, NONE);
        counts = new int[brokers.count()];
        bytes = new long[brokers.count()];
        received = new long[brokers.count()];
        movable = new int[brokers.count()][0];
        movableCounts = new int[brokers.count()];
        firstSlotOfTopic = IntStream.rangeClosed(0, all.size())
                .filter(p -> p == 0
                        || p == all.size()
                        || !all.get(p).id().topic().equals(all.get(p - 1).id().topic()))
                .map(p -> firstSlot[p])
                .toArray();
        topicCounts = new int[firstSlotOfTopic.length - 1][];
        for (int topic = 0; topic < topicCounts.length; topic++) {
            Arrays.fill(topics, firstSlotOfTopic[topic], firstSlotOfTopic[topic + 1], topic);
            boolean isSmall = firstSlotOfTopic[topic + 1] - firstSlotOfTopic[topic] < SMALLEST_TABULATED_TOPIC;
            topicCounts[topic] = new int[isSmall ? 0 : brokers.count()];
        }
        for (int p = 0; p < all.size(); p++) {
            fill(p, all.get(p).replicas());
        }
    }

    private void fill(int partition, Replicas replicas) {
        Arrays.fill(partitions, first(partition), end(partition), partition);
        for (int i = 0; i < replicas.size(); i++) {
            origins[firstOrigin[partition] + i] = brokers.numberOf(replicas.get(i));
            put(first(partition) + i, origin(partition, i));
        }
    }

    int partitionCount() {
        return sizes.length;
    }

    int slotCount() {
        return holders.length;
    }

    int first(int partition) {
        return firstSlot[partition];
    }

    int end(int partition) {
        return firstSlot[partition + 1];
    }

    int partition(int slot) {
        return partitions[slot];
    }

    long size(int partition) {
        return sizes[partition];
    }

    /** The broker of this slot, or {@link #NONE}. */
    int holder(int slot) {
        return holders[slot];
    }

    int originCount(int partition) {
        return firstOrigin[partition + 1] - firstOrigin[partition];
    }

    /** The broker at this position before the plan. */
    int origin(int partition, int position) {
        return origins[firstOrigin[partition] + position];
    }

    int count(int broker) {
        return counts[broker];
    }

    long bytes(int broker) {
        return bytes[broker];
    }

    boolean isCopy(int partition, int broker) {
        for (int i = firstOrigin[partition]; i < firstOrigin[partition + 1]; i++) {
            if (origins[i] == broker) {
                return false;
            }
        }
        return true;
    }

    boolean holds(int partition, int broker) {
        return occurrences(first(partition), end(partition), broker) > 0;
    }

    /** How many replicas of this slot's topic the broker has. */
    int topicCount(int slot, int broker) {
        int topic = topics[slot];
        return topicCounts[topic].length > 0
                ? topicCounts[topic][broker]
                : occurrences(firstSlotOfTopic[topic], firstSlotOfTopic[topic + 1], broker);
    }

    private int occurrences(int from, int to, int broker) {
        int count = 0;
        for (int slot = from; slot < to; slot++) {
            count += holders[slot] == broker ? 1 : 0;
        }
        return count;
    }

    /** How many replicas of the partition are in this broker's rack. */
    int inRackOf(int partition, int broker) {
        int count = 0;
        for (int slot = first(partition); slot < end(partition); slot++) {
            count += holders[slot] != NONE && brokers.rack(holders[slot]) == brokers.rack(broker) ? 1 : 0;
        }
        return count;
    }

    /** The most replicas that the partition has in one rack. */
    int depth(int partition) {
        int depth = 0;
        for (int slot = first(partition); slot < end(partition); slot++) {
            if (holders[slot] != NONE) {
                depth = Math.max(depth, inRackOf(partition, holders[slot]));
            }
        }
        return Math.min(depth, brokers.count());
    }

    /** In bytes. What a broker loses is not credited, since space is needed before any is freed. */
    long roomLeft(int broker) {
        return Math.max(0, brokers.roomBytes(broker) - received[broker]);
    }

    /** Keeps the partition off the brokers with these ids, such as those that have it in a failed directory. */
    void exclude(int partition, Replicas ids) {
        if (!ids.isEmpty()) {
            excluded.merge(partition, ids, Replicas::union);
        }
    }

    boolean isExcluded(int partition, int broker) {
        return !excluded.isEmpty()
                && excluded.getOrDefault(partition, Replicas.NONE).contains(brokers.id(broker));
    }

    boolean fits(int partition, int broker) {
        if (isExcluded(partition, broker)) {
            return false;
        }
        return brokers.roomBytes(broker) == Long.MAX_VALUE
                || sizes[partition] <= roomLeft(broker)
                || !isCopy(partition, broker);
    }

    /** Whether this live broker can take the slot, with the partition spread over the racks at least as evenly. */
    boolean mayMove(int slot, int to) {
        int partition = partitions[slot];
        int[] racks = brokers.racks();
        int left = racks[holders[slot]];
        int entered = racks[to];
        int surplus = 0;
        for (int other = firstSlot[partition]; other < firstSlot[partition + 1]; other++) {
            int holder = holders[other];
            if (holder == to) {
                return false;
            }
            if (holder != NONE) {
                surplus += racks[holder] == left ? 1 : racks[holder] == entered ? -1 : 0;
            }
        }
        boolean addsNeedlessCopy = onlyNeeded && isCopy(partition, to) && !isCopy(partition, holders[slot]);
        return surplus > 0 && !addsNeedlessCopy && fits(partition, to);
    }

    int movableCount(int broker) {
        return movableCounts[broker];
    }

    int movable(int broker, int place) {
        return movable[broker][place];
    }

    boolean isMovable(int slot) {
        return places[slot] != NONE;
    }

    /** Offers this slot to the balancing steps. */
    void release(int slot) {
        int broker = holders[slot];
        if (movableCounts[broker] == movable[broker].length) {
            movable[broker] = Arrays.copyOf(movable[broker], 2 * movableCounts[broker] + 1);
        }
        places[slot] = movableCounts[broker]++;
        movable[broker][places[slot]] = slot;
    }

    /** Moves a released slot. */
    void move(int slot, int to) {
        int from = holders[slot];
        int last = movable[from][--movableCounts[from]];
        movable[from][places[slot]] = last;
        places[last] = places[slot];
        put(slot, to);
        release(slot);
    }

    /** Gives a slot that is not released to a broker, or to {@link #NONE}. */
    void put(int slot, int broker) {
        account(slot, -1);
        holders[slot] = broker;
        account(slot, 1);
    }

    private void account(int slot, int sign) {
        int broker = holders[slot];
        if (broker == NONE) {
            return;
        }
        long size = sizes[partitions[slot]];
        counts[broker] += sign;
        bytes[broker] += sign * size;
        if (size > 0 && isCopy(partitions[slot], broker)) {
            received[broker] += sign * size;
        }
        if (topicCounts[topics[slot]].length > 0) {
            topicCounts[topics[slot]][broker] += sign;
        }
    }

    /** The partition's brokers: each that stays keeps its position, and a new one takes that of one that leaves. */
    int[] ordered(int partition) {
        int[] ordered = new int[end(partition) - first(partition)];
        int count = 0;
        int copy = nextCopy(partition, first(partition));
        for (int i = 0; i < originCount(partition); i++) {
            if (holds(partition, origin(partition, i))) {
                ordered[count++] = origin(partition, i);
            } else if (copy < end(partition)) {
                ordered[count++] = holders[copy];
                copy = nextCopy(partition, copy + 1);
            }
        }
        for (; copy < end(partition); copy = nextCopy(partition, copy + 1)) {
            ordered[count++] = holders[copy];
        }
        return count == ordered.length ? ordered : Arrays.copyOf(ordered, count);
    }

    private int nextCopy(int partition, int from) {
        int slot = from;
        while (slot < end(partition) && (holders[slot] == NONE || !isCopy(partition, holders[slot]))) {
            slot++;
        }
        return slot;
    }
}
