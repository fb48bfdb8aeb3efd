package io.regent.it.manual;

import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Lists each command with its purpose. Options are left to {@code --help}, which has room to explain them. */
final class CommandReference {

    private CommandReference() {}

    static Stream<String> lines(CommandSpec root) {
        return Stream.concat(
                Stream.of("\n"),
                descendants(root).filter(CommandReference::runsByItself).map(CommandReference::line));
    }

    private static Stream<CommandSpec> descendants(CommandSpec command) {
        return command.subcommands().values().stream()
                .distinct()
                .map(CommandLine::getCommandSpec)
                .filter(child -> !child.usageMessage().hidden())
                .flatMap(child -> Stream.concat(Stream.of(child), descendants(child)));
    }

    /** A command that only groups others has no options of its own. */
    private static boolean runsByItself(CommandSpec command) {
        return command.subcommands().isEmpty()
                || command.options().stream().anyMatch(option -> !option.hidden() && !option.usageHelp());
    }

    private static String line(CommandSpec command) {
        String name = command.qualifiedName().substring(command.root().name().length() + 1);
        return "- **`" + name + "`**: " + command.usageMessage().description()[0] + "\n";
    }
}
