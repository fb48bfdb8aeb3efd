package io.regent.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Tables of what released commits offer. They never lose a line: if a test of one fails, fix the product. */
public final class Tables {
    private Tables() {}

    /** The lines of a table in the resources of this test's package, without comments. There is at least one. */
    public static List<String> lines(Class<?> test, String table) {
        try (InputStream in = test.getResourceAsStream(table)) {
            List<String> lines = new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .toList();
            if (lines.isEmpty()) {
                throw new AssertionError(table + " is empty");
            }
            return lines;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * The lines with which a table describes a JSON document: the path and the type of each value.
     *
     * @param path the beginning of each line
     * @param json the parsed document, as maps, lists and scalars
     */
    public static Stream<String> fieldsOf(String path, Object json) {
        return switch (json) {
            case Map<?, ?> fields ->
                fields.entrySet().stream().flatMap(field -> fieldsOf(path + "/" + field.getKey(), field.getValue()));
            case List<?> elements ->
                Stream.concat(
                        Stream.of(path + " array"),
                        elements.stream().flatMap(element -> fieldsOf(path + "/*", element)));
            case Number number -> Stream.of(path + " number");
            case Boolean flag -> Stream.of(path + " boolean");
            case null -> Stream.of(path + " null");
            default -> Stream.of(path + " string");
        };
    }
}
