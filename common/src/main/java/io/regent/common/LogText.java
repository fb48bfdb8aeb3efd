package io.regent.common;

import java.util.HexFormat;

/** Makes text that a client chose safe for a log, where it could otherwise forge lines or fill the disk. */
public final class LogText {
    /** The length at which text is truncated: twice the longest topic name. Group ids and principals may have 32 KB. */
    private static final int MAX_CHARS = 500;

    private LogText() {}

    /** Escapes control characters as Java does, and shortens long text. */
    public static String of(String text) {
        StringBuilder safe = new StringBuilder();
        for (int i = 0; i < Math.min(text.length(), MAX_CHARS); i++) {
            char c = text.charAt(i);
            switch (Character.getType(c)) {
                case Character.CONTROL, Character.FORMAT, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR ->
                    safe.append("\\u").append(HexFormat.of().toHexDigits(c));
                default -> safe.append(c);
            }
        }
        return text.length() > MAX_CHARS ? safe + "... (" + text.length() + " characters)" : safe.toString();
    }
}
