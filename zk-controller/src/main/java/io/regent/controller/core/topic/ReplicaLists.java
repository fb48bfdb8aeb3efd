package io.regent.controller.core.topic;

import io.regent.metadata.ClusterImage;
import io.regent.metadata.Replicas;
import io.regent.metadata.TieredPlacement;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Whether replica lists that a client chose can be used. Pure. */
public final class ReplicaLists {

    private ReplicaLists() {}

    /** Why these lists cannot be the replicas of a new topic; empty when they can: offline brokers are allowed. */
    static Optional<String> faultOfNewTopic(
            Collection<List<Integer>> lists, int replicationFactor, ClusterImage image, Replicas unfit) {
        return faultOfShape(lists, replicationFactor)
                .or(() ->
                        faultOfNewReplicas(lists.stream().flatMap(List::stream).toList(), image, unfit))
                .or(() -> lists.stream()
                        .filter(list -> list.stream().noneMatch(image::isLive))
                        .findFirst()
                        .map(list -> "None of the brokers in replica assignment " + list + " is alive."));
    }

    /** Why these lists cannot be the replicas of partitions that are added to a topic; empty when they can. */
    static Optional<String> faultOfAdded(
            Collection<List<Integer>> lists, int replicationFactor, ClusterImage image, Replicas unfit) {
        return faultOfShape(lists, replicationFactor)
                .or(() ->
                        faultOfNewReplicas(lists.stream().flatMap(List::stream).toList(), image, unfit))
                .or(() -> lists.stream()
                        .flatMap(List::stream)
                        .filter(id -> !image.isLive(id))
                        .findFirst()
                        .map(id -> "Unknown broker " + id + " in replica assignment."));
    }

    /** Why one of these brokers cannot get a new replica; empty unless it is drained, or unfit for the topic. */
    public static Optional<String> faultOfNewReplicas(List<Integer> brokers, ClusterImage image, Replicas unfit) {
        Replicas refused = unfit.filter(brokers::contains);
        return refused.isEmpty()
                ? faultOfDrained(brokers.stream(), image)
                : Optional.of("Choose only Kafka's brokers, because " + TieredPlacement.reason(refused) + ".");
    }

    private static Optional<String> faultOfDrained(Stream<Integer> brokers, ClusterImage image) {
        return brokers.filter(image.marks()::isDrained)
                .findFirst()
                .map(id -> "Broker " + id + " is drained and gets no new replicas; 'regent replicas release " + id
                        + "' ends that.");
    }

    private static Optional<String> faultOfShape(Collection<List<Integer>> lists, int replicationFactor) {
        for (List<Integer> list : lists) {
            if (list.isEmpty()) {
                return Optional.of("A replica assignment is empty.");
            }
            if (Replicas.of(list).hasDuplicates()) {
                return Optional.of("Duplicate brokers in replica assignment " + list + ".");
            }
            if (list.size() != replicationFactor) {
                return Optional.of("Inconsistent replication factor: replica assignment " + list + " has " + list.size()
                        + " replicas instead of " + replicationFactor + ".");
            }
            if (list.stream().anyMatch(id -> id < 0)) {
                return Optional.of("Invalid broker id in replica assignment " + list + ".");
            }
        }
        return Optional.empty();
    }
}
