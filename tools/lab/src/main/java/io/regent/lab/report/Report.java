package io.regent.lab.report;

import java.util.List;

/**
 * The results of a command. Commands build it; {@link TextRenderer}, {@link HtmlRenderer} and {@link JsonRenderer}
 * write it.
 *
 * @param title the title of the HTML page
 * @param blocks the content of the text and of the page
 * @param data the content of the JSON file: {@link Fields}, or a list of them. Scripts depend on its keys.
 */
public record Report(String title, List<Block> blocks, Object data) {

    /** The report of a command that writes no files. */
    public static Report ofText(Block... blocks) {
        return new Report("", List.of(blocks), Fields.NONE);
    }
}
