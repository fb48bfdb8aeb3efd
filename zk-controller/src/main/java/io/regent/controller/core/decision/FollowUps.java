package io.regent.controller.core.decision;

import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.Handover;
import io.regent.controller.core.event.ProposedStep;
import io.regent.controller.core.event.ReadZnode;
import io.regent.metadata.PartitionSet;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What follows from a step that the difference of its images does not show. Immutable.
 *
 * @param statesToAnnounce partitions whose state another client wrote, or whose offline replicas changed: they are sent
 *     to all brokers, even if nothing is written
 * @param brokersToQuery live brokers that are sent a LeaderAndIsr of all their replicas, as their response names those
 *     that are offline
 * @param queries to be sent when the decision is durable
 * @param timeoutTick present if a log comparison began to wait: after {@code ControllerSettings.recoveryTimeoutMs} the
 *     controller needs an {@link Event.ComparisonsTimedOut} with this tick
 * @param restarted the brokers whose new registration may be stored as known only after all states of the decision
 * @param throttles all that are wanted from now on; empty to leave them as they are
 * @param znodesToDelete admin requests and notifications that are handled: they are deleted when all else is written
 * @param warnings for the log, such as a request for a partition that does not exist
 * @param handover what remains of the handover that this step has begun or continued, even if that is nothing
 * @param proposed the step of that handover that waits for its proposals
 * @param arrived the reassignments that a handover must complete, because they remove the leader
 */
public record FollowUps(
        PartitionSet statesToAnnounce,
        SortedSet<Integer> brokersToQuery,
        List<BrokerQuery> queries,
        OptionalLong timeoutTick,
        Set<Integer> restarted,
        Optional<Throttles> throttles,
        List<ReadZnode> znodesToDelete,
        List<String> warnings,
        Optional<Handover> handover,
        Optional<ProposedStep> proposed,
        PartitionSet arrived) {

    public FollowUps {
        brokersToQuery = Collections.unmodifiableSortedSet(new TreeSet<>(brokersToQuery));
        queries = List.copyOf(queries);
        restarted = Set.copyOf(restarted);
        znodesToDelete = List.copyOf(znodesToDelete);
        warnings = List.copyOf(warnings);
    }

    /** The handover, if it belongs to a controlled shutdown. */
    public Optional<Handover> shutdown() {
        return handover.filter(rest -> rest.cause() instanceof Handover.Shutdown);
    }
}
