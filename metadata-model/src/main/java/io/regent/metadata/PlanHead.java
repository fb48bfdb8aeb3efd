package io.regent.metadata;

import java.util.Collections;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What commands say about the plan, besides its moves. Immutable.
 *
 * @param id unique, and valid as the name of a znode
 * @param createdMs wall-clock time
 * @param moveCount how many moves the plan has
 * @param emptied the brokers that should have no replica afterwards
 * @param bytesPerSecond the most that each broker sends, and receives, for the plan; empty for no limit
 * @param movesPerBroker the most copies that each broker sends, and receives, at a time
 */
public record PlanHead(
        String id,
        Origin origin,
        long createdMs,
        int moveCount,
        SortedSet<Integer> emptied,
        Command command,
        OptionalLong bytesPerSecond,
        int movesPerBroker) {

    /** Enough to use the rate while some moves begin or end; more would only delay each of them. */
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

    public PlanHead {
        emptied = Collections.unmodifiableSortedSet(new TreeSet<>(emptied));
    }

    public PlanHead withCommand(Command next) {
        return new PlanHead(id, origin, createdMs, moveCount, emptied, next, bytesPerSecond, movesPerBroker);
    }

    public PlanHead withRate(OptionalLong next) {
        return new PlanHead(id, origin, createdMs, moveCount, emptied, command, next, movesPerBroker);
    }
}
