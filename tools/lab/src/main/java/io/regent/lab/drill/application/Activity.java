package io.regent.lab.drill.application;

/** What an application does, and may have to pause. */
public enum Activity {
    WRITES,
    READS,
    COMMITS,
    FETCHES,
    TRANSACTIONS
}
