package io.regent.controller.core.event;

import io.regent.metadata.PartitionId;
import java.util.List;
import java.util.Set;

/**
 * A step of a handover that waits for its proposals. Immutable.
 *
 * @param others the step's partitions that need no proposal. They change together with the last proposal, so that the
 *     clients of a topic are usually disturbed once
 * @param unready the brokers that lead only if no other can
 */
public record ProposedStep(List<LeaderProposal> proposals, List<PartitionId> others, Set<Integer> unready) {}
