package io.regent.lab.group;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The check of simulated groups. Immutable.
 *
 * @param failure why the members could not continue to the end
 */
public record GroupVerdict(Map<GroupFigure, Long> figures, Optional<String> failure) {
    public long get(GroupFigure figure) {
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
                + (get(GroupFigure.COORDINATOR_CHANGES) == 0 ? ", but the coordinator never changed." : ".");
    }

    private List<String> problems() {
        Stream<String> counted = Stream.of(GroupFigure.values())
                .filter(figure -> figure.mustBeZero() && get(figure) > 0)
                .map(figure -> figure.label() + ": " + get(figure) + ".");
        return Stream.concat(counted, failure.map(reason -> "The groups did not recover: " + reason).stream())
                .toList();
    }
}
