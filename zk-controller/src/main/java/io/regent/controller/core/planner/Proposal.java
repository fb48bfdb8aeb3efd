package io.regent.controller.core.planner;

import io.regent.metadata.Move;
import io.regent.metadata.PartitionId;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The planner's result. Immutable.
 *
 * @param moves sorted by partition
 * @param brokers by id
 * @param copiesBound no plan that is as even has fewer copies
 * @param bytesBound no plan that is as even copies fewer bytes; 0 without sizes
 * @param problems what the plan does not achieve, and why
 */
public record Proposal(
        List<Move> moves,
        SortedMap<Integer, BrokerChange> brokers,
        long copiesBound,
        long bytesBound,
        List<Problem> problems) {

    /** @param leaders the partitions that prefer this broker */
    public record Load(int replicas, int leaders, long bytes) {
        private Load plus(Load other) {
            return new Load(replicas + other.replicas, leaders + other.leaders, bytes + other.bytes);
        }
    }

    /**
     * @param bytesSent as the present preferred leader, or first live member of the ISR, of the partitions that are
     *     copied
     */
    public record BrokerChange(Load before, Load after, long bytesReceived, long bytesSent) {
        private BrokerChange plus(Load unmoved) {
            return new BrokerChange(before.plus(unmoved), after.plus(unmoved), bytesReceived, bytesSent);
        }
    }

    /**
     * @param message a sentence with the cause, and the remedy if there is one
     * @param partitions those that it concerns, sorted; may be empty
     * @param leavesGoalUnmet whether a broker is not emptied, or the replication factor is not reached
     */
    public record Problem(String message, List<PartitionId> partitions, boolean leavesGoalUnmet) {}

    /** The same moves, with these partitions added to the load of their brokers before and after. */
    Proposal withLoadOf(List<Layout.Partition> unmoved) {
        SortedMap<Integer, BrokerChange> all = new TreeMap<>(brokers);
        for (Layout.Partition partition : unmoved) {
            for (int i = 0; i < partition.replicas().size(); i++) {
                Load replica = new Load(1, i == 0 ? 1 : 0, partition.bytes());
                all.computeIfPresent(partition.replicas().get(i), (id, change) -> change.plus(replica));
            }
        }
        return new Proposal(moves, Collections.unmodifiableSortedMap(all), copiesBound, bytesBound, problems);
    }

    public long copies() {
        return moves.stream().mapToLong(move -> move.added().size()).sum();
    }

    public long bytes() {
        return moves.stream().mapToLong(Move::bytesToCopy).sum();
    }

    /** The least time for the busiest broker, if each sends and receives at this rate. */
    public long seconds(long bytesPerSecond) {
        long busiest = brokers.values().stream()
                .mapToLong(broker -> Math.max(broker.bytesReceived(), broker.bytesSent()))
                .max()
                .orElse(0);
        return Math.ceilDiv(busiest, bytesPerSecond);
    }
}
