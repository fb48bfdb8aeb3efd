package io.regent.it.storage.mishap;

/** The limits that the manual's guarantees name. Each suspends a part of the {@link Comparison} for its rows. */
enum Exemption {
    /** Only an operator can decide about the gap, so consumers wait. */
    AWAITS_OPERATOR,
    /** As {@link #AWAITS_OPERATOR}. A follower waits at the gap too, so writes can be refused. */
    FOLLOWER_AT_GAP,
    /** A file that is removed under a running broker is not restored from its open channel. */
    REMOVED_WHILE_OPEN
}
