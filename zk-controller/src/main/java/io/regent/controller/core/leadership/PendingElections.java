package io.regent.controller.core.leadership;

import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.ErrorCode;
import io.regent.controller.core.event.Outcome;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.LogComparison;
import io.regent.metadata.PartitionId;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The response to an unclean ElectLeaders that waits until the logs of its partitions are compared. Immutable and pure.
 */
public final class PendingElections {

    private final SortedMap<PartitionId, Outcome> outcomes;
    private final List<PartitionId> awaited;

    private PendingElections(SortedMap<PartitionId, Outcome> outcomes, List<PartitionId> awaited) {
        this.outcomes = outcomes;
        this.awaited = awaited;
    }

    /** Empty if the decision's own response is final. */
    public static Optional<PendingElections> of(Decision decision) {
        if (!(decision.response().orElse(null) instanceof ControllerResponse.LeadersElected(var outcomes))) {
            return Optional.empty();
        }
        List<PartitionId> awaited = decision.image().comparisons().partitions().stream()
                .filter(partition -> Outcome.OK.equals(outcomes.get(partition)))
                .toList();
        return awaited.isEmpty() ? Optional.empty() : Optional.of(new PendingElections(outcomes, awaited));
    }

    /** The response once this image is durable; empty while a comparison still runs in it. */
    public Optional<ControllerResponse> responseIn(ClusterImage image) {
        if (awaited.stream()
                .anyMatch(partition -> image.comparisons()
                        .of(partition)
                        .filter(LogComparison::ordered)
                        .isPresent())) {
            return Optional.empty();
        }
        SortedMap<PartitionId, Outcome> results = new TreeMap<>(outcomes);
        awaited.stream()
                .filter(partition -> !image.state(partition).hasLeader())
                .forEach(partition -> results.put(partition, noReplicaAvailable(image, partition)));
        return Optional.of(new ControllerResponse.LeadersElected(results));
    }

    static Outcome noReplicaAvailable(ClusterImage image, PartitionId partition) {
        return Outcome.refused(
                ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE,
                "None of the replicas " + image.assignment(partition).replicas() + " is available.");
    }
}
