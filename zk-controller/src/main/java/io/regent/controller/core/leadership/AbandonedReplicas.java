package io.regent.controller.core.leadership;

import io.regent.metadata.Assignment;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import io.regent.metadata.TieredPlacement;
import java.util.List;
import java.util.Optional;

/**
 * Changes the assignments that would wait forever for an abandoned broker, and that no plan can repair. Pure.
 *
 * <p>Everywhere else such a broker stays a replica, so that the partition keeps its replication factor and its
 * {@code min.insync.replicas}. Healing replaces it once there is a broker to spare.
 */
public final class AbandonedReplicas {

    private AbandonedReplicas() {}

    /** Whether all of these replicas are on abandoned brokers, so that their records are lost. */
    public static boolean areAll(Replicas replicas, ClusterImage image) {
        return !image.marks().abandoned().isEmpty()
                && !replicas.isEmpty()
                && replicas.stream().allMatch(image::isAbandoned);
    }

    /**
     * Gives a partition without a surviving replica an empty one on a live broker. The ISR then has only abandoned
     * members, so this term or the next elects the new replica.
     */
    static Optional<Assignment> restart(PartitionId partition, Assignment assignment, ClusterImage image) {
        if (!areAll(assignment.replicas(), image)) {
            return Optional.empty();
        }
        Replicas live = Replicas.of(List.copyOf(image.brokers().keySet()))
                .filter(id -> image.isReplicaEligible(id, partition))
                .without(TieredPlacement.unfitBrokers(image, partition));
        Replicas unmarked =
                live.filter(id -> !image.marks().isDrained(id) && !image.marks().isInMaintenance(id));
        Replicas candidates = unmarked.isEmpty() ? live : unmarked;
        if (candidates.isEmpty()) {
            return Optional.empty();
        }
        int chosen =
                candidates.get(Math.floorMod(partition.topic().hashCode() + partition.partition(), candidates.size()));
        return Optional.of(Assignment.of(padded(Replicas.of(chosen), assignment)));
    }

    /** Ends a reassignment to an abandoned broker that no live broker can replace. It keeps all surviving replicas. */
    static Optional<Assignment> endOfReassignment(Assignment assignment, ClusterImage image) {
        return assignment.isReassigning() && image.lacksSpareFor(assignment.target())
                ? Optional.of(
                        Assignment.of(padded(assignment.replicas().filter(id -> !image.isAbandoned(id)), assignment)))
                : Optional.empty();
    }

    /** Adds members of the target until there are as many replicas as in the target. */
    private static Replicas padded(Replicas kept, Assignment assignment) {
        Replicas target = assignment.target();
        return Replicas.of(kept.union(target).stream()
                .limit(Math.max(kept.size(), target.size()))
                .toArray());
    }
}
