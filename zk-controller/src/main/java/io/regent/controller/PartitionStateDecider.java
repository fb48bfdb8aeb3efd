package io.regent.controller;

import io.regent.controller.decision.Reason;
import io.regent.metadata.Assignment;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.LeaderClaims;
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
 * Decides a partition's state after brokers or replicas came or went: its leader if it needs another one, its ISR if members
 * are gone, and whether its reassignment is complete. Used by one thread, for one step, after the builder has the new brokers.
 */
final class PartitionStateDecider {

    private final DecisionBuilder builder;
    private final ControllerSettings settings;
    private final ClusterImage image;
    private final Restarts restarts;
    /** ISRs whose members are all online, each with its replica list. */
    private final Map<Replicas, Replicas> onlineIsrs = new HashMap<>();

    /** Begins with the image that the builder has, in a step in which no broker has restarted. */
    PartitionStateDecider(DecisionBuilder builder, ControllerSettings settings) {
        this(builder, settings, Restarts.NONE);
    }

    /**
     * @param restarts these brokers lose their leaders and their places in ISRs. After a clean stop they may lead where no other
     *     member of the ISR can
     */
    PartitionStateDecider(DecisionBuilder builder, ControllerSettings settings, Restarts restarts) {
        this.builder = builder;
        this.settings = settings;
        this.image = builder.image();
        this.restarts = restarts;
    }

    /** Decides one partition. Skips those that need nothing, and topics that are being deleted. */
    void decide(PartitionId partition) {
        Replicas replicas = builder.assignment(partition).replicas();
        if (replicas.isEmpty() || image.isBeingDeleted(partition.topic())) {
            builder.endComparison(partition);
            return;
        }
        PartitionState state = builder.state(partition);
        if (state.isUnreadable()) {
            return;
        }
        builder.checkClaims(partition);
        if (!state.exists()) {
            LeaderElection.first(leaderOrder(replicas), eligible(partition))
                    .ifPresent(first -> builder.elect(partition, first));
        } else if (isLeaderOnline(partition, replicas, state)) {
            shrinkIsr(partition, replicas, state);
        } else {
            elect(partition, replicas, state);
        }
        progress(partition);
        confirmLeader(partition);
    }

    /** Claims that stand only until the leader has responded need a request to it. */
    private void confirmLeader(PartitionId partition) {
        LeaderClaims claims = builder.claims(partition);
        if (!claims.isEmpty()
                && builder.state(partition).hasLeader()
                && !claims.equals(ClaimRules.afterLeaderResponded(claims, image::isSuspected))) {
            builder.querySettings(builder.state(partition).leader());
        }
    }

    /**
     * Whether {@link #decide} would certainly leave this partition as it is. A quick check that may return false negatives.
     */
    boolean isSettled(TopicImage topic, int partition) {
        PartitionState state = topic.state(partition);
        Assignment assignment = topic.assignment(partition);
        return state.hasLeader()
                && state.exists()
                && state.isr().contains(state.leader())
                && !assignment.isReassigning()
                && isOnline(state.isr(), assignment.replicas())
                && (!image.hasClaims()
                        || image.claims(new PartitionId(topic.name(), partition))
                                .isEmpty());
    }

    /** Whether all of the ISR are replicas, and online; computed once for each of the few different lists. */
    private boolean isOnline(Replicas isr, Replicas replicas) {
        if (replicas.equals(onlineIsrs.get(isr))) {
            return true;
        }
        boolean online = !image.hasFailedLogDirectory()
                && replicas.containsAll(isr)
                && isr.stream().allMatch(image::isLive)
                && replicas.stream().noneMatch(restarts::mayInclude);
        if (online) {
            onlineIsrs.put(isr, replicas);
        }
        return online;
    }

    /** Ends a partition's reassignment if all of its target is in sync; else leaves it as it is. */
    void progress(PartitionId partition) {
        Assignment assignment = builder.assignment(partition);
        if (assignment.isReassigning() && isComplete(partition, assignment)) {
            reassign(partition, assignment);
        }
    }

    /**
     * Gives a partition this assignment, or only its target if all target replicas are already in sync. Its leader
     * epoch rises, so that its replicas accept the LeaderAndIsr. Not for topics that are being deleted.
     */
    void reassign(PartitionId partition, Assignment wanted) {
        Assignment ended = isComplete(partition, wanted) ? Assignment.of(wanted.target()) : wanted;
        if (wanted.onlyRemoves() && !ended.isReassigning()) {
            dropFormerOrder(partition);
        }
        Assignment next = ended.withStopping(stopping(partition, ended.replicas()));
        if (!next.equals(builder.assignment(partition))) {
            builder.edit().setAssignment(partition, next);
        }
        PartitionState state = builder.state(partition);
        Replicas replicas = next.replicas();
        if (state.isUnreadable()) {
            return;
        }
        if (!state.exists()) {
            LeaderElection.first(leaderOrder(replicas), eligible(partition))
                    .ifPresent(first -> builder.elect(partition, first));
            return;
        }
        Reason reason = next.isReassigning() ? Reason.REASSIGNING : Reason.REASSIGNED;
        LeaderElection.reassigned(leaderOrder(replicas), state, trusted(partition), online(partition), reason)
                .ifPresentOrElse(result -> builder.elect(partition, result), () -> elect(partition, replicas, state));
    }

    /** With its former order, the next term would take a reassignment that has ended for a running one: see {@link Reassigner#resume}. */
    private void dropFormerOrder(PartitionId partition) {
        Operations operations = builder.edit().operations();
        if (operations.formerOrders().containsKey(partition)) {
            SortedMap<PartitionId, Replicas> others = new TreeMap<>(operations.formerOrders());
            others.remove(partition);
            builder.edit().setOperations(operations.withFormerOrders(others));
        }
    }

    /** The replicas that must be stopped when only these remain: a registered broker may continue to lead in an old epoch. */
    private Replicas stopping(PartitionId partition, Replicas left) {
        Assignment before = builder.assignment(partition);
        return builder.state(partition).exists()
                ? before.replicas()
                        .union(before.stopping())
                        .without(left)
                        .filter(id -> image.isLive(id) ? image.isReplicaOnline(id, partition) : image.isRegistered(id))
                : Replicas.NONE;
    }

    /** Whether the old replicas can be removed: all of the target is in sync, and one of it may lead. */
    private boolean isComplete(PartitionId partition, Assignment assignment) {
        PartitionState state = builder.state(partition);
        Replicas target = assignment.target();
        return state.exists()
                && state.isr().containsAll(target)
                && target.stream().noneMatch(builder.claims(partition).doubtful()::contains)
                && target.stream().anyMatch(eligible(partition));
    }

    /** Decides each partition of these brokers. */
    void decideAllOf(Set<Integer> brokers) {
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

    /** A removed replica leaves the topic's znode, as its broker has stopped it or is gone. */
    static void hasStopped(DecisionBuilder builder, int broker, PartitionId partition) {
        Assignment assignment = builder.assignment(partition);
        if (assignment.stopping().contains(broker) && !builder.edit().isBeingDeleted(partition.topic())) {
            builder.edit()
                    .setAssignment(
                            partition,
                            assignment.withStopping(assignment.stopping().without(broker)));
        }
    }

    /** Elects a leader from the ISR. If there is none, the partition has no leader until its logs are compared. */
    private void elect(PartitionId partition, Replicas replicas, PartitionState state) {
        IntPredicate trusted = trusted(partition);
        Optional<LeaderElection.Result> elected = LeaderElection.clean(
                        leaderOrder(replicas), state, id -> trusted.test(id) && !restarts.includes(id, partition))
                .or(() -> LeaderElection.clean(leaderOrder(replicas), state, trusted));
        if (elected.isPresent()) {
            builder.elect(partition, elected.get());
            return;
        }
        LeaderElection.Result nobody = LeaderElection.nobody(replicas, state);
        if (state.hasLeader() || !nobody.isr().equals(state.isr())) {
            builder.elect(partition, nobody);
        }
        new LongestLogElection(builder, image, settings, partition).advance(false);
    }

    private boolean isLeaderOnline(PartitionId partition, Replicas replicas, PartitionState state) {
        int leader = state.leader();
        return state.hasLeader()
                && replicas.contains(leader)
                && state.isr().contains(leader)
                && online(partition).test(leader);
    }

    private void shrinkIsr(PartitionId partition, Replicas replicas, PartitionState state) {
        Replicas members = state.isr().filter(replicas::contains);
        Replicas isr = members.filter(online(partition));
        if (!isr.equals(state.isr())) {
            Reason reason = members.equals(state.isr()) ? Reason.FOLLOWER_GONE : Reason.ISR_REPAIRED;
            builder.elect(partition, new LeaderElection.Result(state.leader(), isr, state.recovery(), reason));
            if (isr.size() == 1 && !isRegent(state.leader())) {
                builder.edit()
                        .setClaims(
                                partition,
                                ClaimRules.afterShrinkToUnwatchedLeader(
                                        builder.claims(partition), members.filter(image::isSuspected)));
            }
        } else if (mayAddRestarted(partition, replicas, state)) {
            builder.elect(
                    partition,
                    new LeaderElection.Result(state.leader(), isr, state.recovery(), Reason.FOLLOWER_RESTARTED));
        } else if (mayHaveAddedLost(partition, replicas, state)) {
            builder.elect(
                    partition,
                    new LeaderElection.Result(state.leader(), isr, state.recovery(), Reason.ISR_UNCONFIRMED));
        }
    }

    /**
     * Whether a follower that is lost in this step may be in the ISR in ZooKeeper, though not in the image. A leader that writes its ISR
     * itself reports that up to a minute later. The write of the state then fails, and the next term decides on the true ISR.
     */
    private boolean mayHaveAddedLost(PartitionId partition, Replicas replicas, PartitionState state) {
        return replicas.size() > state.isr().size()
                && writesIsrItself(state.leader())
                && replicas.without(state.isr()).stream()
                        .anyMatch(id -> builder.edit().base().isReplicaOnline(id, partition)
                                && !online(partition).test(id));
    }

    private boolean writesIsrItself(int brokerId) {
        return image.broker(brokerId)
                .filter(BrokerRegistration::hasProtocolBefore27)
                .isPresent();
    }

    /**
     * Whether the leader's request to add a follower may still be on its way although the follower has lost records since. Regent's
     * leaders name broker epochs in it (KIP-903); Kafka's do not in ZooKeeper mode.
     */
    private boolean mayAddRestarted(PartitionId partition, Replicas replicas, PartitionState state) {
        return replicas.size() > state.isr().size()
                && replicas.stream()
                        .anyMatch(id ->
                                !state.isr().contains(id) && restarts.includesUnclean(id, partition) && isRegent(id))
                && !isRegent(state.leader());
    }

    private boolean isRegent(int brokerId) {
        return image.broker(brokerId).flatMap(BrokerRegistration::mark).isPresent();
    }

    /** Whether a replica is online and its broker has not restarted. */
    private IntPredicate online(PartitionId partition) {
        return id -> image.isReplicaOnline(id, partition) && !restarts.includes(id, partition);
    }

    /** Whether a replica may lead if it is in the ISR. */
    private IntPredicate trusted(PartitionId partition) {
        Replicas doubtful = builder.claims(partition).doubtful();
        return id -> image.isReplicaEligible(id, partition) && !doubtful.contains(id);
    }

    private IntPredicate eligible(PartitionId partition) {
        return id -> image.isReplicaEligible(id, partition);
    }

    private Replicas leaderOrder(Replicas replicas) {
        return image.marks().leaderOrder(replicas);
    }
}
