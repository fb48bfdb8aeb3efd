package io.regent.metadata;

/**
 * Asks where a replica's log ends if the records from an offset on are left out. The response is a {@link LogEnd}.
 *
 * @param leaderEpoch the current leader epoch of the partition; no log has a higher one
 * @param limit the first offset that is left out, or {@link #NO_LIMIT}
 */
public record LogQuestion(int leaderEpoch, long limit) {

    /** Asks for the end of the whole log. */
    public static final long NO_LIMIT = Long.MAX_VALUE;

    public boolean hasLimit() {
        return limit != NO_LIMIT;
    }
}
