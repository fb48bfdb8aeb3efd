package io.regent.lab.drill.transfer;

import io.regent.lab.report.AuditFigure;
import java.util.Map;

/**
 * The outcome of the transactional load.
 *
 * @param figures one that is not there is 0
 */
public record TransferVerdict(Map<AuditFigure, Long> figures) {
    public long get(AuditFigure figure) {
        return figures.getOrDefault(figure, 0L);
    }

    public boolean passed() {
        return AuditFigure.violations(figures).isEmpty();
    }

    /** A one-line summary. */
    public String text() {
        return passed()
                ? "Each order was processed exactly once, the total is unchanged, and no aborted record is visible."
                : String.join(" ", AuditFigure.violations(figures));
    }
}
