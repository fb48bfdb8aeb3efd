package io.regent.lab.report;

import com.google.common.collect.ImmutableSet;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What is counted of the transactional load and of simulated groups. Programs read the names of the fields: they stay.
 */
public enum AuditFigure {
    ORDERS("orders", "Orders acknowledged", false),
    COMMITTED("committed", "Transactions committed", false),
    ABORTED("aborted", "Transactions aborted", false),
    UNKNOWN("unknown", "Commits without a response", false),
    LONGEST_TRANSACTION_MS("longestMs", "Longest transaction, ms", false),
    MISSING("missing", "Orders not fully processed", true),
    DUPLICATED("duplicated", "Orders processed more than once", true),
    SUM("sumChange", "Change in the sum of all accounts", true),
    ABORTED_VISIBLE("abortedVisible", "Aborted records that are visible", true),
    COMMITS_LOST("commitsLost", "Committed transactions not visible", true),
    FOREIGN("foreign", "Records that belong to no order", true),
    HANGING("hangingPartitions", "Partitions not readable to their end", true),
    UNFINISHED("unfinishedProducers", "Producers that did not finish", true),

    COORDINATOR_CHANGES("coordinatorChanges", "Changes of the coordinator", false),
    LONGEST_SILENCE_MS("longestMs", "Longest time without a heartbeat, ms", false),
    ASSIGNMENTS("assignments", "Assignments that members learned", false),
    ASSIGNMENTS_LOST("assignmentsLost", "Assignments that a coordinator lost", true),
    PARTITIONS_LOST("partitionsLost", "Partitions that members lost", true),
    FENCED("fenced", "Members that had to join again", true),
    OWNED_TWICE("ownedTwice", "Partitions with two owners", true);

    public static final ImmutableSet<AuditFigure> OF_TRANSFERS = ImmutableSet.copyOf(EnumSet.range(ORDERS, UNFINISHED));
    public static final ImmutableSet<AuditFigure> OF_GROUPS =
            ImmutableSet.copyOf(EnumSet.range(COORDINATOR_CHANGES, OWNED_TWICE));

    private final String field;
    private final String label;
    private final boolean mustBeZero;

    AuditFigure(String field, String label, boolean mustBeZero) {
        this.field = field;
        this.label = label;
        this.mustBeZero = mustBeZero;
    }

    /** Its name in JSON. */
    public String field() {
        return field;
    }

    public String label() {
        return label;
    }

    public boolean mustBeZero() {
        return mustBeZero;
    }

    /** Returns a sentence for each figure that must be zero and is not. */
    public static List<String> violations(Map<AuditFigure, Long> figures) {
        return Stream.of(values())
                .filter(figure -> figure.mustBeZero && figures.getOrDefault(figure, 0L) != 0)
                .map(figure -> figure.label + ": " + figures.get(figure) + ".")
                .toList();
    }
}
