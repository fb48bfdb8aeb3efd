package io.regent.cli.common;

import io.regent.admin.common.Shell;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/** Repeats options in a command that is suggested to the user. Stateless. */
public final class GivenOptions {
    private GivenOptions() {}

    /** Those of these options that the running command was given, each with its value and a leading space. */
    public static String of(CommandSpec running, String... names) {
        return Stream.of(names)
                .flatMap(name -> running.findOption(name).originalStringValues().stream()
                        .map(value -> " " + name + " " + Shell.quoted(value)))
                .collect(Collectors.joining());
    }
}
