package io.regent.lab.group;

import io.regent.lab.report.AuditFigure;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The check of simulated groups. Immutable.
 *
 * @param failure why the members could not continue to the end
 */
public record GroupVerdict(Map<AuditFigure, Long> figures, Optional<String> failure) {
    public long get(AuditFigure figure) {
        return figures.getOrDefault(figure, 0L);
    }

    public boolean passed() {
        return problems().isEmpty();
    }

    public String text() {
        if (!passed()) {
            return String.join(" ", problems());
        }
        return "No member lost a partition, and no assignment was lost"
                + (get(AuditFigure.COORDINATOR_CHANGES) == 0 ? ", but the coordinator never changed." : ".");
    }

    private List<String> problems() {
        Stream<String> counted = AuditFigure.violations(figures).stream();
        return Stream.concat(counted, failure.map(reason -> "The groups did not recover: " + reason).stream())
                .toList();
    }
}
