package io.regent.controller.core.leadership;

import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.decision.DecisionBuilder;
import io.regent.controller.core.decision.ElectedLeader;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.event.Event;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Moves leadership away from brokers in maintenance. They stay in their ISRs and assignments, so nothing is copied and
 * nothing has to be undone. Other elections avoid them by {@link BrokerMarks#leaderOrder}. Pure.
 */
public record Maintenance(Term term) {

    public Decision observed(ClusterImage now, Event.MarksObserved event) {
        return handOver(now.edit()
                .setOperations(now.operations().withMarks(event.marks()))
                .image());
    }

    /** Hands one portion of the partitions that brokers in maintenance lead to other members of their ISRs. */
    public Decision handOver(ClusterImage now) {
        DecisionBuilder builder = new DecisionBuilder(now, term);
        now.marks().maintenance().keySet().stream()
                .flatMap(id -> ledBy(id, now))
                .flatMap(partition -> successor(now, partition).map(result -> Map.entry(partition, result)).stream())
                .limit(Elections.PORTION)
                .forEach(election -> builder.elect(election.getKey(), election.getValue()));
        return builder.build();
    }

    private static Stream<PartitionId> ledBy(int brokerId, ClusterImage now) {
        return now.topicsOf(brokerId).stream()
                .filter(topic -> !now.isBeingDeleted(topic.name()))
                .flatMap(topic -> IntStream.range(0, topic.partitionCount())
                        .filter(number -> topic.state(number).leader() == brokerId)
                        .mapToObj(number -> new PartitionId(topic.name(), number)));
    }

    private static Optional<ElectedLeader> successor(ClusterImage now, PartitionId partition) {
        return LeaderElection.handover(
                now.assignment(partition).replicas(), now.state(partition), Elections.mayTakeOver(now, partition));
    }
}
