package io.regent.admin.common;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The system properties that {@code bin/regent} passes on: installation directory, command name, terminal.
 *
 * <p>Stateless; any thread. Without the script, paths are relative to the working directory.
 */
public final class Home {
    /** The main class, by name: commands start further processes with it. */
    public static final String MAIN_CLASS = "io.regent.cli.Main";

    private static final String HOME = "regent.home";
    private static final String COMMAND = "regent.command";
    private static final String TERMINAL = "regent.terminal";
    private static final String INPUT_TERMINAL = "regent.stdin.terminal";
    private static final String OUTPUT_TERMINAL = "regent.stdout.terminal";
    private static final String INTERACTIVE = "regent.interactive";

    private Home() {}

    /** The directory that holds {@code bin} and {@code conf}. */
    public static Path directory() {
        return Path.of(System.getProperty(HOME, "")).toAbsolutePath().normalize();
    }

    /** Whether this runs from a clone of Regent's sources, and not from the package. */
    public static boolean isClone() {
        return Files.exists(directory().resolve("pom.xml"));
    }

    /**
     * Where local clusters are kept: the root of a clone, or else the working directory, since the package may be
     * read-only.
     */
    public static Path data() {
        return isClone() ? directory().resolve("data") : Path.of("data");
    }

    /** A file of {@code conf}. */
    public static Path configuration(String fileName) {
        return directory().resolve("conf").resolve(fileName);
    }

    /** The script as the user called it, for commands that are suggested to the user. */
    public static String command() {
        return System.getProperty(COMMAND, "regent");
    }

    /** Whether standard output is a terminal that understands ANSI sequences. */
    public static boolean onTerminal() {
        return Boolean.getBoolean(TERMINAL);
    }

    /** Whether standard input is a terminal. Known to {@code produce} only. */
    public static boolean readsFromTerminal() {
        return Boolean.getBoolean(INPUT_TERMINAL);
    }

    /** Whether standard output is a terminal of any kind, also with {@code NO_COLOR}. Known to {@code consume} only. */
    public static boolean writesToTerminal() {
        return Boolean.getBoolean(OUTPUT_TERMINAL);
    }

    /** Whether all three standard streams are terminals. Known to {@code topic} and {@code user} only. */
    public static boolean isInteractive() {
        return Boolean.getBoolean(INTERACTIVE);
    }
}
