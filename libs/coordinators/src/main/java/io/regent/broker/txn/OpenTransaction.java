package io.regent.broker.txn;

/**
 * A transaction that has begun, and whose markers are not all written.
 *
 * @param state as Kafka's tools name it
 */
public record OpenTransaction(String id, String state, long startedMs, int timeoutMs, int partitions) {
    /** Whether the transaction should have ended by now. */
    public boolean isLate(long nowMs) {
        return nowMs - startedMs > timeoutMs;
    }
}
