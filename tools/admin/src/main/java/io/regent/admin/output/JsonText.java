package io.regent.admin.output;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Map;

/** Writes the documents of {@code --json}, in ASCII. Stateless. */
public final class JsonText {
    private JsonText() {}

    /**
     * @param document maps, collections, numbers, booleans and optionals (empty is null); any other value is written as
     *     its text
     */
    public static String of(Map<String, ?> document) {
        StringWriter text = new StringWriter();
        try (JsonGenerator generator = new JsonFactory().createGenerator(text).useDefaultPrettyPrinter()) {
            generator.setHighestNonEscapedChar('~');
            JsonValues.write(generator, document);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }
}
