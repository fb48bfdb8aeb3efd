package io.regent.lab.drill.transfer;

import io.regent.lab.drill.transfer.TransferLedger.Outcome;
import io.regent.lab.report.AuditFigure;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Compares what a {@code read_committed} consumer finds in the accounts with the ledger. A write without a response may
 * be there in full, or not at all.
 *
 * <p>One thread; no IO.
 */
final class TransferAudit {
    private final TransferLedger.Snapshot ledger;
    private final BitSet debited = new BitSet();
    private final BitSet credited = new BitSet();
    private final BitSet duplicated = new BitSet();
    private final BitSet visibleTransactions = new BitSet();
    private long sum;
    private long abortedVisible;
    private long foreign;

    TransferAudit(TransferLedger.Snapshot ledger) {
        this.ledger = ledger;
    }

    void found(int account, byte[] value) {
        Booking.decode(account, value).filter(this::wasWritten).ifPresentOrElse(this::count, () -> foreign++);
    }

    private boolean wasWritten(Booking booking) {
        return booking.order() >= 0
                && booking.order() < ledger.orders()
                && booking.transaction() >= 0
                && booking.transaction() < ledger.outcomes().size()
                && Booking.of(booking.order(), booking.transaction()).contains(booking);
    }

    private void count(Booking booking) {
        BitSet side = booking.amount() < 0 ? debited : credited;
        if (side.get(booking.order())) {
            duplicated.set(booking.order());
        }
        side.set(booking.order());
        sum += booking.amount();
        visibleTransactions.set(booking.transaction());
        if (ledger.outcomes().get(booking.transaction()) == Outcome.ABORTED) {
            abortedVisible++;
        }
    }

    TransferVerdict verdict(long hangingPartitions, long unfinishedProducers) {
        Map<AuditFigure, Long> figures = new EnumMap<>(AuditFigure.class);
        figures.put(AuditFigure.ORDERS, (long) ledger.acknowledged().cardinality());
        figures.put(AuditFigure.COMMITTED, transactions(Outcome.COMMITTED).count());
        figures.put(AuditFigure.ABORTED, transactions(Outcome.ABORTED).count());
        figures.put(AuditFigure.UNKNOWN, transactions(Outcome.UNKNOWN).count());
        figures.put(AuditFigure.LONGEST_TRANSACTION_MS, ledger.longestMs());
        figures.put(
                AuditFigure.MISSING,
                IntStream.range(0, ledger.orders()).filter(this::isMissing).count());
        figures.put(AuditFigure.DUPLICATED, (long) duplicated.cardinality());
        figures.put(AuditFigure.SUM, sum);
        figures.put(AuditFigure.ABORTED_VISIBLE, abortedVisible);
        figures.put(
                AuditFigure.COMMITS_LOST,
                transactions(Outcome.COMMITTED)
                        .filter(number -> !visibleTransactions.get(number))
                        .count());
        figures.put(AuditFigure.FOREIGN, foreign);
        figures.put(AuditFigure.HANGING, hangingPartitions);
        figures.put(AuditFigure.UNFINISHED, unfinishedProducers);
        return new TransferVerdict(Map.copyOf(figures));
    }

    private boolean isMissing(int order) {
        return debited.get(order) != credited.get(order)
                || (ledger.acknowledged().get(order) && !debited.get(order));
    }

    private IntStream transactions(Outcome outcome) {
        return IntStream.range(0, ledger.outcomes().size())
                .filter(number -> ledger.outcomes().get(number) == outcome);
    }
}
