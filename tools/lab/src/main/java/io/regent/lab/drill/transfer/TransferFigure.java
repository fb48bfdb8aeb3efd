package io.regent.lab.drill.transfer;

/** What is counted of the transactional load. Programs read the names of the fields: they stay. */
public enum TransferFigure {
    ORDERS("orders", "Orders acknowledged", false),
    COMMITTED("committed", "Transactions committed", false),
    ABORTED("aborted", "Transactions aborted", false),
    UNKNOWN("unknown", "Commits without a response", false),
    LONGEST_MS("longestMs", "Longest transaction, ms", false),
    MISSING("missing", "Orders not fully processed", true),
    DUPLICATED("duplicated", "Orders processed more than once", true),
    SUM("sumChange", "Change in the sum of all accounts", true),
    ABORTED_VISIBLE("abortedVisible", "Aborted records that are visible", true),
    COMMITS_LOST("commitsLost", "Committed transactions not visible", true),
    FOREIGN("foreign", "Records that belong to no order", true),
    HANGING("hangingPartitions", "Partitions not readable to their end", true),
    UNFINISHED("unfinishedProducers", "Producers that did not finish", true);

    private final String field;
    private final String label;
    private final boolean mustBeZero;

    TransferFigure(String field, String label, boolean mustBeZero) {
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
}
