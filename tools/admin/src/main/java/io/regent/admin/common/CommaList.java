package io.regent.admin.common;

import com.google.common.base.Splitter;
import java.util.List;

/** Reads lists as people type them. Stateless. */
public final class CommaList {
    /** What separates two items, as a pattern for the {@code split} of an option. */
    public static final String SEPARATOR = "\\s*,\\s*";

    private CommaList() {}

    /** Whether the whole text is in one pair of brackets, which Kafka's tools require around a list. */
    public static boolean isBracketed(String text) {
        return text.strip().matches("\\[[^\\[\\]]*]");
    }

    /** The items of {@code a,b} or {@code [a, b]}. Empty items stay, since a missing value must not mean "all". */
    public static List<String> parse(String text) {
        String list = text.strip();
        return Splitter.onPattern(SEPARATOR)
                .trimResults()
                .splitToList(isBracketed(list) ? list.substring(1, list.length() - 1) : list);
    }
}
