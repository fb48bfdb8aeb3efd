package io.regent.admin.replicas;

import com.google.common.collect.Lists;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Units;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.operations.ClusterSpace;
import io.regent.admin.operations.OperatedCluster;
import io.regent.admin.operations.OtherReassignments;
import io.regent.admin.output.Document;
import io.regent.admin.output.Output;
import io.regent.admin.topics.Selection;
import io.regent.controller.core.plan.MoveState;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PlanStatus;
import io.regent.metadata.Replicas;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * Cancels the {@link OtherReassignments} that an operator has named, with Kafka's request, which both kinds of
 * controller serve. It protects what the cancellation of a plan protects. Immutable.
 *
 * @param moves the named reassignments
 * @param refused why a move was not cancelled, by partition
 */
public record NamedCancellation(List<PlanStatus.Running> moves, SortedMap<PartitionId, String> refused) {

    /**
     * Decides which moves may be reverted, and changes nothing.
     *
     * @throws CommandFailure if a named partition does not exist
     */
    public static NamedCancellation read(
            List<Selection> names, boolean isForced, OperatedCluster cluster, ClusterClient client) {
        Set<TopicPartition> named = Selection.resolve(names, client).keySet();
        OtherReassignments others = OtherReassignments.read(cluster, cluster.read());
        ClusterImage image = cluster.withMinIsr(others.image()).image();
        ClusterSpace space = cluster.space(image);
        List<PlanStatus.Running> moves = others.moves().stream()
                .filter(move -> named.contains(kafkaId(move)))
                .toList();
        SortedMap<PartitionId, String> refused = new TreeMap<>();
        moves.forEach(
                move -> whyNot(move, isForced, image, space).ifPresent(why -> refused.put(move.partition(), why)));
        return new NamedCancellation(moves, refused);
    }

    private static Optional<String> whyNot(
            PlanStatus.Running move, boolean isForced, ClusterImage image, ClusterSpace space) {
        PartitionId partition = move.partition();
        Replicas isr = image.state(partition).isr();
        if (!isr.isEmpty() && move.from().stream().noneMatch(isr::contains)) {
            return Optional.of("none of its old replicas is in sync, so acknowledged records would be lost");
        }
        boolean needsNewCopy =
                !move.from().containsAll(isr) && move.from().stream().allMatch(id -> space.isDamaged(id, partition));
        return (needsNewCopy
                        ? Optional.of("it would leave only damaged replicas")
                        : MoveState.dropsNeededCopy(partition, move.from(), image))
                .filter(why -> !isForced)
                .map(why -> why + " (--force overrides this)");
    }

    /** Sends the cancellations that are not refused yet, and adds the controller's refusals. */
    public NamedCancellation execute(ClusterClient client) {
        Map<TopicPartition, Optional<NewPartitionReassignment>> request = new HashMap<>();
        cancelled().forEach(move -> request.put(kafkaId(move), Optional.empty()));
        var responses = client.admin().alterPartitionReassignments(request).values();
        SortedMap<PartitionId, String> all = new TreeMap<>(refused);
        for (PlanStatus.Running move : cancelled()) {
            try {
                client.awaitNeeding(AclOperation.ALTER, responses.get(kafkaId(move)), "cancel it");
            } catch (CommandFailure e) {
                all.put(
                        move.partition(),
                        e.getCause() instanceof UnsupportedVersionException
                                ? "Kafka before 2.4 cannot cancel a reassignment"
                                : e.getMessage());
            }
        }
        return new NamedCancellation(moves, all);
    }

    private static TopicPartition kafkaId(PlanStatus.Running move) {
        return new TopicPartition(move.partition().topic(), move.partition().partition());
    }

    private List<PlanStatus.Running> cancelled() {
        return moves.stream()
                .filter(move -> !refused.containsKey(move.partition()))
                .toList();
    }

    public List<String> lines(boolean isDryRun) {
        List<String> lines = new ArrayList<>();
        List<PlanStatus.Running> cancelled = cancelled();
        if (moves.isEmpty()) {
            lines.add("No other tool is reassigning these partitions. To cancel a plan, name no topic.");
        }
        if (!cancelled.isEmpty()) {
            lines.add(
                    (isDryRun ? "Would cancel " : "Cancelled ") + Units.count(cancelled.size(), "reassignment") + ":");
            lines.addAll(
                    Output.listed(cancelled, cancelled.size(), move -> move.partition() + " stays on " + move.from()));
            lines.add("The other tool's throttles stay in force, and that tool may begin the moves again.");
        }
        if (!refused.isEmpty()) {
            lines.add("Not cancelled:");
            lines.addAll(Output.listed(refused.keySet(), refused.size(), each -> each + ": " + refused.get(each)));
        }
        return lines;
    }

    public Document document() {
        return Document.of("cancelled", Output.partitions(Lists.transform(cancelled(), PlanStatus.Running::partition)))
                .with(
                        "refused",
                        refused.entrySet().stream()
                                .map(each -> Output.about(each.getKey()).with("reason", each.getValue()))
                                .toList());
    }
}
