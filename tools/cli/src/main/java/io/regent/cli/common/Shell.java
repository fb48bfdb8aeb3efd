package io.regent.cli.common;

import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/** Writes command lines that the user can paste into a shell. Stateless. */
public final class Shell {
    private static final Pattern PLAIN_WORD = Pattern.compile("[\\w@%+=:,./-]+");

    private Shell() {}

    /** The script as the user called it, followed by this text. */
    public static String regent(String words) {
        return quoted(Home.command()) + " " + words;
    }

    /** Those of these options that the running command was given, each with its value and a leading space. */
    public static String options(CommandSpec running, String... names) {
        return Stream.of(names)
                .flatMap(name -> running.findOption(name).originalStringValues().stream()
                        .map(value -> " " + name + " " + quoted(value)))
                .collect(Collectors.joining());
    }

    public static String quoted(String word) {
        return PLAIN_WORD.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
