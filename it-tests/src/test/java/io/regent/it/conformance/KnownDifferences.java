package io.regent.it.conformance;

import com.google.common.base.Splitter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The tables of differences in {@code docs/reference/conformance.md}. It remembers which rows were needed. One thread. */
public final class KnownDifferences {
    private static final Pattern QUOTED = Pattern.compile("`([^`]*)`");

    /** Where, field, Kafka, Regent and the reason. */
    private static final int COLUMNS = 5;

    private record Row(String text, Pattern where, Pattern field, Pattern kafka, Pattern regent) {
        boolean explains(Difference difference) {
            return !difference.field().equals(Difference.FAILURE)
                    && where.matcher(difference.where()).matches()
                    && field.matcher(difference.field()).matches()
                    && kafka.matcher(difference.kafka()).matches()
                    && regent.matcher(difference.regent()).matches();
        }
    }

    private final List<Row> rows = new ArrayList<>();
    private final Set<Row> needed = new HashSet<>();

    public KnownDifferences(List<String> page) {
        for (String line : page) {
            List<String> cells =
                    Splitter.on('|').trimResults().omitEmptyStrings().splitToList(line);
            if (line.startsWith("| `") && cells.size() == COLUMNS) {
                rows.add(new Row(
                        line, anyOf(cells.get(0)), anyOf(cells.get(1)), anyOf(cells.get(2)), anyOf(cells.get(3))));
            }
        }
    }

    private static Pattern anyOf(String cell) {
        return Pattern.compile(
                QUOTED.matcher(cell)
                        .results()
                        .map(quoted -> Splitter.on('*')
                                .splitToStream(quoted.group(1))
                                .map(Pattern::quote)
                                .collect(Collectors.joining(".*")))
                        .collect(Collectors.joining("|")),
                Pattern.DOTALL);
    }

    public List<Difference> unexplained(List<Difference> found) {
        List<Difference> rest = new ArrayList<>();
        for (Difference difference : found) {
            rows.stream()
                    .filter(row -> row.explains(difference))
                    .findFirst()
                    .ifPresentOrElse(needed::add, () -> rest.add(difference));
        }
        return rest;
    }

    /** The rows that have explained nothing so far. */
    public List<String> unneeded() {
        return rows.stream().filter(row -> !needed.contains(row)).map(Row::text).toList();
    }
}
