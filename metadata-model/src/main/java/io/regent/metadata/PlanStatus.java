package io.regent.metadata;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The controller's report on a plan, for commands and pages. Immutable.
 *
 * @param done the moves that have ended as planned
 * @param skipped the moves that will not be made, since the cluster has changed or they are unsafe
 * @param firstSkipped up to {@link #MAX_LISTED} of them
 * @param running up to {@link #MAX_LISTED} of the {@code runningCount} moves in progress, those that do not advance
 *     first
 * @param waiting why the other moves have not begun, the most frequent reason first
 * @param notes sentences about the plan as a whole
 * @param isStuck whether the plan is not paused, and none of its remaining moves advances. Another plan may then
 *     replace it
 * @param awaited the dead brokers in the targets of the remaining moves
 */
public record PlanStatus(
        Phase phase,
        int done,
        int skipped,
        List<Skipped> firstSkipped,
        int runningCount,
        List<Running> running,
        List<Waiting> waiting,
        Transfer transfer,
        List<String> notes,
        boolean isStuck,
        SortedSet<Integer> awaited) {

    /** Keeps the znode small, since it is written several times a second. */
    public static final int MAX_LISTED = 100;

    /** The status of a plan before its first step. */
    public static final PlanStatus NEW =
            new PlanStatus(Phase.RUNNING, 0, 0, List.of(), 0, List.of(), List.of(), Transfer.NONE, List.of());

    public enum Phase {
        RUNNING,
        PAUSED,
        CANCELLING,
        FINISHED,
        CANCELLED;

        /** Whether the plan is over and its throttles are removed. */
        public boolean hasEnded() {
            return this == FINISHED || this == CANCELLED;
        }
    }

    public record Skipped(PartitionId partition, String reason) {}

    /**
     * @param leader the broker that the new replicas copy from, or {@link PartitionState#NO_LEADER}
     * @param bytesTotal of all new replicas together
     * @param obstacle why it does not advance
     */
    public record Running(
            PartitionId partition,
            Replicas from,
            Replicas to,
            int leader,
            long bytesDone,
            long bytesTotal,
            Optional<String> obstacle) {}

    /** @param example one of the partitions that wait for this reason */
    public record Waiting(String reason, int moves, PartitionId example) {}

    /**
     * @param bytesSettled what the moves that are done have copied
     * @param bytesDone the same with the running moves
     * @param bytesTotal without the skipped moves
     * @param bytesPerSecond measured over the last seconds, for all brokers together
     * @param secondsLeft empty if it cannot be estimated, or if a move cannot end as things are
     */
    public record Transfer(
            long bytesSettled, long bytesDone, long bytesTotal, long bytesPerSecond, OptionalLong secondsLeft) {
        public static final Transfer NONE = new Transfer(0, 0, 0, 0, OptionalLong.empty());
    }

    public PlanStatus {
        firstSkipped = List.copyOf(firstSkipped);
        running = List.copyOf(running);
        waiting = List.copyOf(waiting);
        notes = List.copyOf(notes);
        awaited = Collections.unmodifiableSortedSet(new TreeSet<>(awaited));
    }

    /** The status of a plan that is not stuck, and waits for no dead broker. */
    public PlanStatus(
            Phase phase,
            int done,
            int skipped,
            List<Skipped> firstSkipped,
            int runningCount,
            List<Running> running,
            List<Waiting> waiting,
            Transfer transfer,
            List<String> notes) {
        this(
                phase,
                done,
                skipped,
                firstSkipped,
                runningCount,
                running,
                waiting,
                transfer,
                notes,
                false,
                new TreeSet<>());
    }

    /** The moves that have not begun; of a cancelled plan, those that were not made. */
    public int pending(PlanHead head) {
        return head.moveCount() - done - skipped - runningCount;
    }
}
