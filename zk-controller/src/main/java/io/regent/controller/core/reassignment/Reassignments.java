package io.regent.controller.core.reassignment;

import io.regent.controller.core.decision.ControllerSettings;
import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.decision.DecisionBuilder;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.decision.WarningList;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.Outcome;
import io.regent.controller.core.leadership.PartitionStateDecider;
import io.regent.metadata.Assignment;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionSet;
import io.regent.metadata.znode.ReassignPartitionsZnode;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Reassignments (KIP-455): started, replaced and cancelled by clients or by {@code /admin/reassign_partitions}. Pure.
 *
 * <p>A reassignment's whole state is in the topic's znode, so a new term can resume it: the replicas are the target,
 * followed by those to be removed. {@link PartitionStateDecider} completes the reassignment when all target replicas
 * are in the ISR.
 *
 * <p>A cancelled reassignment gets its former order of replicas back, also after a failover: [1,2,3] to [3,4,2] and
 * back gives [1,2,3], where Kafka gives [3,2,1]. A reassignment that began under Kafka's controller gets Kafka's order.
 * Once all target replicas have been in sync, a cancellation gets NO_REASSIGNMENT_IN_PROGRESS, even if a new controller
 * lists the reassignment again. A reassignment that began under Kafka's controller and only removes replicas is treated
 * likewise if none of them is in the ISR at the failover. To keep those replicas, an operator reassigns the partition
 * to them.
 *
 * <p>The topic's znode keeps the removed replicas until they have stopped or are offline, so that the next controller
 * stops them too. A former leader would otherwise acknowledge writes with {@code acks=1} that no other replica gets.
 */
public record Reassignments(ControllerSettings settings, Term term) {

    /**
     * Starts or cancels the reassignments that a client has requested. A new target replaces the partition's running
     * reassignment.
     */
    public Decision requested(ClusterImage now, ControllerRequests.AlterReassignments request) {
        DecisionBuilder builder = new DecisionBuilder(now, term);
        Reassigner reassigner = new Reassigner(builder, new PartitionStateDecider(builder, settings), now);
        SortedMap<PartitionId, Outcome> results = new TreeMap<>();
        request.targets().forEach((partition, target) -> results.put(partition, reassigner.alter(partition, target)));
        reassigner.finish();
        return builder.build(new ControllerResponse.ReassignmentsAltered(results));
    }

    /** A client listed the running reassignments. */
    public Decision listed(ClusterImage now, ControllerRequests.ListReassignments request) {
        SortedMap<PartitionId, Assignment> running = new TreeMap<>();
        Consumer<PartitionId> list = partition -> {
            Assignment assignment = now.assignment(partition);
            if (assignment.isReassigning()) {
                running.put(partition, assignment);
            }
        };
        request.partitions().ifPresentOrElse(named -> named.forEach(list), () -> {
            PartitionSet.Builder candidates = PartitionSet.builder();
            now.reassigningTopics().forEach(candidates::addAll);
            candidates.build().forEach(list);
        });
        return new DecisionBuilder(now, term).build(new ControllerResponse.ReassignmentsListed(running));
    }

    /**
     * Handles a change of {@code /admin/reassign_partitions}. The znode's targets replace those of running
     * reassignments.
     */
    public Decision observed(ClusterImage now, Event.ReassignmentsObserved event) {
        if (!event.orders().isNewerThan(now.reassignmentZnode())) {
            return new DecisionBuilder(now, term).build();
        }
        ClusterImage asZooKeeperHolds =
                now.edit().setRequestedReassignments(event.orders()).image();
        DecisionBuilder builder = new DecisionBuilder(asZooKeeperHolds, term);
        startRequested(builder, new PartitionStateDecider(builder, settings), asZooKeeperHolds);
        return builder.build();
    }

    /**
     * Starts the znode's reassignments that are not running yet. Invalid ones are logged, and dropped at the end of the
     * step.
     */
    public static void startRequested(DecisionBuilder builder, PartitionStateDecider decider, ClusterImage image) {
        if (image.requestedReassignments().isEmpty()) {
            return;
        }
        Reassigner reassigner = new Reassigner(builder, decider, image);
        WarningList warnings = new WarningList();
        image.requestedReassignments().get().forEach((partition, target) -> {
            Outcome outcome = reassigner.alter(partition, Optional.of(target));
            if (!outcome.isOk()) {
                warnings.add("ignoring the reassignment of " + partition + " to " + target + " requested in "
                        + ReassignPartitionsZnode.PATH + ": " + outcome.message());
            }
        });
        reassigner.finish();
        warnings.addTo(builder);
    }
}
