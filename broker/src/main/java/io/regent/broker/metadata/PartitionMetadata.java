package io.regent.broker.metadata;

import java.util.List;
import java.util.Optional;

/**
 * One partition as the controller announced it last. Immutable; any thread may read it. This broker's own replica may
 * know a newer state.
 *
 * @param leader the leader's broker id, or -1 without one
 * @param partitionEpoch the zk version of the partition's state
 */
public record PartitionMetadata(
        int partition,
        int leader,
        int leaderEpoch,
        int partitionEpoch,
        List<Integer> replicas,
        List<Integer> isr,
        List<Integer> offlineReplicas) {

    /** Whether the partition has a leader at all; it may be a broker that is not alive. */
    public boolean hasLeader() {
        return leader >= 0;
    }

    public Optional<Integer> leaderId() {
        return hasLeader() ? Optional.of(leader) : Optional.empty();
    }
}
