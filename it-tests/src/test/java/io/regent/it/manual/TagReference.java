package io.regent.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.metadata.RegentTag;
import java.util.Comparator;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Writes the manual's table of Regent's own tagged fields. Pure. */
final class TagReference {
    private static final String HEADER = """

            | Request | Number | In | Meaning |
            |---|---|---|---|
            """;

    private TagReference() {}

    /** Returns the table's lines. The meanings are the Javadoc of the constants in this source of {@link RegentTag}. */
    static Stream<String> lines(String source) {
        Stream<String> rows = Stream.of(RegentTag.values())
                .sorted(Comparator.comparing(RegentTag::request).thenComparingInt(RegentTag::number))
                .map(tag -> "| %s | %s | %s | %s |\n"
                        .formatted(
                                tag.request(),
                                tag.number(),
                                tag.direction().name().toLowerCase(Locale.ROOT),
                                meaningOf(tag, source)));
        return Stream.concat(Stream.of(HEADER), rows);
    }

    private static String meaningOf(RegentTag tag, String source) {
        Matcher end = Pattern.compile("\\*/\\s*" + tag + "\\(").matcher(source);
        assertThat(end.find()).as("%s has Javadoc", tag).isTrue();
        return source.substring(source.lastIndexOf("/**", end.start()) + "/**".length(), end.start())
                .replaceAll("\\s*\n\\s*\\*?\\s*", " ")
                .replaceAll("\\{@code ([^}]*)}", "`$1`")
                .strip();
    }
}
