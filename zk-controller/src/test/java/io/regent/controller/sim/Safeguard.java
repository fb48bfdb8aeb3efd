package io.regent.controller.sim;

/** What keeps records through failures. A test switches one off, to show that the checks notice that. */
enum Safeguard {
    /** Brokers report their storage ids, so that one that has lost its storage waits for all replicas. */
    STORAGE_IDS,
    /** A leader flushes before it commits while Kafka would wait for a follower. */
    FLUSH_BEFORE_COMMIT,
    /** A leader responds to acks=1 only when the ISR has the record. */
    WAIT_FOR_ISR
}
