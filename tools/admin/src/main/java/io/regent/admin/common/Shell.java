package io.regent.admin.common;

import java.util.regex.Pattern;

/** Writes command lines that the user can paste into a shell. Stateless. */
public final class Shell {
    private static final Pattern PLAIN_WORD = Pattern.compile("[\\w@%+=:,./-]+");

    private Shell() {}

    /** The script as the user called it, followed by this text. */
    public static String regent(String words) {
        return quoted(Home.command()) + " " + words;
    }

    public static String quoted(String word) {
        return PLAIN_WORD.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
