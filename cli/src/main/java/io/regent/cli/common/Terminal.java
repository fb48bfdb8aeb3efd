package io.regent.cli.common;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Keeps text from files and clusters from acting on a terminal. Stateless. */
public final class Terminal {
    /** Characters that a terminal would act on, or that reorder the text. */
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    private Terminal() {}

    /** Escapes what is not plain text, since anyone who can write to ZooKeeper or to a file chooses the names in a message. */
    public static String printable(String text) {
        return UNPRINTABLE
                .matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(
                        "\\u%04x".formatted(found.group().codePointAt(0))));
    }
}
