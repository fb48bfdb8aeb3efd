package io.regent.it.manual;

import static java.util.stream.Collectors.joining;

import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Lists each command with its purpose and the names of its subcommands. The rest is left to {@code --help}. */
final class CommandReference {

    private CommandReference() {}

    static Stream<String> lines(CommandSpec root) {
        return Stream.concat(
                Stream.of("\n| command | purpose | subcommands |\n|---|---|---|\n"),
                children(root).map(CommandReference::row));
    }

    private static Stream<CommandSpec> children(CommandSpec command) {
        return command.subcommands().values().stream()
                .distinct()
                .map(CommandLine::getCommandSpec)
                .filter(child -> !child.usageMessage().hidden());
    }

    private static String row(CommandSpec command) {
        String subcommands =
                children(command).map(child -> "`" + child.name() + "`").collect(joining(", "));
        return "| `" + command.name() + "` | " + command.usageMessage().description()[0] + " | " + subcommands + " |\n";
    }
}
