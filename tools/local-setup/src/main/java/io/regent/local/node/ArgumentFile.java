package io.regent.local.node;

import java.util.ArrayList;
import java.util.List;

/**
 * Splits an argument file as the {@code java} launcher does, for commands that show or change single options. A test
 * compares the two. One thread, one use.
 */
final class ArgumentFile {
    private static final String LINE_ENDS = "\r\n";
    private static final String WHITE_SPACE = " \t\f" + LINE_ENDS;
    private static final String QUOTES = "\"'";

    private final String text;
    private final List<String> arguments = new ArrayList<>();
    private final StringBuilder argument = new StringBuilder();
    private int position;

    private ArgumentFile(String text) {
        this.text = text;
    }

    static List<String> split(String text) {
        ArgumentFile file = new ArgumentFile(text);
        for (file.skipWhiteSpace(); file.hasMore(); file.skipWhiteSpace()) {
            file.readArgument();
        }
        return List.copyOf(file.arguments);
    }

    private void readArgument() {
        while (hasMore() && !isAt(WHITE_SPACE)) {
            String unquoted = readUntil(WHITE_SPACE + QUOTES + "#");
            if (isAt("#")) {
                // Java drops unquoted text that touches a comment, such as a byte order mark.
                var _ = readUntil(LINE_ENDS);
                return;
            }
            argument.append(unquoted);
            if (isAt(QUOTES)) {
                readQuoted(String.valueOf(text.charAt(position++)));
            }
        }
        if (hasMore() || !argument.isEmpty()) {
            arguments.add(argument.toString());
        }
        argument.setLength(0);
    }

    /** Reads up to the closing quote, or else to the end of the line. */
    private void readQuoted(String quote) {
        while (hasMore() && !isAt(quote + LINE_ENDS)) {
            char next = text.charAt(position++);
            if (next != '\\') {
                argument.append(next);
            } else if (isAt(LINE_ENDS)) {
                skipWhiteSpace();
            } else if (hasMore()) {
                argument.append(unescaped(text.charAt(position++)));
            }
        }
        if (isAt(quote)) {
            position++;
        }
    }

    private static char unescaped(char letter) {
        return switch (letter) {
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'f' -> '\f';
            default -> letter;
        };
    }

    private String readUntil(String ends) {
        int start = position;
        while (hasMore() && !isAt(ends)) {
            position++;
        }
        return text.substring(start, position);
    }

    private void skipWhiteSpace() {
        while (isAt(WHITE_SPACE)) {
            position++;
        }
    }

    private boolean isAt(String characters) {
        return hasMore() && characters.indexOf(text.charAt(position)) >= 0;
    }

    private boolean hasMore() {
        return position < text.length();
    }
}
