package io.regent.admin.groups;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Nearest;
import io.regent.admin.topics.Selection;
import io.regent.common.Printable;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;

/**
 * Offsets in the CSV of {@code kafka-consumer-groups.sh}: {@code topic,partition,offset} for one group, and
 * {@code group,topic,partition,offset} for several. Pure.
 *
 * <p>A group may have any name, so its cell cannot show whether it is {@linkplain TextCell escaped}. The topic's cell
 * can, because no topic has a colon. A line is therefore unescaped only if its topic is marked.
 *
 * <p>A file may have a title, quotes, semicolons, tabs and blank lines. A header gives the order of the columns.
 * Numbers such as {@code 1.23E+11} and {@code 1,234} are refused.
 *
 * <p>The group {@code =1+1} is saved as {@code text:=1+1,text:orders,0,42}, and the topic {@code -old} as
 * {@code billing,text:-old,0,42}. Names that look like numbers or dates are saved unchanged.
 */
public final class OffsetFile {
    private static final String GROUP = "group";
    private static final List<String> SHORT_FORM = List.of("topic", "partition", "offset");
    private static final List<String> LONG_FORM = List.of(GROUP, "topic", "partition", "offset");
    private static final Pattern PARTITION_AND_OFFSET = Pattern.compile("[\\s,;|\"]\\d+[\\s,;|\"]+\\d");

    private final String name;

    /** @param name what errors call the file */
    public OffsetFile(String name) {
        this.name = name;
    }

    public static List<String> linesOf(Map<TopicPartition, Long> offsets) {
        return lines(offsets, topic -> TextCell.needsEscape(topic) ? TextCell.escaped(topic) : topic);
    }

    /** @throws CommandFailure if the group's name is empty */
    public static List<String> linesOf(String group, Map<TopicPartition, Long> offsets) {
        if (group.isEmpty()) {
            throw new CommandFailure(
                    "a line cannot hold the name of group ''; save that group alone, and name the others");
        }
        return lines(offsets, topic -> nameCells(group, topic));
    }

    private static String nameCells(String group, String topic) {
        if (!TextCell.needsEscape(group) && !TextCell.needsEscape(topic)) {
            return CsvRow.quoted(group) + "," + topic;
        }
        boolean escapesGroup = TextCell.needsEscape(group) || TextCell.isMarked(group);
        return (escapesGroup ? TextCell.escaped(group) : CsvRow.quoted(group)) + "," + TextCell.escaped(topic);
    }

    private static List<String> lines(Map<TopicPartition, Long> offsets, UnaryOperator<String> nameCellsOfTopic) {
        return offsets.keySet().stream()
                .sorted(Selection.BY_NAME)
                .map(each -> nameCellsOfTopic.apply(each.topic()) + "," + each.partition() + "," + offsets.get(each))
                .toList();
    }

    /**
     * Returns the offsets by group.
     *
     * @param groups the one to which a file without groups belongs; or those to take from a file with groups, none for
     *     all
     * @throws CommandFailure naming the first line that is wrong or ambiguous
     */
    public SortedMap<String, Map<TopicPartition, Long>> parse(List<String> lines, Set<String> groups) {
        List<CsvRow> rows = CsvRow.split(lines, SHORT_FORM.size()).stream()
                .filter(row -> !isComment(row))
                .toList();
        // Single cells above a header are a title.
        Optional<CsvRow> header = rows.stream()
                .dropWhile(row -> row.cells().size() == 1)
                .findFirst()
                .filter(row -> headings(row).containsAll(SHORT_FORM));
        List<CsvRow> data = header.map(row -> rows.subList(rows.indexOf(row) + 1, rows.size()))
                .orElseGet(() -> rows.stream().dropWhile(OffsetFile::isTitle).toList());
        if (data.isEmpty()) {
            throw new CommandFailure(name + " has no offsets");
        }
        List<String> columns = header.map(this::columns)
                .orElse(data.getFirst().cells().size() > SHORT_FORM.size() ? LONG_FORM : SHORT_FORM);
        SortedMap<String, Map<TopicPartition, Long>> offsets = new TreeMap<>();
        data.forEach(row -> add(row, columns, groups, offsets));
        for (String group : groups) {
            if (!offsets.containsKey(group)) {
                throw new CommandFailure(
                        name + " has no offsets of group '" + group + "'" + Nearest.hint(group, offsets.keySet()));
            }
        }
        return Maps.filterKeys(offsets, group -> groups.isEmpty() || groups.contains(group));
    }

    /** Whether the row is a single cell, and not a line of offsets with another separator than the rest. */
    private static boolean isTitle(CsvRow row) {
        return row.cells().size() == 1
                && !PARTITION_AND_OFFSET.matcher(row.text()).find();
    }

    private boolean isComment(CsvRow row) {
        boolean isMarked = row.text().stripLeading().startsWith("#");
        if (isMarked
                && row.cells().size() == LONG_FORM.size()
                && row.cells().getLast().matches("\\d+")) {
            throw failure(
                    row,
                    "it may be a comment, or belong to group '" + row.cells().getFirst()
                            + "'; remove the line, or put the name in quotes");
        }
        return isMarked && !headings(row).containsAll(SHORT_FORM);
    }

    private static List<String> headings(CsvRow row) {
        return row.cells().stream()
                .map(cell -> cell.toLowerCase(Locale.ROOT)
                        .replaceAll("[^a-z]", "")
                        .replaceAll("^(consumer|committed|current|new)|(id|name)$", ""))
                .toList();
    }

    /** An unknown column is refused, since it might be that of the groups. */
    private List<String> columns(CsvRow header) {
        List<String> columns = headings(header);
        if (!LONG_FORM.containsAll(columns) || Set.copyOf(columns).size() < columns.size()) {
            throw failure(header, "keep only one column each for group, topic, partition and offset");
        }
        return columns;
    }

    private void add(
            CsvRow row, List<String> columns, Set<String> groups, Map<String, Map<TopicPartition, Long>> offsets) {
        if (row.cells().size() != columns.size() || row.cells().contains("")) {
            throw failure(row, "expected " + String.join(",", columns) + ", not: " + Printable.forLog(row.text()));
        }
        List<String> cells =
                TextCell.isMarked(row.cells().get(columns.indexOf("topic"))) ? unescaped(row) : row.cells();
        UnaryOperator<String> cell = column -> cells.get(columns.indexOf(column));
        String topic = cell.apply("topic").strip();
        if (!Topic.isValid(topic)) {
            throw failure(row, "'" + topic + "' cannot name a topic");
        }
        var partition =
                new TopicPartition(topic, (int) number(row, "partition", cell.apply("partition"), Integer.MAX_VALUE));
        long offset = number(row, "offset", cell.apply("offset"), Long.MAX_VALUE);
        if (!columns.contains(GROUP) && groups.size() != 1) {
            throw new CommandFailure(name + " names no group; give exactly one with --group");
        }
        String group = columns.contains(GROUP) ? cell.apply(GROUP) : Iterables.getOnlyElement(groups);
        Long earlier = offsets.computeIfAbsent(group, _ -> new HashMap<>()).put(partition, offset);
        if (earlier != null && earlier != offset) {
            throw failure(
                    row, partition + " has the offset " + offset + " here, and " + earlier + " in an earlier line");
        }
    }

    private List<String> unescaped(CsvRow row) {
        try {
            return row.cells().stream().map(TextCell::unescaped).toList();
        } catch (IllegalArgumentException e) {
            throw failure(row, "a percent sign in an escaped name must be written as %25");
        }
    }

    private long number(CsvRow row, String column, String text, long max) {
        Long number = Longs.tryParse(text.strip());
        if (number != null && number >= 0 && number <= max) {
            return number;
        }
        boolean isFormatted = text.matches("\\d+[.,'\\hEe][\\d.,'\\hEe+]+");
        throw failure(
                row,
                "the " + column + " '" + text + "' "
                        + (isFormatted
                                ? "looks formatted or rounded by a spreadsheet; write the original number in digits only"
                                : "is not a whole number from 0 to " + max));
    }

    private CommandFailure failure(CsvRow row, String problem) {
        return new CommandFailure(name + ", line " + row.line() + ": " + problem);
    }
}
