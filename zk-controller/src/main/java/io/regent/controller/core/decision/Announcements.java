package io.regent.controller.core.decision;

import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionSet;
import io.regent.metadata.PartitionState;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What to send to each broker after a commit: sets of partitions, whose states are in the image. Immutable.
 *
 * <p>The sets are shared between brokers, so that sending 200,000 partitions to five brokers copies nothing. A newer
 * announcement to a broker overrides what an older one that still waits says of the same partition.
 *
 * @param image where the states, the live brokers and their endpoints are read; newer than each set's commit at most by
 *     what later commits of the same step announce anyway
 * @param leaderAndIsr by broker id, the partitions that it must lead or follow; sets that cover the whole cluster are
 *     computed on first use, and may turn out to be empty
 * @param newReplicas which replicas of {@code leaderAndIsr} never led or followed before ({@code isNew})
 * @param stopReplicas by broker id, the replicas that it must stop
 * @param updateMetadata by broker id, the partitions whose metadata changed; with an empty set the request names only
 *     the controller and the live brokers
 * @param complete the brokers that now have the full state: those that have just started, and all brokers at the end of
 *     a term's first step
 */
public record Announcements(
        ClusterImage image,
        SortedMap<Integer, PartitionSet> leaderAndIsr,
        NewReplicas newReplicas,
        SortedMap<Integer, List<StopReplica>> stopReplicas,
        SortedMap<Integer, PartitionSet> updateMetadata,
        SortedSet<Integer> complete) {

    /** The leader that UpdateMetadata names for the partitions of a topic that is being deleted. */
    public static final int LEADER_DURING_DELETE = -2;

    /** What follows from a part of a step, after which there is more to send. */
    public Announcements(
            ClusterImage image,
            SortedMap<Integer, PartitionSet> leaderAndIsr,
            NewReplicas newReplicas,
            SortedMap<Integer, List<StopReplica>> stopReplicas,
            SortedMap<Integer, PartitionSet> updateMetadata) {
        this(image, leaderAndIsr, newReplicas, stopReplicas, updateMetadata, new TreeSet<>());
    }

    /** The partition's state. */
    public PartitionState state(PartitionId partition) {
        return image.state(partition);
    }

    /** Whether there is nothing to send. */
    public boolean isEmpty() {
        return leaderAndIsr.isEmpty() && stopReplicas.isEmpty() && updateMetadata.isEmpty();
    }
}
