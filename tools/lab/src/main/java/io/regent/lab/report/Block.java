package io.regent.lab.report;

import java.util.List;
import java.util.function.Supplier;

/** A part of a report. Its strings are plain text, never markup. */
public sealed interface Block
        permits Table, Block.Headline, Block.Section, Block.Notes, Block.Cards, Block.Drawing, Block.Lines {

    /**
     * The top of the page. The text omits it: in a terminal the result belongs in the last line.
     *
     * @param verdict the result as one sentence, in strings and {@link Html} elements
     * @param alarms failures that no reader should miss
     */
    record Headline(List<?> verdict, List<String> facts, List<String> alarms) implements Block {}

    /** @param id the anchor for links */
    record Section(String id, String heading, List<Block> blocks) implements Block {}

    /** A bulleted list. */
    record Notes(List<String> items) implements Block {}

    /** Short texts, side by side on the page. */
    record Cards(List<Card> cards) implements Block {}

    record Card(String heading, List<String> paragraphs) {}

    /** Charts and other content for the page only. It is built on demand, since most runs write no page. */
    record Drawing(Supplier<?> html) implements Block {}

    /** Content for the text only. */
    record Lines(List<String> lines) implements Block {}

    static Block section(String id, String heading, Block... blocks) {
        return new Section(id, heading, List.of(blocks));
    }

    /** A section for the page only. */
    static Block drawn(String id, String heading, Supplier<?> html) {
        return section(id, heading, new Drawing(html));
    }
}
