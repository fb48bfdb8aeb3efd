package io.regent.lab.bench;

import io.regent.lab.report.Numbers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The measured values of one system.
 *
 * <p>One thread.
 */
final class Samples {
    private final Map<ControllerFigure, List<Double>> values = new EnumMap<>(ControllerFigure.class);

    void add(ControllerFigure figure, double value) {
        values.computeIfAbsent(figure, of -> new ArrayList<>()).add(value);
    }

    void addNanos(ControllerFigure figure, long nanos) {
        add(figure, Numbers.toMs(nanos));
    }

    List<Double> of(ControllerFigure figure) {
        return Collections.unmodifiableList(values.getOrDefault(figure, List.of()));
    }

    /**
     * The latest value of each time that was added since {@link #counts} had returned {@code since}, with its label.
     */
    String newTimes(Map<ControllerFigure, Integer> since) {
        return values.entrySet().stream()
                .filter(entry -> entry.getKey().unit() == ControllerFigure.Unit.MS
                        && entry.getValue().size() > since.getOrDefault(entry.getKey(), 0))
                .map(entry -> String.format(
                        Locale.ROOT,
                        "%s %.0f ms",
                        entry.getKey().label().strip(),
                        entry.getValue().getLast()))
                .collect(Collectors.joining("; "));
    }

    /** The number of values of each figure. */
    Map<ControllerFigure, Integer> counts() {
        Map<ControllerFigure, Integer> counts = new EnumMap<>(ControllerFigure.class);
        values.forEach((figure, all) -> counts.put(figure, all.size()));
        return counts;
    }
}
