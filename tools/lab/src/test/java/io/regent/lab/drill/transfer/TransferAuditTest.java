package io.regent.lab.drill.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.lab.report.AuditFigure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TransferAuditTest {
    private final TransferLedger ledger = new TransferLedger();
    private final int order = ledger.nextOrder();
    private final int unacknowledged = ledger.nextOrder();
    private final int aborted = ledger.nextTransaction();
    private final int unknown = ledger.nextTransaction();
    private final int committed = ledger.nextTransaction();
    private final List<Booking> visible = new ArrayList<>(Booking.of(order, committed));

    private Map<AuditFigure, Long> violations() {
        ledger.acknowledged(order);
        ledger.commitRequested(unknown);
        ledger.committed(committed);
        TransferAudit audit = new TransferAudit(ledger.snapshot());
        visible.forEach(booking -> audit.found(booking.account(), booking.encode()));
        TransferVerdict verdict = audit.verdict(0, 0);
        Map<AuditFigure, Long> found = new HashMap<>(verdict.figures());
        found.entrySet().removeIf(figure -> !figure.getKey().mustBeZero() || figure.getValue() == 0);
        assertThat(verdict.passed()).isEqualTo(found.isEmpty());
        return found;
    }

    @Test
    void whatGotNoAnswerMayBeThereOrNot() {
        assertThat(violations()).isEmpty();
        visible.addAll(Booking.of(unacknowledged, unknown));
        assertThat(violations()).isEmpty();
    }

    @Test
    void halfATransferChangesTheSum() {
        visible.add(Booking.of(unacknowledged, unknown).getFirst());
        assertThat(violations()).isEqualTo(Map.of(AuditFigure.MISSING, 1L, AuditFigure.SUM, -2L));
    }

    @Test
    void anOrderThatIsCarriedOutTwiceIsFound() {
        visible.addAll(Booking.of(order, unknown));
        assertThat(violations()).isEqualTo(Map.of(AuditFigure.DUPLICATED, 1L));
    }

    @Test
    void abortedRecordsMustNotBeVisible() {
        visible.addAll(Booking.of(unacknowledged, aborted));
        assertThat(violations()).isEqualTo(Map.of(AuditFigure.ABORTED_VISIBLE, 2L));
    }

    @Test
    void aLostCommitIsFoundEvenIfItsOrderWasRepeated() {
        visible.clear();
        assertThat(violations()).isEqualTo(Map.of(AuditFigure.MISSING, 1L, AuditFigure.COMMITS_LOST, 1L));
        visible.addAll(Booking.of(order, unknown));
        assertThat(violations()).isEqualTo(Map.of(AuditFigure.COMMITS_LOST, 1L));
    }

    @Test
    void recordsThatNobodyWroteAreFound() {
        visible.addAll(
                List.of(new Booking(order, committed, 0, 99), new Booking(-1, 0, 0, 1), new Booking(order, 99, 0, -1)));
        assertThat(violations()).isEqualTo(Map.of(AuditFigure.FOREIGN, 3L));
    }

    @Test
    void aHangingTransactionOrAStuckProducerFails() {
        TransferAudit audit = new TransferAudit(ledger.snapshot());
        assertThat(audit.verdict(0, 0).passed()).isTrue();
        assertThat(audit.verdict(1, 0).passed()).isFalse();
        assertThat(audit.verdict(0, 1).passed()).isFalse();
    }
}
