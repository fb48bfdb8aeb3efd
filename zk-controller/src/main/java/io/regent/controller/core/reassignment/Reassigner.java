package io.regent.controller.core.reassignment;

import io.regent.controller.core.decision.DecisionBuilder;
import io.regent.controller.core.decision.WriteLimits;
import io.regent.controller.core.decision.ZnodeChanges;
import io.regent.controller.core.event.ErrorCode;
import io.regent.controller.core.event.Outcome;
import io.regent.controller.core.leadership.PartitionStateDecider;
import io.regent.controller.core.leadership.RestartCheck;
import io.regent.controller.core.topic.ReplicaLists;
import io.regent.metadata.Assignment;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.TieredPlacement;
import io.regent.metadata.TopicImage;
import io.regent.metadata.znode.FormerOrdersZnode;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Checks and makes the changes of reassignments in one step, each partition once. Used by one thread, for one step. */
public final class Reassigner {

    /** The most bytes of a partition's number and brackets in each of the three parts of a topic's znode. */
    private static final int PARTITION_BYTES = 3 * 14;

    /** The most bytes of a broker id and its comma. */
    private static final int ID_BYTES = 11;

    /**
     * The size limit of the stored former orders: about 5,000 partitions in one commit. Any further partition gets
     * Kafka's replica order if its reassignment is cancelled.
     */
    private static final int MAX_FORMER_ORDER_BYTES = 450_000;

    private final DecisionBuilder builder;
    private final PartitionStateDecider decider;
    private final ClusterImage now;
    private final Map<String, Integer> znodeBytes = new HashMap<>();
    private final SortedMap<PartitionId, Replicas> formerOrders;

    public Reassigner(DecisionBuilder builder, PartitionStateDecider decider, ClusterImage now) {
        this.builder = builder;
        this.decider = decider;
        this.now = now;
        this.formerOrders = new TreeMap<>(now.operations().formerOrders());
    }

    /** @param target empty to cancel the running reassignment */
    public Outcome alter(PartitionId partition, Optional<Replicas> target) {
        Assignment current = now.assignment(partition);
        Outcome outcome =
                target.map(replicas -> checkTarget(now, partition, replicas)).orElseGet(() -> checkCancel(partition));
        if (!outcome.isOk()) {
            // A refused target may have any length, and the next steps take quadratic time in it.
            return outcome;
        }
        Replicas former = formerOrder(partition, current);
        Assignment next = current.reassignTo(target.orElse(former));
        decider.removeCrashed(partition);
        outcome = checkPartition(partition, next);
        if (!outcome.isOk() || next.equals(current)) {
            return outcome;
        }
        Optional<String> unsafe = target.flatMap(replicas -> RestartCheck.whyNotReassign(partition, replicas, now));
        if (unsafe.isPresent()) {
            return invalid(partition + " cannot be reassigned, because " + unsafe.get() + ".");
        }
        if (!fits(partition, next)) {
            return invalid("The znode of topic '" + partition.topic()
                    + "' would grow too large; reassign fewer of its partitions at once.");
        }
        formerOrders.put(partition, former);
        decider.reassign(partition, next);
        return outcome;
    }

    /**
     * Whether a cancellation could restore the partition's old replicas. A reassignment that has reached its target
     * cannot be undone, even by a later term.
     */
    public boolean isCancellable(PartitionId partition) {
        Assignment current = now.assignment(partition);
        return current.isReassigning()
                && !(current.onlyRemoves() && current.target().equals(formerOrders.get(partition)));
    }

    /**
     * Resumes a reassignment that a new term finds with only replicas to remove. If the reassignment has reached its
     * target, the target is recorded as its former order, so that it cannot be cancelled.
     *
     * <p>A reassignment that a Regent controller left running already has a former order. For any other, the ISR shows
     * whether the target was reached, but only now: the removed replicas may join the ISR again.
     *
     * @param isr the ISR as the last term left it
     */
    public void resume(PartitionId partition, Replicas isr) {
        Assignment found = now.assignment(partition);
        Replicas stored = formerOrders.getOrDefault(partition, Replicas.NONE);
        if (found.onlyRemoves() && !stored.hasSameIds(found.origin()) && !stored.equals(found.target())) {
            boolean hasArrived = isr.containsAll(found.target())
                    || (!isr.isEmpty() && found.target().containsAll(isr));
            formerOrders.put(partition, hasArrived ? found.target() : found.origin());
        }
    }

    private Replicas formerOrder(PartitionId partition, Assignment current) {
        Replicas stored = formerOrders.getOrDefault(partition, Replicas.NONE);
        return current.isReassigning() && stored.hasSameIds(current.origin()) ? stored : current.origin();
    }

    /**
     * Stores the former orders that a cancellation or {@link #resume} could need, and drops all others. Called last.
     */
    public void finish() {
        SortedMap<PartitionId, Replicas> needed = new TreeMap<>();
        int bytes = 0;
        for (Map.Entry<PartitionId, Replicas> former : formerOrders.entrySet()) {
            if (isNeeded(former.getKey(), former.getValue())) {
                bytes += FormerOrdersZnode.maxBytes(former.getKey(), former.getValue());
                if (bytes > MAX_FORMER_ORDER_BYTES) {
                    break;
                }
                needed.put(former.getKey(), former.getValue());
            }
        }
        builder.edit().setOperations(builder.edit().operations().withFormerOrders(needed));
    }

    /**
     * Whether the former order must stay stored. It stays for an unreadable topic, whose znode may hold a reassignment
     * again once it is repaired.
     */
    private boolean isNeeded(PartitionId partition, Replicas former) {
        Assignment assignment = builder.assignment(partition);
        return assignment.onlyRemoves()
                || (assignment.isReassigning() && !assignment.origin().equals(former))
                || now.topic(partition.topic()).filter(TopicImage::isUnreadable).isPresent();
    }

    /** Whether the topic's znode still fits with what this step adds to it, by a conservative estimate. */
    private boolean fits(PartitionId partition, Assignment next) {
        int before = znodeBytes.computeIfAbsent(
                partition.topic(),
                name -> ZnodeChanges.topicBytes(now.topic(name).orElseThrow()));
        int ids =
                next.replicas().size() + next.adding().size() + next.removing().size();
        int after = before + PARTITION_BYTES + ids * ID_BYTES;
        if (after > WriteLimits.MAX_ZNODE_BYTES) {
            return false;
        }
        znodeBytes.put(partition.topic(), after);
        return true;
    }

    private static Outcome checkTarget(ClusterImage now, PartitionId partition, Replicas target) {
        Assignment current = now.assignment(partition);
        if (target.isEmpty()) {
            return invalid("Empty replica list specified in partition reassignment.");
        }
        if (target.hasDuplicates()) {
            return invalid("Duplicate replica ids in partition reassignment replica list: " + target + ".");
        }
        if (target.stream().anyMatch(id -> id < 0)) {
            return invalid("Invalid broker id in replica list: " + target + ".");
        }
        Optional<String> fault = ReplicaLists.faultOfNewReplicas(
                target.without(current.replicas()).toList(), now, TieredPlacement.unfitBrokers(now, partition));
        if (fault.isPresent()) {
            return invalid(fault.get());
        }
        Replicas dead = target.without(current.origin()).filter(id -> !now.isLive(id));
        return dead.isEmpty()
                ? Outcome.OK
                : invalid("Replica assignment has brokers that are not alive. Replica list: " + target + ", not alive: "
                        + dead + ".");
    }

    private Outcome checkCancel(PartitionId partition) {
        if (isCancellable(partition)) {
            return Outcome.OK;
        }
        Assignment current = now.assignment(partition);
        return Outcome.refused(
                ErrorCode.NO_REASSIGNMENT_IN_PROGRESS,
                current.isReassigning()
                        ? partition + " has arrived at " + current.target() + "; to keep " + current.removing()
                                + ", reassign it."
                        : partition + " is not being reassigned.");
    }

    private Outcome checkPartition(PartitionId partition, Assignment next) {
        if (now.isBeingDeleted(partition.topic())) {
            return Outcome.refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "The topic is being deleted.");
        }
        if (!now.assignment(partition).exists()) {
            return Outcome.refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "The partition does not exist.");
        }
        PartitionState state = builder.state(partition);
        if (state.isUnreadable()
                && !next.replicas().containsAll(now.assignment(partition).replicas())) {
            return invalid(
                    "The state of " + partition
                            + " cannot be read, so the replicas that this removes may be the only ones in the ISR. Repair its znode first.");
        }
        if (builder.edit().comparison(partition).isPresent()
                && !next.replicas().containsAll(now.assignment(partition).replicas())) {
            return invalid("The logs of " + partition + " are being compared, and the replicas that this removes may"
                    + " have records that the others lack. Try again when it has a leader.");
        }
        if (state.exists() && state.isr().stream().noneMatch(next.replicas()::contains)) {
            // As in KRaft: all replicas that have every acknowledged record would be removed.
            return invalid("None of the replicas " + next.replicas() + " is in the ISR " + state.isr()
                    + ": acknowledged records would be lost.");
        }
        return Outcome.OK;
    }

    private static Outcome invalid(String message) {
        return Outcome.refused(ErrorCode.INVALID_REPLICA_ASSIGNMENT, message);
    }
}
