package io.regent.lab.group;

/** What is counted about simulated groups. */
public enum GroupFigure {
    COORDINATOR_CHANGES("coordinatorChanges", "Changes of the coordinator", false),
    LONGEST_MS("longestMs", "Longest time without a heartbeat, ms", false),
    ASSIGNMENTS("assignments", "Assignments that members learned", false),
    ASSIGNMENTS_LOST("assignmentsLost", "Assignments that a coordinator lost", true),
    PARTITIONS_LOST("partitionsLost", "Partitions that members lost", true),
    FENCED("fenced", "Members that had to join again", true),
    OWNED_TWICE("ownedTwice", "Partitions with two owners", true);

    private final String field;
    private final String label;
    private final boolean mustBeZero;

    GroupFigure(String field, String label, boolean mustBeZero) {
        this.field = field;
        this.label = label;
        this.mustBeZero = mustBeZero;
    }

    /** The name in JSON. */
    public String field() {
        return field;
    }

    public String label() {
        return label;
    }

    public boolean mustBeZero() {
        return mustBeZero;
    }
}
