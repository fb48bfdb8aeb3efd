package io.regent.common;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps text from clients, files and ZooKeeper from forging the lines of a log, or acting on a terminal. Pure
 * functions.
 */
public final class Printable {
    /** Characters that end a line, control a terminal, or reorder the text. */
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    /** The length at which text is truncated: twice the longest topic name. Group ids and principals may have 32 KB. */
    private static final int MAX_CHARS = 500;

    private Printable() {}

    /** Replaces each unprintable character with its Unicode escape. */
    public static String of(String text) {
        return UNPRINTABLE
                .matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(
                        "\\u%04x".formatted(found.group().codePointAt(0))));
    }

    /** Escapes the text and truncates it, so that a client cannot fill the disk through a log. */
    public static String forLog(String text) {
        return text.length() > MAX_CHARS
                ? of(text.substring(0, MAX_CHARS)) + "... (" + text.length() + " characters)"
                : of(text);
    }
}
