package io.regent.broker.replica;

import com.google.common.collect.Sets;
import io.regent.broker.log.manager.DiskStalls;
import io.regent.broker.log.manager.LogManager;
import io.regent.broker.metadata.MetadataCache;
import io.regent.common.MonotonicTime;
import io.regent.controller.status.UnreliablePeers;
import io.regent.metadata.PartitionId;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * What all partitions of a broker share. Any thread may use it. A class that needs only a few of these parts takes them
 * as parameters instead.
 *
 * @param time for lag times, pauses and timeouts
 * @param brokerEpoch this broker's present epoch, the czxid of its registration
 * @param confirmLeadership reads in ZooKeeper whether this broker still leads a partition; false if that is unknown
 * @param stoppedFollowers the brokers that this one has proposed to remove from an ISR, and that have not fetched since
 */
public record PartitionContext(
        ReplicaSettings settings,
        MonotonicTime time,
        LogManager logs,
        DiskStalls stalls,
        MetadataCache metadata,
        AlterPartitionChannel isrChanges,
        LongSupplier brokerEpoch,
        Fence fence,
        Takeover takeover,
        Function<PartitionId, CompletableFuture<Boolean>> confirmLeadership,
        Supplier<UnreliablePeers> unreliablePeers,
        Set<Integer> stoppedFollowers,
        CommitFlushes flushes,
        DelayedOperations operations,
        ReplicaMetrics metrics,
        TopicTraffic traffic,
        ReplicationThrottles throttles) {

    /** Decides whether a leader may accept writes. */
    public interface Fence {
        boolean allowsWrites(PartitionId partition, int leaderEpoch, Set<Integer> maximalIsr);
    }

    /** Decides whether another broker may take over a partition from a leader that counts as dead. */
    public interface Takeover {
        boolean isPossible(PartitionId partition, int leaderEpoch, Set<Integer> maximalIsr, int minIsr);
    }

    public int brokerId() {
        return settings.brokerId();
    }

    /** Returns the stopped followers and the suspected brokers. */
    Set<Integer> mayHaveStopped() {
        return Sets.union(stoppedFollowers, unreliablePeers.get().suspected());
    }
}
