package io.regent.broker.replica;

import io.regent.broker.log.manager.LogManager;
import io.regent.broker.metadata.MetadataCache;
import io.regent.common.MonotonicTime;
import io.regent.controller.loop.port.UnreliablePeers;
import io.regent.metadata.LeaderConfirmation;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * What all partitions of a broker share. Immutable; any thread may use it.
 *
 * @param time for lag times, pauses and timeouts
 * @param brokerEpoch this broker's present epoch, the czxid of its registration
 * @param allowsWrites whether a leader with the given confirmation and maximal ISR may accept writes
 */
public record PartitionContext(
        ReplicaSettings settings,
        MonotonicTime time,
        LogManager logs,
        MetadataCache metadata,
        AlterPartitionChannel isrChanges,
        LongSupplier brokerEpoch,
        BiPredicate<LeaderConfirmation, Set<Integer>> allowsWrites,
        Supplier<UnreliablePeers> unreliablePeers,
        DelayedOperations operations,
        ReplicaMetrics metrics,
        TopicTraffic traffic,
        ReplicationThrottles throttles) {

    public int brokerId() {
        return settings.brokerId();
    }
}
