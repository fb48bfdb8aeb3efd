package io.regent.controller;

import io.regent.metadata.Assignment;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * Moves replicas of new partitions away from a controller-only node. Pure.
 *
 * <p>UpdateMetadata names that node among the live brokers, as brokers look up their controller there. A Kafka broker that
 * creates a topic by itself (on a client's first use, or that of the offsets) may place replicas on any broker it knows.
 *
 * @param controllerOnlyNode the active controller if it is a controller-only node
 */
record MisplacedReplicas(OptionalInt controllerOnlyNode) {

    /**
     * Changes the assignment of a partition that never had a leader. One that has a state is left alone, as it may have data.
     *
     * @param image has the live brokers
     */
    void move(DecisionBuilder builder, ClusterImage image, PartitionId partition) {
        Replicas placed = builder.assignment(partition).replicas();
        if (controllerOnlyNode.isEmpty()
                || !placed.contains(controllerOnlyNode.getAsInt())
                || builder.state(partition).exists()
                || builder.state(partition).isUnreadable()
                || builder.edit().isBeingDeleted(partition.topic())) {
            return;
        }
        List<Integer> free = substitutes(image.brokers().values(), placed);
        List<Integer> moved = new ArrayList<>();
        placed.stream()
                .filter(id -> id != controllerOnlyNode.getAsInt() || !free.isEmpty())
                .forEach(id -> moved.add(
                        id == controllerOnlyNode.getAsInt() ? free.get(partition.partition() % free.size()) : id));
        if (!moved.isEmpty()) {
            builder.edit().setAssignment(partition, Assignment.of(Replicas.of(moved)));
            builder.warn("partition " + partition + " was placed on node " + controllerOnlyNode.getAsInt()
                    + ", which is a controller-only node; its replicas are now " + moved);
        }
    }

    /** The live brokers without a replica, in the racks that have the fewest. As in {@link Placement}, racks count only if all have one. */
    private static List<Integer> substitutes(Collection<BrokerRegistration> live, Replicas placed) {
        boolean hasRacks = live.stream().allMatch(broker -> broker.rack().isPresent());
        List<Optional<String>> usedRacks = live.stream()
                .filter(broker -> hasRacks && placed.contains(broker.id()))
                .map(BrokerRegistration::rack)
                .toList();
        TreeMap<Integer, List<Integer>> byReplicasInRack = new TreeMap<>();
        live.stream()
                .filter(broker -> !placed.contains(broker.id()))
                .forEach(broker -> byReplicasInRack
                        .computeIfAbsent(Collections.frequency(usedRacks, broker.rack()), count -> new ArrayList<>())
                        .add(broker.id()));
        return byReplicasInRack.isEmpty()
                ? List.of()
                : byReplicasInRack.firstEntry().getValue();
    }
}
