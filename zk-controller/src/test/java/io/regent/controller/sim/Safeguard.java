package io.regent.controller.sim;

/** What keeps records through power cuts. A test switches one off, to show that the checks notice that. */
enum Safeguard {
    /** Brokers report their storage ids, so that one that has lost its storage waits for all replicas. */
    STORAGE_IDS,
    /** A leader flushes before it commits while Kafka would wait for a follower. */
    FLUSH_BEFORE_COMMIT
}
