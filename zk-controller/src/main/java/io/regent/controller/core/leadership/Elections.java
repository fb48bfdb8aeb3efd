package io.regent.controller.core.leadership;

import io.regent.controller.core.decision.ControllerSettings;
import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.decision.DecisionBuilder;
import io.regent.controller.core.decision.ElectedLeader;
import io.regent.controller.core.decision.Reason;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.decision.WarningList;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerRequests.ElectionType;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.ErrorCode;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.Handover;
import io.regent.controller.core.event.Outcome;
import io.regent.metadata.Assignment;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionSet;
import io.regent.metadata.PartitionState;
import io.regent.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/**
 * Decides the leader elections that clients request, and the periodic return of leadership to preferred replicas. Pure.
 */
public record Elections(ControllerSettings settings, Term term) {

    /** A client requested elections (KIP-183, KIP-460). */
    public Decision requested(ClusterImage now, ControllerRequests.ElectLeaders request) {
        DecisionBuilder builder = new DecisionBuilder(now, term);
        PartitionStateDecider decider = new PartitionStateDecider(builder, settings);
        SortedMap<PartitionId, Outcome> results = new TreeMap<>();
        boolean isPreferred = request.type() == ElectionType.PREFERRED;
        Consumer<PartitionId> elect = partition -> {
            Outcome outcome = isPreferred ? checkPreferred(now, partition) : check(now, partition);
            if (outcome.isOk() && !isPreferred) {
                outcome = electUnclean(builder, now, partition, decider);
            }
            if (request.partitions().isPresent() || outcome.error() != ErrorCode.ELECTION_NOT_NEEDED) {
                results.put(partition, outcome);
            }
        };
        request.partitions()
                .ifPresentOrElse(
                        named -> named.forEach(elect),
                        () -> PartitionSet.ofAll(now).forEach(elect));
        if (isPreferred) {
            List<PartitionId> moving = results.entrySet().stream()
                    .filter(result -> result.getValue().isOk())
                    .map(Map.Entry::getKey)
                    .toList();
            Handovers.begin(builder, settings, new Handover.ElectionRequest(request), moving);
        }
        return builder.build(new ControllerResponse.LeadersElected(results));
    }

    /**
     * A tool wrote {@code /admin/preferred_replica_election}. Elections that are not possible are logged and dropped.
     */
    public Decision observed(ClusterImage now, Event.PreferredElectionsObserved event) {
        DecisionBuilder builder = new DecisionBuilder(now, term);
        WarningList warnings = new WarningList();
        List<PartitionId> moving = new ArrayList<>();
        // The request may name a partition twice, or numbers that are too high for a bit set.
        new TreeSet<>(event.partitions()).forEach(partition -> {
            Outcome outcome = checkPreferred(now, partition);
            if (outcome.isOk()) {
                moving.add(partition);
            } else if (outcome.error() != ErrorCode.ELECTION_NOT_NEEDED) {
                warnings.add("ignoring the preferred leader election of " + partition + " requested in "
                        + event.order().path() + ": " + outcome.message());
            }
        });
        warnings.addTo(builder);
        Handovers.begin(builder, settings, new Handover.ElectionZnode(event.order()), moving);
        return builder.build();
    }

    private static Outcome check(ClusterImage now, PartitionId partition) {
        if (!now.assignment(partition).exists()) {
            return Outcome.refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "The partition does not exist.");
        }
        if (now.isBeingDeleted(partition.topic())) {
            return Outcome.refused(ErrorCode.INVALID_TOPIC, "The topic is being deleted.");
        }
        return Outcome.OK;
    }

    /** Returns OK if the preferred replica does not lead, and can be elected. */
    static Outcome checkPreferred(ClusterImage now, PartitionId partition) {
        Outcome known = check(now, partition);
        if (!known.isOk()) {
            return known;
        }
        Assignment assignment = now.assignment(partition);
        PartitionState state = now.state(partition);
        if (state.leader() == assignment.preferredLeader()) {
            return Outcome.refused(ErrorCode.ELECTION_NOT_NEEDED, "The preferred replica is already the leader.");
        }
        if (now.comparisons().of(partition).isPresent()) {
            return Outcome.refused(
                    ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE,
                    "The partition has no leader until the logs of its replicas are compared.");
        }
        return preferred(now, partition, assignment).isPresent()
                ? Outcome.OK
                : Outcome.refused(
                        ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE,
                        "The preferred replica " + assignment.preferredLeader() + " "
                                + obstacle(now, assignment.preferredLeader(), state));
    }

    private static String obstacle(ClusterImage now, int preferred, PartitionState state) {
        if (now.marks().isInMaintenance(preferred)) {
            return "is in maintenance.";
        }
        return now.avoided().contains(preferred)
                ? "has no working connection to the controller, or has hung repeatedly."
                : "is offline, shutting down or not in the ISR " + state.isr() + ".";
    }

    /** OK is also returned while a log comparison is still running; see {@link PendingElections}. */
    private Outcome electUnclean(
            DecisionBuilder builder, ClusterImage now, PartitionId partition, PartitionStateDecider decider) {
        PartitionState state = now.state(partition);
        if (state.hasLeader() && now.isLive(state.leader())) {
            return Outcome.refused(
                    ErrorCode.ELECTION_NOT_NEEDED, "Broker " + state.leader() + " is already the leader.");
        }
        decider.decide(partition);
        if (state.exists() && !now.isLive(builder.state(partition).leader()) && hasLiveReplica(now, partition)) {
            PartitionState decided = builder.state(partition);
            if (decided.hasLeader()) {
                // The operator replaces a suspected leader, which may be alive.
                builder.elect(
                        partition,
                        new ElectedLeader(
                                PartitionState.NO_LEADER,
                                decided.isr(),
                                decided.recovery(),
                                Reason.NO_ELIGIBLE_REPLICA));
            }
            new ElectionRules(builder, now, partition).electByLogs(settings, true);
            // The new leader may be all that a reassignment waited for.
            decider.progress(partition);
        }
        return now.isLive(builder.state(partition).leader())
                        || builder.edit().comparison(partition).isPresent()
                ? Outcome.OK
                : PendingElections.noReplicaAvailable(now, partition);
    }

    private static boolean hasLiveReplica(ClusterImage now, PartitionId partition) {
        return now.assignment(partition).replicas().stream().anyMatch(id -> now.isReplicaEligible(id, partition));
    }

    /** The election of the preferred replica, if it is possible. */
    public static Optional<ElectedLeader> preferred(ClusterImage now, PartitionId partition, Assignment assignment) {
        PartitionState state = now.state(partition);
        return state.exists()
                ? LeaderElection.preferred(assignment.replicas(), state, mayTakeOver(now, partition))
                : Optional.empty();
    }

    /** Whether a member of the ISR may replace a leader that is still serving. */
    static IntPredicate mayTakeOver(ClusterImage now, PartitionId partition) {
        return id -> now.isReplicaEligible(id, partition)
                && !now.marks().isInMaintenance(id)
                && !now.avoided().contains(id);
    }

    /**
     * How many partitions have a given broker as their preferred leader, and which of those partitions other brokers
     * lead.
     */
    private static final class Preference {
        private final List<PartitionId> ledElsewhere = new ArrayList<>();
        private long preferredCount;

        boolean isImbalanced(int percentage) {
            return ledElsewhere.size() * 100L > percentage * preferredCount;
        }
    }

    /**
     * Moves leaders back to the preferred replicas of each broker that leads too few of the partitions it is preferred
     * for.
     */
    public Decision rebalance(ClusterImage now) {
        Map<Integer, Preference> byBroker = new TreeMap<>();
        for (TopicImage topic : now.topics()) {
            if (!now.isBeingDeleted(topic.name())) {
                count(topic, byBroker);
            }
        }
        List<PartitionId> moving = byBroker.values().stream()
                .filter(preference -> preference.isImbalanced(settings.imbalancePercentage()))
                .flatMap(preference -> preference.ledElsewhere.stream())
                .filter(partition ->
                        preferred(now, partition, now.assignment(partition)).isPresent())
                .sorted()
                .toList();
        DecisionBuilder builder = new DecisionBuilder(now, term);
        Handovers.begin(builder, settings, Handover.Duty.REBALANCE, moving);
        return builder.build();
    }

    private static void count(TopicImage topic, Map<Integer, Preference> byBroker) {
        for (int number = 0; number < topic.partitionCount(); number++) {
            if (!topic.hasPartition(number) || !topic.state(number).exists()) {
                continue;
            }
            int broker = topic.assignment(number).preferredLeader();
            Preference preference = byBroker.computeIfAbsent(broker, id -> new Preference());
            preference.preferredCount++;
            if (topic.state(number).leader() != broker) {
                preference.ledElsewhere.add(new PartitionId(topic.name(), number));
            }
        }
    }
}
