package io.regent.lab;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.regent.lab.report.JsonRenderer;
import io.regent.lab.report.Report;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Tables of the commands, options and JSON fields of the released commits, which
 * {@code docs/reference/compatibility.md} promises to keep. If a test fails, change the product, not the table.
 */
public final class PromisedTable {
    private PromisedTable() {}

    /** The lines of a table, without its comments. */
    static Stream<String> lines(String table) {
        try (InputStream in = PromisedTable.class.getResourceAsStream(table)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().filter(line -> !line.startsWith("#"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The fields that one of the commands wrote to its JSON file. */
    public static Stream<String> jsonFields(String command) {
        return lines("json-fields.txt")
                .filter(line -> line.startsWith(command + ": "))
                .map(line -> line.substring(command.length() + 2));
    }

    /** A line for each value in a report's JSON: the path to it, and its type. */
    public static Set<String> fieldsOf(Report report) throws IOException {
        Set<String> fields = new TreeSet<>();
        try (JsonParser parser = new JsonFactory().createParser(JsonRenderer.text(report))) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token.isScalarValue()) {
                    String path = parser.getParsingContext().pathAsPointer().toString();
                    fields.add(path.replaceAll("/\\d+", "/*") + " " + typeOf(token));
                }
            }
        }
        return fields;
    }

    private static String typeOf(JsonToken token) {
        if (token.isNumeric()) {
            return "number";
        }
        return token.isBoolean() ? "boolean" : "string";
    }
}
