package io.regent.broker.config;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An entry of a properties file as it was typed, with the lines that continue it. Immutable.
 *
 * @param number of its first line, from 1
 * @param text with its backslashes; lines are separated by a line feed
 */
record PropertyLine(int number, String text) {

    /** The bytes that some editors put at the start of a file in UTF-8, read as ISO 8859-1. */
    static final String BYTE_ORDER_MARK = "\u00ef\u00bb\u00bf";

    private static final Pattern LINE_END = Pattern.compile("\r\n?|\n");

    /** A backslash alone continues nothing. */
    private static final Pattern BLANK_OR_COMMENT = Pattern.compile("[ \t\f]*+(?:[#!]|\\\\?\\z)");

    private static final Pattern PLAIN = Pattern.compile("[\\w.=:/,-]*+");
    private static final Pattern KEY = Pattern.compile("[ \t\f]*+(?:[^\\\\=: \t\f]|\\\\.)*+", Pattern.DOTALL);
    private static final Pattern NAME =
            Pattern.compile("[ \t\f]*+(?:" + BYTE_ORDER_MARK + ")?[ \t\f]*+([A-Za-z][\\w.-]*+)");
    private static final Pattern KEY_AFTER_MARK = Pattern.compile("(?:[ \t\f]*+" + BYTE_ORDER_MARK + ")++[ \t\f]*+\\w");
    private static final Pattern KEY_IN_UTF_16 = Pattern.compile("\0?\\w\0\\w\0");

    /** The entries of a file, without its comments and blank lines. */
    static List<PropertyLine> split(String file) {
        List<PropertyLine> entries = new ArrayList<>();
        String[] lines = LINE_END.split(file, -1);
        int next = 0;
        while (next < lines.length) {
            int first = next++;
            if (!BLANK_OR_COMMENT.matcher(lines[first]).lookingAt()) {
                while (next < lines.length && isContinued(lines[next - 1])) {
                    next++;
                }
                entries.add(new PropertyLine(first + 1, String.join("\n", Arrays.copyOfRange(lines, first, next))));
            }
        }
        return entries;
    }

    private static boolean isContinued(String line) {
        int end = line.length();
        while (end > 0 && line.charAt(end - 1) == '\\') {
            end--;
        }
        return (line.length() - end) % 2 == 1;
    }

    /**
     * What Java reads from the text.
     *
     * @throws IllegalArgumentException if a Unicode escape is malformed
     */
    static Map<String, String> parse(String text) {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(text));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Map<String, String> values = new HashMap<>();
        properties.forEach((key, value) -> values.put((String) key, (String) value));
        return values;
    }

    /** The key as an editor shows it; empty if the line does not begin like a key, and so may be a part of a secret. */
    Optional<String> name() {
        Matcher name = NAME.matcher(text);
        return name.lookingAt()
                        && !PropertiesFile.LINE_OF_PEM.matcher(text.strip()).lookingAt()
                ? Optional.of(name.group(1))
                : Optional.empty();
    }

    /** Whether a byte order mark stands before a key, and not before a comment or a blank line. */
    boolean hasKeyAfterMark() {
        return KEY_AFTER_MARK.matcher(text).lookingAt();
    }

    /** Whether the key is in UTF-16, as in a line that PowerShell has appended to the file. */
    boolean hasKeyInUtf16() {
        return KEY_IN_UTF_16.matcher(text).lookingAt();
    }

    /** Whether it has only characters that always stand for themselves. */
    boolean isPlain() {
        return PLAIN.matcher(text).matches();
    }

    /** The text after the key, with the separator. */
    String afterKey() {
        return KEY.matcher(text).replaceFirst("");
    }
}
