package io.regent.cli.common;

import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** The commands that help, completion and messages show. Stateless. */
public final class Names {
    private Names() {}

    /** The subcommands that are not hidden. */
    public static List<CommandSpec> subcommands(CommandSpec command) {
        return command.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .filter(subcommand -> !subcommand.usageMessage().hidden())
                .toList();
    }

    /** This command and all below it that are not hidden. */
    public static List<CommandSpec> tree(CommandSpec command) {
        return Stream.concat(Stream.of(command), subcommands(command).stream().flatMap(child -> tree(child).stream()))
                .toList();
    }
}
