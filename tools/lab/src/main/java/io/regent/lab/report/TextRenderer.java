package io.regent.lab.report;

import io.regent.admin.output.Cells;
import io.regent.admin.output.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Writes a report for a terminal, with an empty line between its blocks. Pure. */
public final class TextRenderer {

    /** A line that fits 100 columns with its indentation, or else one long word. */
    private static final Pattern LINE = Pattern.compile("\\S.{0,97}(?= |$)|\\S+");

    private TextRenderer() {}

    public static List<String> lines(Report report) {
        return lines(report.blocks());
    }

    private static List<String> lines(List<Block> blocks) {
        return separated(blocks.stream().map(block -> lines(block, blocks)));
    }

    private static List<String> lines(Block block, List<Block> siblings) {
        return switch (block) {
            case Block.Headline ignored -> List.of();
            case Block.Drawing ignored -> List.of();
            case Block.Lines lines -> lines.lines();
            case Block.Section section -> headed(section.heading(), lines(section.blocks()));
            case Block.Notes notes -> bullets(notes.items());
            case Block.Cards cards ->
                separated(cards.cards().stream().map(card -> headed(card.heading(), bullets(card.paragraphs()))));
            case Table table -> table.rows().isEmpty() ? List.of() : table(table, siblings);
        };
    }

    private static List<String> separated(Stream<List<String>> parts) {
        return Cells.paragraphs(parts.filter(part -> !part.isEmpty()));
    }

    private static List<String> headed(String heading, List<String> lines) {
        return lines.isEmpty()
                ? lines
                : Stream.concat(Stream.of(heading), lines.stream()).toList();
    }

    private static List<String> bullets(List<String> paragraphs) {
        return paragraphs.stream()
                .flatMap(text -> wrapped("- " + text).stream())
                .toList();
    }

    /** Breaks a paragraph into lines, and indents all but the first. */
    public static List<String> wrapped(String paragraph) {
        return LINE.matcher(paragraph)
                .results()
                .map(line -> (line.start() == 0 ? "" : "  ") + line.group())
                .toList();
    }

    /** Its columns line up with those of the sibling tables that have as many. */
    private static List<String> table(Table table, List<Block> siblings) {
        List<String[]> own = texts(table);
        TextTable all = new TextTable(own.getFirst());
        own.stream().skip(1).forEach(all::row);
        for (Block sibling : siblings) {
            if (sibling instanceof Table other
                    && other.headings().size() == table.headings().size()) {
                texts(other).forEach(all::row);
            }
        }
        return all.lines().subList(0, own.size());
    }

    private static List<String[]> texts(Table table) {
        List<String[]> rows = new ArrayList<>();
        if (!table.headings().isEmpty()) {
            rows.add(table.headings().toArray(String[]::new));
        }
        for (List<Cell> row : table.rows()) {
            String[] texts = row.stream().map(Cell::text).toArray(String[]::new);
            texts[0] = "  " + texts[0];
            rows.add(texts);
        }
        return rows;
    }
}
