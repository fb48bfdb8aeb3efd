package io.regent.admin.operations;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.regent.admin.output.Document;
import io.regent.admin.output.Output;
import io.regent.admin.reading.Disks;
import io.regent.controller.zk.shared.OperationZnodes;
import io.regent.metadata.Assignment;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Move;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionSet;
import io.regent.metadata.PartitionState;
import io.regent.metadata.PlanStatus;
import io.regent.metadata.Replicas;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;
import java.util.stream.Stream;

/**
 * The reassignments that no open plan has begun, such as those of Kafka's script or Cruise Control. They are read from
 * ZooKeeper, so it does not matter how they began, or whether the controller is Regent's. Immutable.
 *
 * @param moves sorted by partition. A move has 0 bytes if a broker has not reported the size of its replica
 */
public record OtherReassignments(ClusterImage image, List<PlanStatus.Running> moves) {

    /** Reads all topics, and asks the brokers for the sizes of the moving replicas. */
    public static OtherReassignments read(OperatedCluster cluster, OperationZnodes.Stored stored) {
        // A move of the plan may end at any time, so the moves must be older than the image.
        List<Move> planned = cluster.await(cluster.znodes().unsettledMoves(stored));
        ClusterImage image = cluster.image(stored.marks());
        SortedMap<PartitionId, Replicas> targets = targets(image, planned);
        Optional<List<PartitionId>> measured = Optional.of(List.copyOf(targets.keySet()));
        List<BrokerRegistration> involved = targets.keySet().stream()
                .flatMap(partition ->
                        image.assignment(partition).replicas().stream().boxed())
                .distinct()
                .flatMap(id -> image.broker(id).stream())
                .toList();
        var pending = cluster.queries(involved)
                .once(broker -> Disks.read(broker, measured).sizes());
        Map<Integer, Map<PartitionId, Long>> sizes = Maps.toMap(
                pending.keySet(),
                id -> pending.get(id).exceptionally(unknown -> Map.of()).join());
        return new OtherReassignments(
                image,
                targets.entrySet().stream()
                        .map(target -> move(target.getKey(), target.getValue(), image, sizes))
                        .toList());
    }

    private static SortedMap<PartitionId, Replicas> targets(ClusterImage image, List<Move> planned) {
        // Before Kafka 2.4, only the request's znode shows a reassignment.
        SortedMap<PartitionId, Replicas> targets =
                new TreeMap<>(image.requestedReassignments().orElseGet(TreeMap::new));
        targets.keySet().removeIf(partition -> !image.assignment(partition).exists());
        PartitionSet.ofAll(image).forEach(partition -> {
            Assignment assignment = image.assignment(partition);
            // A reassignment that has ended stays in its znode until the removed replicas have stopped.
            boolean hasEnded =
                    assignment.onlyRemoves() && image.state(partition).isr().hasSameIds(assignment.target());
            if (assignment.isReassigning() && !hasEnded) {
                targets.put(partition, assignment.target());
            }
        });
        planned.forEach(move -> targets.remove(move.partition(), move.to()));
        return targets;
    }

    private static PlanStatus.Running move(
            PartitionId partition, Replicas target, ClusterImage image, Map<Integer, Map<PartitionId, Long>> sizes) {
        Assignment assignment = image.assignment(partition);
        PartitionState state = image.state(partition);
        IntToLongFunction size = id -> sizes.getOrDefault(id, Map.of()).getOrDefault(partition, 0L);
        long whole = size.applyAsLong(state.leader());
        Replicas copies = target.without(state.isr());
        int complete = assignment.adding().without(copies).size();
        List<Integer> down = target.filter(id -> !image.isLive(id)).toList();
        return new PlanStatus.Running(
                partition,
                assignment.origin(),
                target,
                state.leader(),
                whole * complete
                        + copies.stream()
                                .mapToLong(id -> Math.min(whole, size.applyAsLong(id)))
                                .sum(),
                whole * (complete + copies.size()),
                down.isEmpty()
                        ? Optional.empty()
                        : Optional.of(Output.brokers(down) + (down.size() == 1 ? " is down" : " are down")));
    }

    public List<String> lines() {
        return moves.isEmpty()
                ? List.of()
                : Stream.concat(
                                Stream.of(
                                        "Reassignments by other tools (\"regent replicas cancel TOPIC[:N]\" reverts them):"),
                                Output.listed(moves, moves.size(), PlanReport::running).stream())
                        .toList();
    }

    /** Adds the moves to a command's document. */
    public Document addTo(Map<String, Object> document) {
        return Document.of("otherReassignments", Lists.transform(moves, PlanSummary::running))
                .with(document);
    }
}
