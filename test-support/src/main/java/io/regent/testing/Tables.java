package io.regent.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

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
}
