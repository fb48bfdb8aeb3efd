package io.regent.controller.core.leadership;

import io.regent.controller.core.decision.ControllerSettings;
import io.regent.controller.core.decision.DecisionBuilder;
import io.regent.controller.core.decision.ElectedLeader;
import io.regent.controller.core.decision.Reason;
import io.regent.metadata.Assignment;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Operations;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicImage;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * Decides a partition's state after brokers or replicas came or went: its leader if it needs another one, its ISR if
 * members are gone, and whether its reassignment is complete. Used by one thread, for one step, after the builder has
 * the new brokers.
 */
public final class PartitionStateDecider {

    private final DecisionBuilder builder;
    private final ControllerSettings settings;
    private final ClusterImage image;
    private final Restarts restarts;
    private final RuleOutcomes outcomes = new RuleOutcomes();
    /** ISRs whose members are all online, each with its replica list. */
    private final Map<Replicas, Replicas> onlineIsrs = new HashMap<>();

    /** Begins with the image that the builder has, in a step in which no broker has restarted. */
    public PartitionStateDecider(DecisionBuilder builder, ControllerSettings settings) {
        this(builder, settings, Restarts.NONE);
    }

    public PartitionStateDecider(DecisionBuilder builder, ControllerSettings settings, Restarts restarts) {
        this.builder = builder;
        this.settings = settings;
        this.image = builder.image();
        this.restarts = restarts;
    }

    /** Decides one partition. Skips those that need nothing, and topics that are being deleted. */
    public void decide(PartitionId partition) {
        Replicas replicas = builder.assignment(partition).replicas();
        if (replicas.isEmpty() || image.isBeingDeleted(partition.topic())) {
            builder.endComparison(partition);
            return;
        }
        PartitionState state = builder.state(partition);
        if (state.isUnreadable()) {
            return;
        }
        AbandonedReplicas.restart(partition, builder.assignment(partition), image)
                .ifPresent(next -> {
                    builder.edit().setAssignment(partition, next);
                    builder.warnOfPartition(
                            "Partition " + partition + " starts empty on broker " + next.preferredLeader()
                                    + ", because all of its replicas " + replicas + " were abandoned.");
                });
        if (!state.exists()) {
            new ElectionRules(builder, image, partition).create();
        } else {
            decideLeaderAndIsr(partition);
        }
        progress(partition);
        if (builder.state(partition).hasLeader()) {
            AbandonedReplicas.endOfReassignment(builder.assignment(partition), image)
                    .ifPresent(next -> reassign(partition, next));
        }
    }

    /** Crashed members leave the ISR before a reassignment is checked, or it could keep only their logs. */
    public void removeCrashed(PartitionId partition) {
        if (restarts.hasCrashes() && builder.state(partition).exists() && !image.isBeingDeleted(partition.topic())) {
            decideLeaderAndIsr(partition);
        }
    }

    private void decideLeaderAndIsr(PartitionId partition) {
        PartitionState before = builder.edit().base().state(partition);
        // A step may decide a partition several times. A broker that it has just elected must not count as crashed
        // again.
        boolean isFirst = restarts.hasCrashes() && builder.state(partition).equals(before);
        new ElectionRules(builder, image, partition).apply(isFirst ? restarts : Restarts.NONE, outcomes);
        PartitionState after = builder.state(partition);
        if (!after.hasLeader()) {
            new ElectionRules(builder, image, partition).electByLogs(settings, false);
        } else if (after.equals(before)) {
            new EpochRenewal(builder, image, restarts).renewIfNeeded(partition, after);
        }
    }

    /**
     * Whether {@link #decide} would certainly leave this partition as it is. A quick check that may return false
     * negatives.
     */
    public boolean isSettled(TopicImage topic, int partition) {
        PartitionState state = topic.state(partition);
        Assignment assignment = topic.assignment(partition);
        return state.hasLeader()
                && state.exists()
                && state.isr().contains(state.leader())
                && !assignment.isReassigning()
                && isOnline(state.isr(), assignment.replicas());
    }

    /**
     * Whether all members of the ISR are replicas and are online. A positive result is cached, since a cluster has few
     * distinct ISRs.
     */
    private boolean isOnline(Replicas isr, Replicas replicas) {
        if (replicas.equals(onlineIsrs.get(isr))) {
            return true;
        }
        boolean online = !image.hasFailedLogDirectory()
                && replicas.containsAll(isr)
                && isr.stream().allMatch(image::isLive)
                && replicas.stream().noneMatch(restarts::hasCrashed);
        if (online) {
            onlineIsrs.put(isr, replicas);
        }
        return online;
    }

    /** Completes a partition's reassignment if all target replicas are in sync. */
    public void progress(PartitionId partition) {
        Assignment assignment = builder.assignment(partition);
        if (assignment.isReassigning() && endsNow(partition, assignment)) {
            reassign(partition, assignment);
        }
    }

    /** Whether a reassignment ends in this step. One that must first wait for its leader is left to a handover. */
    private boolean endsNow(PartitionId partition, Assignment assignment) {
        if (!isComplete(partition, assignment)) {
            return false;
        }
        PartitionState state = builder.state(partition);
        boolean waits = assignment.removing().contains(state.leader()) && PlannedChanges.needsProposal(image, state);
        if (waits) {
            builder.markArrived(partition);
        }
        return !waits;
    }

    /**
     * Returns the state with which a reassignment can end now. A broker that is passed over leads only if no other can.
     */
    Optional<ElectedLeader> completion(PartitionId partition, Set<Integer> passedOver) {
        Assignment assignment = builder.assignment(partition);
        if (!assignment.isReassigning() || !isComplete(partition, assignment)) {
            return Optional.empty();
        }
        Replicas order = leaderOrder(
                assignment.target().filter(id -> !passedOver.contains(id)).union(assignment.target()));
        return LeaderElection.reassigned(order, builder.state(partition), mayLead(partition), Reason.REASSIGNED);
    }

    /** Ends a reassignment with the leader of its {@link #completion}. */
    void complete(PartitionId partition, int leader) {
        Assignment wanted = builder.assignment(partition);
        assign(
                partition,
                wanted,
                Assignment.of(wanted.target()),
                Replicas.of(leader).union(wanted.target()));
    }

    /**
     * Gives a partition this assignment, or only its target if all target replicas are already in sync. Its leader
     * epoch rises, so that its replicas accept the LeaderAndIsr. Not for topics that are being deleted.
     */
    public void reassign(PartitionId partition, Assignment wanted) {
        Assignment ended = endsNow(partition, wanted) ? Assignment.of(wanted.target()) : wanted;
        assign(partition, wanted, ended, leaderOrder(ended.replicas()));
    }

    private void assign(PartitionId partition, Assignment wanted, Assignment ended, Replicas leaderOrder) {
        if (wanted.onlyRemoves() && !ended.isReassigning()) {
            dropFormerOrder(partition);
        }
        Assignment next = ended.withStopping(stopping(partition, ended.replicas()));
        if (!next.equals(builder.assignment(partition))) {
            builder.edit().setAssignment(partition, next);
        }
        PartitionState state = builder.state(partition);
        if (state.isUnreadable()) {
            return;
        }
        if (!state.exists()) {
            new ElectionRules(builder, image, partition).create();
            return;
        }
        Reason reason = next.isReassigning() ? Reason.REASSIGNING : Reason.REASSIGNED;
        LeaderElection.reassigned(leaderOrder, state, mayLead(partition), reason)
                .ifPresent(result -> builder.elect(partition, result));
        decideLeaderAndIsr(partition);
    }

    /**
     * Forgets the former replica order of a completed reassignment. Otherwise the next term would treat the
     * reassignment as still running: see {@code Reassigner.resume}.
     */
    private void dropFormerOrder(PartitionId partition) {
        Operations operations = builder.edit().operations();
        if (operations.formerOrders().containsKey(partition)) {
            SortedMap<PartitionId, Replicas> others = new TreeMap<>(operations.formerOrders());
            others.remove(partition);
            builder.edit().setOperations(operations.withFormerOrders(others));
        }
    }

    /**
     * The replicas that must be stopped when only {@code left} remain. Until it is stopped, a registered broker may
     * continue to lead in an old epoch.
     */
    private Replicas stopping(PartitionId partition, Replicas left) {
        Assignment before = builder.assignment(partition);
        return builder.state(partition).exists()
                ? before.replicas()
                        .union(before.stopping())
                        .without(left)
                        .filter(id -> image.isLive(id) ? image.isReplicaOnline(id, partition) : image.isRegistered(id))
                : Replicas.NONE;
    }

    /** Whether the old replicas can be removed: all target replicas are in sync, and at least one of them may lead. */
    private boolean isComplete(PartitionId partition, Assignment assignment) {
        PartitionState state = builder.state(partition);
        Replicas target = assignment.target();
        return state.hasLeader()
                && state.isr().containsAll(target)
                && target.stream().anyMatch(mayLead(partition));
    }

    /** Decides each partition of these brokers. */
    public void decideAllOf(Set<Integer> brokers) {
        for (int broker : brokers) {
            image.topicsOf(broker).forEach(topic -> {
                for (int number = 0; number < topic.partitionCount(); number++) {
                    Assignment assignment = topic.assignment(number);
                    if (assignment.replicas().contains(broker)) {
                        decide(new PartitionId(topic.name(), number));
                    } else if (assignment.stopping().contains(broker) && !image.isRegistered(broker)) {
                        hasStopped(builder, broker, new PartitionId(topic.name(), number));
                    }
                }
            });
        }
    }

    /** Drops a removed replica from the topic's znode, once its broker has stopped the replica or is gone. */
    public static void hasStopped(DecisionBuilder builder, int broker, PartitionId partition) {
        Assignment assignment = builder.assignment(partition);
        if (assignment.stopping().contains(broker) && !builder.edit().isBeingDeleted(partition.topic())) {
            builder.edit()
                    .setAssignment(
                            partition,
                            assignment.withStopping(assignment.stopping().without(broker)));
        }
    }

    /** Whether a replica may lead after a reassignment. An avoided broker only keeps what it leads already. */
    private IntPredicate mayLead(PartitionId partition) {
        int leader = builder.state(partition).leader();
        return id -> image.isReplicaEligible(id, partition)
                && (id == leader || !image.avoided().contains(id));
    }

    private Replicas leaderOrder(Replicas replicas) {
        return image.marks().leaderOrder(replicas);
    }
}
