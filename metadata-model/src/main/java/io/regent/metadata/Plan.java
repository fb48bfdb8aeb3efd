package io.regent.metadata;

import java.util.List;

/**
 * Approved moves, at most one for each partition, which the controller executes. A cluster has one plan at a time.
 * Immutable.
 */
public record Plan(PlanHead head, List<Move> moves) {

    public Plan {
        moves = List.copyOf(moves);
    }

    @Override
    public String toString() {
        return "Plan(" + head + ")";
    }
}
