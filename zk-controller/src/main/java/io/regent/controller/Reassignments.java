package io.regent.controller;

import io.regent.controller.decision.Decision;
import io.regent.controller.decision.WriteLimits;
import io.regent.controller.decision.ZnodeChanges;
import io.regent.controller.event.ControllerRequests;
import io.regent.controller.event.ControllerResponse;
import io.regent.controller.event.ErrorCode;
import io.regent.controller.event.Event;
import io.regent.controller.event.Outcome;
import io.regent.metadata.Assignment;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionSet;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.znode.ReassignPartitionsZnode;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Reassignments (KIP-455): started, replaced and cancelled by clients or by {@code /admin/reassign_partitions}. Pure.
 *
 * <p>A reassignment's whole state is in the topic's znode, so a new term can resume it: the replicas are the target, followed by
 * those to be removed. {@link PartitionStateDecider} completes it when all target replicas are in the ISR.
 */
record Reassignments(ControllerSettings settings, Term term) {

    /** The most bytes of a partition's number and brackets in each of the three parts of a topic's znode. */
    private static final int PARTITION_BYTES = 3 * 14;

    /** The most bytes of a broker id and its comma. */
    private static final int ID_BYTES = 11;

    /** A client requested reassignments, or to cancel some. They replace those that run. */
    Decision requested(ClusterImage now, ControllerRequests.AlterReassignments request) {
        DecisionBuilder builder = new DecisionBuilder(now, term);
        Step step = new Step(new PartitionStateDecider(builder, settings), now);
        SortedMap<PartitionId, Outcome> results = new TreeMap<>();
        request.targets().forEach((partition, target) -> results.put(partition, step.alter(partition, target)));
        return builder.build(new ControllerResponse.ReassignmentsAltered(results));
    }

    /** A client listed the running reassignments. */
    Decision listed(ClusterImage now, ControllerRequests.ListReassignments request) {
        SortedMap<PartitionId, Assignment> running = new TreeMap<>();
        Consumer<PartitionId> list = partition -> {
            Assignment assignment = now.assignment(partition);
            if (assignment.isReassigning()) {
                running.put(partition, assignment);
            }
        };
        request.partitions()
                .ifPresentOrElse(
                        named -> named.forEach(list),
                        () -> PartitionSet.ofAll(now).forEach(list));
        return new DecisionBuilder(now, term).build(new ControllerResponse.ReassignmentsListed(running));
    }

    /** A tool wrote {@code /admin/reassign_partitions}, or a write to it was seen. Its targets replace those of running reassignments. */
    Decision observed(ClusterImage now, Event.ReassignmentsObserved event) {
        if (!event.orders().isNewerThan(now.reassignmentZnode())) {
            return new DecisionBuilder(now, term).build();
        }
        ClusterImage asZooKeeperHolds =
                now.edit().setRequestedReassignments(event.orders()).image();
        DecisionBuilder builder = new DecisionBuilder(asZooKeeperHolds, term);
        startRequested(builder, new PartitionStateDecider(builder, settings), asZooKeeperHolds);
        return builder.build();
    }

    /** Starts the znode's reassignments that are not running yet. Invalid ones are logged, and dropped at the end of the step. */
    static void startRequested(DecisionBuilder builder, PartitionStateDecider decider, ClusterImage image) {
        Step step = new Step(decider, image);
        WarningList warnings = new WarningList();
        image.requestedReassignments()
                .ifPresent(orders -> orders.forEach((partition, target) -> {
                    Outcome outcome = step.alter(partition, Optional.of(target));
                    if (!outcome.isOk()) {
                        warnings.add("ignoring the reassignment of " + partition + " to " + target + " requested in "
                                + ReassignPartitionsZnode.PATH + ": " + outcome.message());
                    }
                }));
        warnings.addTo(builder);
    }

    /** A step under construction; it handles each partition once. */
    private static final class Step {
        private final PartitionStateDecider decider;
        private final ClusterImage now;
        private final Map<String, Integer> znodeBytes = new HashMap<>();

        Step(PartitionStateDecider decider, ClusterImage now) {
            this.decider = decider;
            this.now = now;
        }

        Outcome alter(PartitionId partition, Optional<Replicas> target) {
            Assignment current = now.assignment(partition);
            Outcome outcome = target.map(replicas -> checkTarget(now, current, replicas))
                    .orElseGet(() -> checkCancel(partition, current));
            Assignment next = current.reassignTo(target.orElse(current.origin()));
            if (outcome.isOk()) {
                outcome = checkPartition(now, partition, next);
            }
            if (!outcome.isOk() || next.equals(current)) {
                return outcome;
            }
            if (!fits(partition, next)) {
                return invalid("The znode of topic '" + partition.topic()
                        + "' would grow too large; reassign fewer of its partitions at once.");
            }
            decider.reassign(partition, next);
            return outcome;
        }

        /** Whether the topic's znode still fits with what this step adds to it, by a conservative estimate. */
        private boolean fits(PartitionId partition, Assignment next) {
            int before = znodeBytes.computeIfAbsent(
                    partition.topic(),
                    name -> ZnodeChanges.topicBytes(now.topic(name).orElseThrow()));
            int ids = next.replicas().size()
                    + next.adding().size()
                    + next.removing().size();
            int after = before + PARTITION_BYTES + ids * ID_BYTES;
            if (after > WriteLimits.MAX_ZNODE_BYTES) {
                return false;
            }
            znodeBytes.put(partition.topic(), after);
            return true;
        }
    }

    private static Outcome checkTarget(ClusterImage now, Assignment current, Replicas target) {
        if (target.isEmpty()) {
            return invalid("Empty replica list specified in partition reassignment.");
        }
        if (target.hasDuplicates()) {
            return invalid("Duplicate replica ids in partition reassignment replica list: " + target + ".");
        }
        if (target.stream().anyMatch(id -> id < 0)) {
            return invalid("Invalid broker id in replica list: " + target + ".");
        }
        Replicas dead = current.reassignTo(target).adding().filter(id -> !now.isLive(id));
        return dead.isEmpty()
                ? Outcome.OK
                : invalid("Replica assignment has brokers that are not alive. Replica list: " + target + ", not alive: "
                        + dead + ".");
    }

    private static Outcome checkCancel(PartitionId partition, Assignment current) {
        return current.isReassigning()
                ? Outcome.OK
                : Outcome.refused(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS, partition + " is not being reassigned.");
    }

    private static Outcome checkPartition(ClusterImage now, PartitionId partition, Assignment next) {
        if (now.isBeingDeleted(partition.topic())) {
            return Outcome.refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "The topic is being deleted.");
        }
        if (!now.assignment(partition).exists()) {
            return Outcome.refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "The partition does not exist.");
        }
        PartitionState state = now.state(partition);
        if (state.isUnreadable()
                && !next.replicas().containsAll(now.assignment(partition).replicas())) {
            return invalid(
                    "The state of " + partition
                            + " cannot be read, so the replicas that this removes may be the only ones in the ISR. Repair its znode first.");
        }
        if (state.exists() && state.isr().stream().noneMatch(next.replicas()::contains)) {
            // As in KRaft: all replicas that have every acknowledged record would be removed.
            return invalid("None of the replicas " + next.replicas() + " is in the ISR " + state.isr()
                    + ": acknowledged records would be lost.");
        }
        Replicas removed = state.isr().without(next.replicas());
        Replicas kept = state.isr().without(removed);
        if (!removed.isEmpty() && now.claims(partition).doubtful().containsAll(kept) && state.exists()) {
            return invalid("The replicas " + kept + " did not stop cleanly, so the replicas " + removed
                    + " may have acknowledged records that they lack. Wait until " + partition + " has a leader.");
        }
        return Outcome.OK;
    }

    private static Outcome invalid(String message) {
        return Outcome.refused(ErrorCode.INVALID_REPLICA_ASSIGNMENT, message);
    }
}
