package io.regent.controller.plan;

import io.regent.metadata.Move;
import io.regent.metadata.PartitionId;
import java.util.List;
import java.util.SortedMap;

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
    public record Load(int replicas, int leaders, long bytes) {}

    /** @param bytesSent as the present preferred leader, or first live member of the ISR, of the partitions that are copied */
    public record BrokerChange(Load before, Load after, long bytesReceived, long bytesSent) {}

    /**
     * @param message a sentence with the cause, and the remedy if there is one
     * @param partitions those that it concerns, sorted; may be empty
     * @param leavesGoalUnmet whether a broker is not emptied, or the replication factor is not reached
     */
    public record Problem(String message, List<PartitionId> partitions, boolean leavesGoalUnmet) {}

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
