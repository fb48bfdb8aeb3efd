package io.regent.controller.core.leadership;

import io.regent.controller.core.decision.ControllerSettings;
import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.decision.DecisionBuilder;
import io.regent.controller.core.decision.ElectedLeader;
import io.regent.controller.core.decision.Reason;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.event.Handover;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Moves leadership away from brokers that are in maintenance. They stay in their ISRs and assignments, so nothing is
 * copied and nothing has to be undone. Other elections avoid them by {@link BrokerMarks#leaderOrder}. Pure.
 */
public record Maintenance(ControllerSettings settings, Term term) {

    /** Begins to hand the partitions that brokers in maintenance lead to other members of their ISRs. */
    public Decision handOver(ClusterImage now) {
        return handOver(new DecisionBuilder(now, term));
    }

    /** Ends a step with the beginning of such a handover. */
    public Decision handOver(DecisionBuilder builder) {
        ClusterImage now = builder.image();
        List<PartitionId> moving = now.marks().maintenance().keySet().stream()
                .flatMap(id -> ledBy(id, now))
                .filter(partition -> successor(now, partition, Set.of()).isPresent())
                .sorted()
                .toList();
        Handovers.begin(builder, settings, Handover.Duty.MAINTENANCE, moving);
        return builder.build();
    }

    private static Stream<PartitionId> ledBy(int brokerId, ClusterImage now) {
        return now.topicsOf(brokerId).stream()
                .filter(topic -> !now.isBeingDeleted(topic.name()))
                .flatMap(topic -> IntStream.range(0, topic.partitionCount())
                        .filter(number -> topic.state(number).leader() == brokerId)
                        .mapToObj(number -> new PartitionId(topic.name(), number)));
    }

    /** Replaces the leader if it is in maintenance. A successor that is ready comes first. */
    static Optional<ElectedLeader> successor(ClusterImage now, PartitionId partition, Set<Integer> unready) {
        PartitionState state = now.state(partition);
        if (!now.marks().isInMaintenance(state.leader())) {
            return Optional.empty();
        }
        Replicas replicas = now.assignment(partition).replicas();
        return LeaderElection.handover(
                replicas.filter(id -> !unready.contains(id)).union(replicas),
                state,
                Elections.mayTakeOver(now, partition),
                Reason.MAINTENANCE);
    }
}
