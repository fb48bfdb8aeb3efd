package io.regent.lab.report;

import io.regent.admin.output.Document;
import io.regent.admin.output.JsonText;
import java.util.List;

/**
 * The results of a command. Commands build it; {@link TextRenderer} and {@link HtmlRenderer} write it.
 *
 * @param title the title of the HTML page
 * @param blocks the content of the text and of the page
 * @param data the content of the JSON file: a {@link Document}, or a list of them. Scripts depend on its keys.
 */
public record Report(String title, List<Block> blocks, Object data) {

    /** The report of a command that writes no files. */
    public static Report ofText(Block... blocks) {
        return new Report("", List.of(blocks), new Document());
    }

    /** Returns the data as indented JSON. */
    public String json() {
        return JsonText.inUnicode(data) + "\n";
    }
}
