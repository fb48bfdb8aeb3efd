package io.regent.controller.core.leadership;

import io.regent.controller.core.decision.ControllerSettings;
import io.regent.controller.core.decision.DecisionBuilder;
import io.regent.controller.core.decision.ElectedLeader;
import io.regent.controller.core.event.Handover;
import io.regent.controller.core.event.LeaderProposal;
import io.regent.metadata.Assignment;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Chooses and makes the change of each partition in one step of a handover. Used by one thread, for one step. */
public final class PlannedChanges {
    private final DecisionBuilder builder;
    private final PartitionStateDecider decider;
    private final ClusterImage now;
    private final Handover.Cause cause;

    PlannedChanges(DecisionBuilder builder, ControllerSettings settings, Handover.Cause cause) {
        this.builder = builder;
        this.decider = new PartitionStateDecider(builder, settings);
        this.now = builder.image();
        this.cause = cause;
    }

    /** Whether replacing this leader needs a {@link LeaderProposal}. */
    static boolean needsProposal(ClusterImage now, PartitionState state) {
        return now.isLive(state.leader()) && (now.askedLeaders().contains(state.leader()) || mayLackEpochs(now, state));
    }

    /**
     * Whether a partition may have records without leader epochs, which Kafka's brokers can write with a protocol below
     * 3.0. Followers of such a log truncate to their high watermark in each new epoch, although they stay in the ISR.
     */
    public static boolean mayLackEpochs(ClusterImage now, PartitionState state) {
        return now.protocol().mayHaveOldRecords()
                && state.isr().stream()
                        .anyMatch(id -> now.broker(id)
                                .filter(broker -> broker.tag().isEmpty())
                                .isPresent());
    }

    /** Whether only one of these brokers could take over the partition. */
    boolean needsOneOf(PartitionId partition, Set<Integer> brokers) {
        return !brokers.isEmpty()
                && successor(partition, brokers).filter(brokers::contains).isPresent();
    }

    /** Returns the proposal that must precede the partition's change, if any. */
    Optional<LeaderProposal> propose(PartitionId partition, Set<Integer> unready, Set<Integer> unfit) {
        PartitionState state = now.state(partition);
        return needsProposal(now, state)
                ? successor(partition, passedOver(partition, unready, unfit))
                        .map(id -> new LeaderProposal(partition, state.leader(), state.leaderEpoch(), id, unfit))
                : Optional.empty();
    }

    /** Makes the change that is still needed and possible. */
    void make(PartitionId partition, Set<Integer> unready, Set<Integer> unfit) {
        Optional<ElectedLeader> election = election(partition, passedOver(partition, unready, unfit));
        if (cause == Handover.Duty.REASSIGNMENT) {
            election.ifPresent(result -> decider.complete(partition, result.leader()));
            return;
        }
        election.ifPresent(result -> builder.elect(partition, result));
        if (cause instanceof Handover.Shutdown stop
                && now.state(partition).exists()
                && !now.state(partition).isr().contains(stop.brokerId())) {
            // The broker has left this ISR since its request. It still needs its StopReplica, or it would try to
            // rejoin.
            builder.touch(partition);
        }
    }

    /** Returns the brokers to pass over. If that would be all, a successor that is only unready is the better one. */
    private Set<Integer> passedOver(PartitionId partition, Set<Integer> unready, Set<Integer> unfit) {
        if (unfit.isEmpty()) {
            return unready;
        }
        Set<Integer> both = union(unready, unfit);
        return needsOneOf(partition, both) ? unfit : both;
    }

    static Set<Integer> union(Set<Integer> some, Set<Integer> others) {
        Set<Integer> all = new TreeSet<>(some);
        all.addAll(others);
        return all;
    }

    private Optional<Integer> successor(PartitionId partition, Set<Integer> passedOver) {
        return election(partition, passedOver)
                .map(ElectedLeader::leader)
                .filter(leader -> leader != now.state(partition).leader());
    }

    /** Returns the partition's next state. A broker that is passed over leads only if no other can. */
    private Optional<ElectedLeader> election(PartitionId partition, Set<Integer> passedOver) {
        Assignment assignment = now.assignment(partition);
        if (!assignment.exists() || now.isBeingDeleted(partition.topic())) {
            return Optional.empty();
        }
        return switch (cause) {
            case Handover.Shutdown stop ->
                ControlledShutdown.withoutBroker(builder, now, stop.brokerId(), partition, passedOver);
            case Handover.Duty.MAINTENANCE -> Maintenance.successor(now, partition, passedOver);
            case Handover.Duty.REASSIGNMENT -> decider.completion(partition, passedOver);
            default ->
                Elections.preferred(now, partition, assignment)
                        .filter(result ->
                                result.leader() != now.state(partition).leader());
        };
    }
}
