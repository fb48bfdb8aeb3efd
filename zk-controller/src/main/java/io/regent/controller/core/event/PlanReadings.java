package io.regent.controller.core.event;

import io.regent.metadata.BrokerDisks;
import io.regent.metadata.Move;
import io.regent.metadata.PartitionId;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a step of a plan knows besides the image: whatever takes a clock or a query. Immutable.
 *
 * @param disks the last report of each broker that has responded, on the moves in progress
 * @param unheard the brokers whose first query has neither succeeded nor failed yet
 * @param lagging the brokers that a leader has recently removed from an ISR, each with the last such partition
 * @param stalled the partitions whose new replicas have not gained on their leader for a while
 * @param unfit the partitions whose leaders have called the preferred replica unfit
 * @param bytesPerSecond what all moves together have copied recently
 */
public record PlanReadings(
        Map<Integer, BrokerDisks> disks,
        Set<Integer> unheard,
        SortedMap<Integer, PartitionId> lagging,
        Set<PartitionId> stalled,
        Set<PartitionId> unfit,
        long bytesPerSecond) {

    public PlanReadings {
        disks = Map.copyOf(disks);
        unheard = Set.copyOf(unheard);
        lagging = Collections.unmodifiableSortedMap(new TreeMap<>(lagging));
        stalled = Set.copyOf(stalled);
        unfit = Set.copyOf(unfit);
    }

    /** Whether the broker has reported damage in its log. Kafka's brokers never do. */
    public boolean isDamaged(int brokerId, PartitionId partition) {
        return disks.containsKey(brokerId) && disks.get(brokerId).damaged().contains(partition);
    }

    /** The size of a broker's log; empty if it has not reported one. */
    public Optional<Long> logBytes(int brokerId, PartitionId partition) {
        return Optional.ofNullable(disks.get(brokerId))
                .map(reported -> reported.logBytes().get(partition));
    }

    /** The size of the largest old replica, or else what the plan says. */
    public long bytesOf(Move move) {
        return move.from().stream()
                .mapToObj(id -> logBytes(id, move.partition()))
                .flatMap(Optional::stream)
                .max(Long::compare)
                .orElse(move.bytes());
    }

    /** What moves may add to the broker's disks; unlimited if that is not known. */
    public long roomBytes(int brokerId) {
        return disks.containsKey(brokerId) ? disks.get(brokerId).roomBytes().orElse(Long.MAX_VALUE) : Long.MAX_VALUE;
    }
}
