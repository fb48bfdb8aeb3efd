package io.regent.admin.output;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.PrettyPrinter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.MinimalPrettyPrinter;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Map;

/** Writes the documents of {@code --json}. Stateless. */
public final class JsonText {
    private JsonText() {}

    /**
     * The document in ASCII, which every terminal shows.
     *
     * @param document maps, collections, numbers, booleans and optionals (empty is null); any other value is written as
     *     its text
     */
    public static String of(Map<String, ?> document) {
        return text(document, '~', new DefaultPrettyPrinter());
    }

    /** Like {@link #of}, on one line. */
    public static String line(Map<String, ?> document) {
        return text(document, '~', new MinimalPrettyPrinter());
    }

    /** Like {@link #of}, for a file in UTF-8. */
    public static String inUnicode(Object document) {
        return text(document, 0, new DefaultPrettyPrinter());
    }

    /** @param highestUnescaped 0 for no limit */
    private static String text(Object document, int highestUnescaped, PrettyPrinter layout) {
        StringWriter text = new StringWriter();
        try (JsonGenerator generator = new JsonFactory().createGenerator(text).setPrettyPrinter(layout)) {
            generator.setHighestNonEscapedChar(highestUnescaped);
            JsonValues.write(generator, document);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }
}
