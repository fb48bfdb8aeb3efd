package io.regent.lab.report;

import static io.regent.lab.report.Html.tag;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;

/** Writes a report as one HTML page that needs no script and no other file. */
public final class HtmlRenderer {

    /** The content security policy makes the browser enforce that the page runs nothing and loads nothing. */
    private static final String HEAD = """
            <!doctype html>
            <html lang="en">
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; img-src data:">
            <link rel="icon" href="data:,">
            """;

    private HtmlRenderer() {}

    /** The page ends with the invocation and the report's JSON. */
    public static String text(Report report, Invocation invocation) {
        Block run = Block.drawn(
                "run",
                "How it was run",
                () -> List.of(
                        tag("pre.card", invocation.command()),
                        table(Table.of(invocation, Invocation.ROWS)),
                        fold(
                                "All figures, as --json writes them",
                                "",
                                tag("pre.card", report.json()).with("id", "json"))));
        return HEAD + tag("title", "Regent · " + report.title()) + "\n<style>\n" + resource("/io/regent/view/style.css")
                + resource("report.css") + "</style>\n"
                + tag("main", tag("h1", tag("b", "Regent"), " ", report.title()), html(report.blocks()), html(run))
                + "\n</html>\n";
    }

    private static List<Object> html(List<Block> blocks) {
        return blocks.stream().map(block -> html(block)).toList();
    }

    private static Object html(Block block) {
        return switch (block) {
            case Block.Headline headline ->
                List.of(
                        tag("p.verdict", headline.verdict()).with("id", "verdict"),
                        tag("p.facts", each("span", headline.facts())),
                        each("p.alarm", headline.alarms()));
            case Block.Section section ->
                tag("section", tag("h2", section.heading()), html(section.blocks()))
                        .with("id", section.id());
            case Block.Notes notes -> notes.items().isEmpty() ? "" : tag("ul", each("li", notes.items()));
            case Block.Cards cards ->
                tag(
                        "div.cards.texts",
                        cards.cards().stream().map(HtmlRenderer::card).toList());
            case Block.Drawing drawing -> drawing.html().get();
            case Block.Lines ignored -> "";
            case Table table -> table.rows().isEmpty() ? "" : table(table);
        };
    }

    private static Html card(Block.Card card) {
        return tag("div.card", tag("h3", card.heading()), each("p", card.paragraphs()));
    }

    private static List<Html> each(String selector, List<String> texts) {
        return texts.stream().map(text -> tag(selector, text)).toList();
    }

    /** On a phone the cells of a row are stacked, each with the heading of its column. */
    public static Html table(Table table) {
        Html body = tag(
                "tbody",
                table.rows().stream().map(cells -> row(table.headings(), cells)).toList());
        List<Html> headings = table.headings().stream()
                .map(heading -> tag("th", heading).with("scope", "col"))
                .toList();
        return headings.isEmpty()
                ? tag("table.pairs", body)
                : tag("table.columns", tag("thead", tag("tr", headings)), body);
    }

    private static Html row(List<String> headings, List<Cell> cells) {
        List<Html> values = IntStream.range(1, cells.size())
                .mapToObj(column ->
                        cell(cells.get(column)).with("data-column", headings.isEmpty() ? "" : headings.get(column)))
                .toList();
        return tag("tr", tag("th", cells.getFirst().text()).with("scope", "row"), values);
    }

    private static Html cell(Cell cell) {
        return tag("td", cell.style().isEmpty() ? cell.text() : tag("span." + cell.style(), cell.text()));
    }

    /** Content that a click on its heading expands. The heading ends with a figure. */
    public static Html fold(String heading, String figure, Object... content) {
        return tag("details", tag("summary", tag("span", heading), tag("b", figure)), List.of(content));
    }

    private static String resource(String name) {
        try (InputStream in = HtmlRenderer.class.getResourceAsStream(name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
