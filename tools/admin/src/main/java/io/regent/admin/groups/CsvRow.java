package io.regent.admin.groups;

import com.google.common.base.CharMatcher;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The cells of one line of a CSV file, without the empty ones at its end. Immutable.
 *
 * @param line its number, from 1
 * @param cells none if a quote is misplaced
 */
record CsvRow(int line, String text, List<String> cells) {
    /** The comma is last, since a file with another separator may have commas in its numbers. */
    private static final List<Pattern> CELL_BY_SEPARATOR = Stream.of("\t", ";", "|", ",")
            .map(separator -> Pattern.compile(
                    "\\G *+(?:\"((?:[^\"]++|\"\")*+)\" *+|([^\"%1$s]*+))([%1$s]|\\z)".formatted(separator)))
            .toList();

    /** An empty row of a spreadsheet, or its note on the separator. */
    private static final Pattern NO_ROW = Pattern.compile("[\\s,;|\"]*|\"?sep=.\"?\\s*");

    /** The invisible characters around a cell without quotes, which would otherwise name another group. */
    private static final CharMatcher PADDING = CharMatcher.whitespace().or(CharMatcher.anyOf("\u200b\ufeff"));

    /** Splits the lines at the separator that gives the most of them enough cells. */
    static List<CsvRow> split(List<String> lines, int minCells) {
        return CELL_BY_SEPARATOR.stream()
                .map(cell -> IntStream.range(0, lines.size())
                        .filter(index -> !NO_ROW.matcher(lines.get(index)).matches())
                        .mapToObj(index -> new CsvRow(index + 1, lines.get(index), cellsOf(lines.get(index), cell)))
                        .toList())
                .max(Comparator.comparingLong(rows -> rows.stream()
                        .filter(row -> row.cells().size() >= minCells)
                        .count()))
                .orElseThrow();
    }

    private static List<String> cellsOf(String line, Pattern pattern) {
        List<String> cells = new ArrayList<>();
        Matcher cell = pattern.matcher(line);
        while (cell.find()) {
            cells.add(
                    cell.group(1) == null
                            ? PADDING.trimFrom(cell.group(2))
                            : cell.group(1).replace("\"\"", "\""));
            if (cell.group(3).isEmpty()) {
                return cells.reversed().stream()
                        .dropWhile(String::isEmpty)
                        .toList()
                        .reversed();
            }
        }
        return List.of();
    }

    static String quoted(String cell) {
        return cell.matches("[\\w.-]+") ? cell : '"' + cell.replace("\"", "\"\"") + '"';
    }
}
