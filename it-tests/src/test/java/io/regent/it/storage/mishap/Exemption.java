package io.regent.it.storage.mishap;

/** The limits that the manual's guarantees name. Each suspends a part of the {@link Comparison} for its rows. */
enum Exemption {
    /** Two compacted replicas lack different segments, so consumers wait. */
    DIFFERENT_GAPS,
    /** A follower meets a gap that it cannot pass, so it waits, and writes can be refused. */
    FOLLOWER_AT_GAP,
    /** An abort marker is missing together with its transaction index, so aborted records are visible. */
    LOST_ABORT_MARKER,
    /** A file that is removed under a running broker is not restored from its open channel. */
    REMOVED_WHILE_OPEN
}
