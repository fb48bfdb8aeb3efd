package io.regent.metadata;

import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * What the controller must remember about a plan, because the assignments do not show it. Moves are named by their
 * index in the plan. Immutable: holders do not change {@code settled}.
 *
 * @param settled the moves that are done or skipped; they are not repeated if their partition is moved again
 * @param prepared the moves that are throttled, and begin with the next step
 * @param started the moves that have begun; one that is back at its old replicas was cancelled by another client
 */
public record PlanProgress(
        String planId, BitSet settled, SortedSet<Integer> prepared, SortedSet<Integer> started, PlanStatus status) {

    /** No plan has been executed. */
    public static final PlanProgress NONE = atStartOf("");

    public PlanProgress {
        prepared = Collections.unmodifiableSortedSet(new TreeSet<>(prepared));
        started = Collections.unmodifiableSortedSet(new TreeSet<>(started));
    }

    private static PlanProgress atStartOf(String planId) {
        return new PlanProgress(planId, new BitSet(), new TreeSet<>(), new TreeSet<>(), PlanStatus.NEW);
    }

    /** This progress if it belongs to the plan; otherwise the plan has not begun. */
    public PlanProgress of(PlanHead head) {
        return head.id().equals(planId) ? this : atStartOf(head.id());
    }

    /** The moves that are neither done nor skipped; of a cancelled plan, only those that still run. */
    public List<Move> unsettled(PlanHead head, List<Move> moves) {
        PlanProgress own = of(head);
        return IntStream.range(0, moves.size())
                .filter(index -> head.command() == PlanHead.Command.CANCEL
                        ? own.started.contains(index)
                        : !own.settled.get(index))
                .mapToObj(moves::get)
                .toList();
    }

    public boolean hasEnded(PlanHead head) {
        return of(head).status.phase().hasEnded();
    }
}
