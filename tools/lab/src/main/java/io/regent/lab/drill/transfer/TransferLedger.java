package io.regent.lab.drill.transfer;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** The responses that the producers received for their orders and transactions, both numbered from 0. Any thread. */
final class TransferLedger {
    /** How a transaction ends. Until its commit is requested, it can only be aborted. */
    enum Outcome {
        ABORTED,
        UNKNOWN,
        COMMITTED
    }

    /**
     * The ledger at one moment.
     *
     * @param orders how many were sent
     * @param outcomes of each transaction
     */
    record Snapshot(int orders, BitSet acknowledged, List<Outcome> outcomes, long longestMs) {}

    private final BitSet acknowledged = new BitSet();
    private final List<Outcome> outcomes = new ArrayList<>();
    private int orders;
    private long longestMs;

    synchronized int nextOrder() {
        return orders++;
    }

    synchronized void acknowledged(int order) {
        acknowledged.set(order);
    }

    synchronized int nextTransaction() {
        outcomes.add(Outcome.ABORTED);
        return outcomes.size() - 1;
    }

    synchronized void commitRequested(int transaction) {
        outcomes.set(transaction, Outcome.UNKNOWN);
    }

    synchronized void committed(int transaction) {
        outcomes.set(transaction, Outcome.COMMITTED);
    }

    synchronized void transactionTook(long ms) {
        longestMs = Math.max(longestMs, ms);
    }

    synchronized Snapshot snapshot() {
        return new Snapshot(orders, (BitSet) acknowledged.clone(), List.copyOf(outcomes), longestMs);
    }
}
