package io.regent.metadata;

import com.google.common.collect.Sets;
import java.util.Collections;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A plan's identity and settings, without its moves. Immutable.
 *
 * @param id unique, and valid as the name of a znode
 * @param createdMs wall-clock time
 * @param moveCount how many moves the plan has
 * @param emptied the brokers that should have no replica afterwards
 * @param bytesPerSecond the limit on each broker's traffic for the plan, in each direction; empty for no limit
 * @param movesPerBroker the limit on each broker's concurrent copies, in each direction
 * @param accepted the risks that an operator has accepted by overriding protections
 * @param continues the operator's plan whose remaining moves this healing plan has taken over
 */
public record PlanHead(
        String id,
        Origin origin,
        long createdMs,
        int moveCount,
        SortedSet<Integer> emptied,
        Command command,
        OptionalLong bytesPerSecond,
        int movesPerBroker,
        Set<Risk> accepted,
        Optional<String> continues) {

    /** Five moves use the full rate even while some of them start or finish. More would only slow each one down. */
    public static final int DEFAULT_MOVES_PER_BROKER = 5;

    /** Less than half of a gigabit link. */
    public static final long DEFAULT_BYTES_PER_SECOND = 50_000_000;

    public enum Origin {
        OPERATOR,
        HEALING
    }

    public enum Command {
        RUN,
        /** No further move begins; those that run continue. */
        PAUSE,
        /** Running moves are reverted, and the plan ends. */
        CANCEL
    }

    /** What may happen when a protection is overridden. */
    public enum Risk {
        REFUSED_WRITES("partitions may have fewer replicas in sync than min.insync.replicas, and refuse acks=all"),
        OVERLOAD("copies begin while ISRs shrink, and may overload the brokers"),
        FULL_DISKS("copies may fill a disk, which takes its replicas offline");

        private final String consequence;

        Risk(String consequence) {
            this.consequence = consequence;
        }

        /** Describes the risk in a clause that a message can include. */
        public String consequence() {
            return consequence;
        }
    }

    public PlanHead {
        accepted = Sets.immutableEnumSet(accepted);
        emptied = Collections.unmodifiableSortedSet(new TreeSet<>(emptied));
    }

    /** Creates a plan with no accepted risks and no predecessor. */
    public PlanHead(
            String id,
            Origin origin,
            long createdMs,
            int moveCount,
            SortedSet<Integer> emptied,
            Command command,
            OptionalLong bytesPerSecond,
            int movesPerBroker) {
        this(
                id,
                origin,
                createdMs,
                moveCount,
                emptied,
                command,
                bytesPerSecond,
                movesPerBroker,
                Set.of(),
                Optional.empty());
    }

    public PlanHead withAccepted(Set<Risk> next) {
        return new PlanHead(
                id, origin, createdMs, moveCount, emptied, command, bytesPerSecond, movesPerBroker, next, continues);
    }

    /** Cancelling clears the accepted risks: the operator accepted them for the moves, not for reverting the moves. */
    public PlanHead withCommand(Command next) {
        return new PlanHead(
                id,
                origin,
                createdMs,
                moveCount,
                emptied,
                next,
                bytesPerSecond,
                movesPerBroker,
                next == Command.CANCEL ? Set.of() : accepted,
                continues);
    }

    public PlanHead withRate(OptionalLong next) {
        return new PlanHead(
                id, origin, createdMs, moveCount, emptied, command, next, movesPerBroker, accepted, continues);
    }
}
