package io.regent.admin.output;

import com.google.common.base.Joiner;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Values as the cells of a table. Stateless. */
public final class Cells {
    public static final String NONE = "-";
    public static final String UNKNOWN = "unknown";

    private Cells() {}

    public static String number(Optional<? extends Number> value, String otherwise) {
        return value.map(Object::toString).orElse(otherwise);
    }

    public static String number(OptionalLong number, String otherwise) {
        return number(number.stream().boxed().findFirst(), otherwise);
    }

    public static String list(Collection<?> values) {
        return values.isEmpty() ? NONE : Joiner.on(',').join(values);
    }

    /** The paragraphs, with an empty line between two. */
    public static List<String> paragraphs(Stream<List<String>> paragraphs) {
        return paragraphs
                .flatMap(lines -> Stream.concat(Stream.of(""), lines.stream()))
                .skip(1)
                .toList();
    }
}
