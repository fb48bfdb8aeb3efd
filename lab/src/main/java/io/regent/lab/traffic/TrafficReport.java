package io.regent.lab.traffic;

import io.regent.cli.common.TextTable;
import io.regent.lab.report.Spread;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The rounds of all systems as one table. One thread; never prints. */
final class TrafficReport {
    private final Map<String, List<Map<TrafficFigure, Long>>> rounds = new LinkedHashMap<>();

    /** Adds a round. The first system is the one that the others are compared with. */
    void add(String system, Map<TrafficFigure, Long> round) {
        rounds.computeIfAbsent(system, name -> new ArrayList<>()).add(round);
    }

    List<String> lines() {
        TextTable table = new TextTable(row("median (least to most)", system -> system));
        for (TrafficFigure figure : TrafficFigure.values()) {
            table.row(row(figure.label(), system -> cell(system, figure)));
        }
        return table.lines();
    }

    private String[] row(String heading, UnaryOperator<String> cell) {
        return Stream.concat(Stream.of(heading), rounds.keySet().stream().map(cell))
                .toArray(String[]::new);
    }

    private String cell(String system, TrafficFigure figure) {
        String first = rounds.keySet().iterator().next();
        Optional<Spread> base = system.equals(first) ? Optional.empty() : spread(first, figure);
        return spread(system, figure)
                .map(own -> text(own) + base.map(other -> ratio(own, other)).orElse(""))
                .orElse("not supported");
    }

    private static String text(Spread spread) {
        return String.format(Locale.ROOT, "%,.0f (%,d to %,d)", spread.median(), spread.least(), spread.greatest());
    }

    private static String ratio(Spread own, Spread base) {
        return String.format(Locale.ROOT, " x%.2f", own.median() / base.median());
    }

    private Optional<Spread> spread(String system, TrafficFigure figure) {
        long[] values = rounds.get(system).stream()
                .filter(round -> round.containsKey(figure))
                .mapToLong(round -> round.get(figure))
                .toArray();
        return values.length == 0 ? Optional.empty() : Optional.of(Spread.of(values));
    }
}
