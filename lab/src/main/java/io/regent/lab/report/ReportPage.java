package io.regent.lab.report;

import static io.regent.lab.report.Html.tag;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A report: its result as one sentence, a line of facts, and sections. One thread. */
public final class ReportPage {
    /** The policy holds the browser to what the file promises: it runs nothing and loads nothing. */
    private static final String HEAD = """
            <!doctype html>
            <html lang="en">
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; img-src data:">
            <link rel="icon" href="data:,">
            """;

    private final String title;
    private final List<Html> parts = new ArrayList<>();

    /** @param verdict the texts and elements of the sentence */
    public ReportPage(String title, List<?> verdict, List<String> facts) {
        this.title = title;
        parts.add(tag("h1", title));
        parts.add(tag("p.verdict", verdict).with("id", "verdict"));
        parts.add(tag("p.facts", facts.stream().map(fact -> tag("span", fact)).toList()));
    }

    /** Adds a line that nobody should overlook. */
    public void alarm(String text) {
        parts.add(tag("p.alarm", text));
    }

    /** @param id by which a link can point to it */
    public void section(String id, String heading, Object... content) {
        parts.add(tag("section", tag("h2", heading), List.of(content)).with("id", id));
    }

    /** Content that opens by a click on its heading, which has a figure at its end. */
    public static Html fold(String heading, String figure, boolean open, Object... content) {
        Html fold = tag("details", tag("summary", tag("span", heading), tag("b", figure)), List.of(content));
        return open ? fold.with("open", "") : fold;
    }

    /** The whole file. */
    public String text() {
        return HEAD + tag("title", title) + "\n<style>\n" + resource("/io/regent/view/style.css")
                + resource("report.css") + "</style>\n" + tag("main", parts) + "\n</html>\n";
    }

    private static String resource(String name) {
        try (InputStream in = ReportPage.class.getResourceAsStream(name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
