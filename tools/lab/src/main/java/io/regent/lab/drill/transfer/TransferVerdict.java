package io.regent.lab.drill.transfer;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The outcome of the transactional load.
 *
 * @param figures one that is not there is 0
 */
public record TransferVerdict(Map<TransferFigure, Long> figures) {
    public long get(TransferFigure figure) {
        return figures.getOrDefault(figure, 0L);
    }

    public boolean passed() {
        return violations().isEmpty();
    }

    /** A one-line summary. */
    public String text() {
        return passed()
                ? "Each order was processed exactly once, the total is unchanged, and no aborted record is visible."
                : String.join(" ", violations());
    }

    private List<String> violations() {
        return Stream.of(TransferFigure.values())
                .filter(figure -> figure.mustBeZero() && get(figure) != 0)
                .map(figure -> figure.label() + ": " + get(figure) + ".")
                .toList();
    }
}
