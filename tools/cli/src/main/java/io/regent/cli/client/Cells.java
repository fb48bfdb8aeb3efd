package io.regent.cli.client;

import com.google.common.base.Joiner;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Values as the cells of a table. Stateless. */
final class Cells {
    static final String NONE = "-";
    static final String UNKNOWN = "unknown";

    private Cells() {}

    static String number(Optional<? extends Number> value, String otherwise) {
        return value.map(Object::toString).orElse(otherwise);
    }

    static String list(Collection<?> values) {
        return values.isEmpty() ? NONE : Joiner.on(',').join(values);
    }

    /** The paragraphs, with an empty line between two. */
    static List<String> paragraphs(Stream<List<String>> paragraphs) {
        return paragraphs
                .flatMap(lines -> Stream.concat(Stream.of(""), lines.stream()))
                .skip(1)
                .toList();
    }
}
