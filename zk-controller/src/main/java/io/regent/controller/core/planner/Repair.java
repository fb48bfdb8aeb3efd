package io.regent.controller.core.planner;

import io.regent.controller.core.plan.MoveState;
import io.regent.controller.core.planner.Layout.State;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import io.regent.metadata.TieredPlacement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/**
 * The planner's first step. It gives each partition its replication factor, on brokers that may keep it and spread over
 * the racks, with the fewest copies. It releases the slots that the later steps may move, and reports the partitions
 * that must stay as they are.
 */
final class Repair {

    private final Slots slots;
    private final Brokers brokers;
    private final List<Layout.Partition> partitions;
    private final Goal goal;
    private final boolean bySize;
    private final Problems problems;
    private final BitSet reorderable = new BitSet();
    private final int[] inRack;

    Repair(Slots slots, List<Layout.Partition> partitions, Goal goal, boolean bySize, Problems problems) {
        this.slots = slots;
        this.brokers = slots.brokers;
        this.partitions = partitions;
        this.goal = goal;
        this.bySize = bySize;
        this.problems = problems;
        this.inRack = new int[brokers.count()];
    }

    /** @return the partitions whose preferred leader may change */
    BitSet run() {
        List<Integer> toPlace = new ArrayList<>();
        boolean isSelected = false;
        for (int p = 0; p < partitions.size(); p++) {
            String topic = partitions.get(p).id().topic();
            if (p == 0 || !topic.equals(partitions.get(p - 1).id().topic())) {
                isSelected = goal.topics().test(topic);
            }
            if (isSelected && (!goal.onlyNeeded() || mustChange(p)) && admit(p)) {
                if (mustChange(p) || sharesRack(p)) {
                    toPlace.add(p);
                } else {
                    release(p);
                }
            }
        }
        // Large partitions go first, while the disks have the most room and small ones can still even out the rest.
        toPlace.sort(Comparator.comparingLong(p -> -slots.size(p)));
        toPlace.forEach(this::place);
        return reorderable;
    }

    private int factor(int p) {
        return goal.replicationFactor().orElse(slots.originCount(p));
    }

    private int countIn(int p, State state) {
        int count = 0;
        for (int i = 0; i < slots.originCount(p); i++) {
            count += brokers.state(slots.origin(p, i)) == state ? 1 : 0;
        }
        return count;
    }

    private boolean mustLeave(int p) {
        return countIn(p, State.DRAINED) + countIn(p, State.DEAD) > 0 || hasFailedDirectory(p) || isOnUnfitBroker(p);
    }

    private boolean isOnUnfitBroker(int p) {
        Layout.Partition partition = partitions.get(p);
        return !partition.unfit().isEmpty() && partition.unfit().stream().anyMatch(partition.replicas()::contains);
    }

    private boolean hasFailedDirectory(int p) {
        Layout.Partition partition = partitions.get(p);
        return !partition.offline().isEmpty() && partition.offline().stream().anyMatch(partition.replicas()::contains);
    }

    private boolean mustChange(int p) {
        return factor(p) != slots.originCount(p) || mustLeave(p);
    }

    private boolean sharesRack(int p) {
        for (int i = 1; i < slots.originCount(p) && brokers.hasRacks(); i++) {
            if (slots.inRackOf(p, slots.origin(p, i)) > 1) {
                return true;
            }
        }
        return false;
    }

    /** Whether the partition may move; if not, the reason is reported. */
    private boolean admit(int p) {
        Optional<String> reason = partitions.get(p).pinned().or(() -> unavailable(p));
        if (reason.isEmpty()) {
            reorderable.set(p, !goal.onlyNeeded() && !mustLeave(p));
            reason = tooFewBrokers(p).or(() -> unsafe(p));
        }
        reason.ifPresent(text -> report(p, "cannot be moved", text));
        return reason.isEmpty();
    }

    private Optional<String> unavailable(int p) {
        if (countIn(p, State.ABSENT) > 0) {
            return Optional.of(
                    "one of its brokers is down, but in maintenance or not due for healing; plan again when it is back");
        }
        return countIn(p, State.DEAD) == slots.originCount(p)
                        && partitions
                                .get(p)
                                .replicas()
                                .containsAll(partitions.get(p).origin())
                ? Optional.of("it has no live replica to copy from; start one of its brokers")
                : Optional.empty();
    }

    private Optional<String> tooFewBrokers(int p) {
        Replicas unfit = partitions.get(p).unfit();
        Replicas unusable = unfit.filter(id -> brokers.isLive(brokers.numberOf(id))
                || partitions.get(p).replicas().contains(id));
        int available = brokers.live().length
                + countIn(p, State.FROZEN)
                - partitions
                        .get(p)
                        .offline()
                        .union(unusable)
                        .filter(id -> brokers.mayKeep(brokers.numberOf(id)))
                        .size();
        return factor(p) > available
                ? Optional.of("it needs " + factor(p) + " brokers, but only " + available + " can hold it"
                        + (unfit.isEmpty()
                                ? "; add brokers"
                                : ", since " + TieredPlacement.reason(unfit) + "; add brokers of Kafka")
                        + " or choose a lower replication factor")
                : Optional.empty();
    }

    /**
     * Why moving the partition would violate {@code min.insync.replicas}. The check assumes that all target brokers are
     * new, since the later steps may move any replica.
     */
    private Optional<String> unsafe(int p) {
        Layout.Partition partition = partitions.get(p);
        if (Math.min(factor(p), slots.originCount(p)) >= partition.minIsr()) {
            return Optional.empty();
        }
        Replicas elsewhere = Replicas.of(IntStream.range(-factor(p), 0).toArray());
        return MoveState.violatesMinIsr(partition.replicas(), elsewhere, partition.minIsr());
    }

    private void report(int p, String unchanged, String reason) {
        String outcome = mustLeave(p)
                ? "cannot leave "
                        + (isOnUnfitBroker(p)
                                ? "Regent's brokers"
                                : hasFailedDirectory(p) ? "failed log directories" : "drained or dead brokers")
                : mustChange(p) ? "cannot get replication factor " + factor(p) : unchanged;
        problems.add(partitions.get(p).id(), outcome, reason, mustChange(p));
    }

    /** Places all replicas of the partition or none, since a move never ends while its target names a dead broker. */
    private void place(int p) {
        for (int slot = slots.first(p); slot < slots.end(p); slot++) {
            slots.put(slot, Slots.NONE);
        }
        Arrays.fill(inRack, 0);
        for (int i = 0; i < factor(p); i++) {
            int broker = next(p);
            if (broker == Slots.NONE) {
                restore(p);
                report(
                        p,
                        "cannot be spread over the racks",
                        "no broker in a suitable rack has room for it; add or free disk space, or give --accept full-disks");
                return;
            }
            slots.put(slots.first(p) + i, broker);
            inRack[brokers.rack(broker)]++;
        }
        reorderable.set(p, !goal.onlyNeeded());
        excludeDroppedForLag(p);
        release(p);
        successors(p).distinct().forEach(successor -> reportSuccessor(p, successor));
    }

    /**
     * The later steps must not exchange a replica that is in sync for a lagging one that a lower replication factor has
     * dropped.
     */
    private void excludeDroppedForLag(int p) {
        if (factor(p) < slots.originCount(p)) {
            Layout.Partition partition = partitions.get(p);
            slots.exclude(
                    p,
                    partition.replicas().without(partition.isr()).filter(id -> !slots.holds(p, brokers.numberOf(id))));
        }
    }

    /** The brokers that the goal names for the partition's replicas. */
    private IntStream successors(int p) {
        return partitions.get(p).replicas().stream()
                .filter(goal.successors()::containsKey)
                .map(id -> brokers.numberOf(goal.successors().get(id)));
    }

    private void reportSuccessor(int p, int successor) {
        String broker = "broker " + brokers.id(successor);
        PartitionId id = partitions.get(p).id();
        if (slots.holds(p, successor) && slots.isCopy(p, successor)) {
            if (factor(p) >= slots.originCount(p)
                    && successors(p).filter(each -> each == successor).count() > 1) {
                problems.add(id, "can move only one replica to " + broker, "the others move to other brokers", false);
            }
            if (brokers.hasRacks() && slots.inRackOf(p, successor) > 1 && !sharedRack(p)) {
                problems.add(
                        id, "will have two replicas in one rack", broker + " is in the rack of another replica", false);
            }
        } else if (partitions.get(p).unfit().contains(brokers.id(successor))) {
            problems.add(
                    id,
                    "cannot move to " + broker,
                    TieredPlacement.reason(Replicas.of(brokers.id(successor))) + ", so it moves to another one",
                    false);
        } else if (factor(p) >= slots.originCount(p)) {
            problems.add(
                    id,
                    "cannot move to " + broker,
                    slots.isCopy(p, successor)
                            ? "that broker has no room for it, so it moves to another one"
                            : "that broker has it already, so it moves to another one",
                    false);
        }
    }

    /** Whether two of the partition's replicas were in one rack before the plan. */
    private boolean sharedRack(int p) {
        return IntStream.range(0, slots.originCount(p))
                        .map(i -> brokers.rack(slots.origin(p, i)))
                        .distinct()
                        .count()
                < slots.originCount(p);
    }

    private void restore(int p) {
        for (int i = 0; i < slots.end(p) - slots.first(p); i++) {
            slots.put(slots.first(p) + i, i < slots.originCount(p) ? slots.origin(p, i) : Slots.NONE);
        }
    }

    private void release(int p) {
        for (int slot = slots.first(p); slot < slots.first(p) + factor(p); slot++) {
            int broker = slots.holder(slot);
            // With a lower replication factor, a replica may still change places with one that is dropped.
            boolean isFree = slots.isCopy(p, broker)
                    ? successors(p).noneMatch(successor -> successor == broker)
                    : !goal.onlyNeeded() || factor(p) < slots.originCount(p);
            if (brokers.isLive(broker) && isFree && !isBeingAdded(p, broker)) {
                slots.release(slot);
            }
        }
    }

    /**
     * Whether a reassignment has begun this copy. The partition may need the copy to accept writes, so balancing must
     * not move it.
     */
    private boolean isBeingAdded(int p, int broker) {
        return !slots.isCopy(p, broker) && !partitions.get(p).origin().contains(brokers.id(broker));
    }

    /**
     * Chooses the broker for the partition's next replica, from a rack with the fewest replicas so far. A broker that
     * already has the partition is preferred.
     */
    private int next(int p) {
        int kept = bestOrigin(p);
        if (!goal.successors().isEmpty() && (kept == Slots.NONE || factor(p) >= slots.originCount(p))) {
            OptionalInt successor = successors(p)
                    .filter(broker -> brokers.isLive(broker) && isNew(p, broker) && slots.fits(p, broker))
                    .findFirst();
            if (successor.isPresent()) {
                return successor.getAsInt();
            }
        }
        if (kept != Slots.NONE && (inRack[brokers.rack(kept)] == 0 || !brokers.hasRacks() || mustKeep(kept))) {
            return kept;
        }
        int fewest = Integer.MAX_VALUE;
        int best = Slots.NONE;
        for (int broker : brokers.live()) {
            int count = inRack[brokers.rack(broker)];
            if (count <= fewest && isNew(p, broker)) {
                if (count < fewest) {
                    fewest = count;
                    best = Slots.NONE;
                }
                if (slots.fits(p, broker) && (best == Slots.NONE || isEmptier(p, broker, best))) {
                    best = broker;
                }
            }
        }
        return kept != Slots.NONE && inRack[brokers.rack(kept)] <= fewest ? kept : best;
    }

    private boolean isNew(int p, int broker) {
        return slots.isCopy(p, broker) && !slots.holds(p, broker) && !slots.isExcluded(p, broker);
    }

    private boolean mustKeep(int broker) {
        return brokers.state(broker) == State.FROZEN || goal.onlyNeeded();
    }

    private int bestOrigin(int p) {
        int best = Slots.NONE;
        for (int i = 0; i < slots.originCount(p); i++) {
            int broker = slots.origin(p, i);
            if (brokers.mayKeep(broker)
                    && !slots.isExcluded(p, broker)
                    && !slots.holds(p, broker)
                    && (best == Slots.NONE || staysBefore(p, broker, best))) {
                best = broker;
            }
        }
        return best;
    }

    private boolean staysBefore(int p, int one, int other) {
        if (brokers.isLive(one) != brokers.isLive(other)) {
            return brokers.isLive(other);
        }
        if (inRack[brokers.rack(one)] != inRack[brokers.rack(other)]) {
            return inRack[brokers.rack(one)] < inRack[brokers.rack(other)];
        }
        Replicas isr = partitions.get(p).isr();
        if (isr.contains(brokers.id(one)) != isr.contains(brokers.id(other))) {
            return isr.contains(brokers.id(one));
        }
        return other != slots.origin(p, 0) && isEmptier(p, one, other);
    }

    private boolean isEmptier(int p, int one, int other) {
        long difference = !bySize
                ? slots.topicCount(slots.first(p), one) - slots.topicCount(slots.first(p), other)
                : slots.size(p) > 0 ? slots.bytes(one) - slots.bytes(other) : 0;
        return difference != 0 ? difference < 0 : slots.count(one) < slots.count(other);
    }
}
