package io.regent.cli.completion;

import io.regent.cli.common.Mistakes;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** What a shell can offer, read from the model of the commands. Stateless. */
final class Completions {
    /** What the value of an option or parameter is completed from. */
    enum Kind {
        WORDS,
        FILES,
        DIRECTORIES
    }

    private Completions() {}

    /** This command and all below it that are not hidden. */
    static List<CommandSpec> commands(CommandSpec command) {
        return Stream.concat(
                        Stream.of(command), subcommands(command).stream().flatMap(child -> commands(child).stream()))
                .toList();
    }

    static List<CommandSpec> subcommands(CommandSpec command) {
        return command.subcommands().values().stream()
                .distinct()
                .map(CommandLine::getCommandSpec)
                .filter(child -> !child.usageMessage().hidden())
                .toList();
    }

    static List<OptionSpec> options(CommandSpec command) {
        return command.options().stream().filter(option -> !option.hidden()).toList();
    }

    static boolean takesValue(OptionSpec option) {
        return option.arity().max() > 0;
    }

    static Kind kind(ArgSpec argument) {
        return switch (argument.paramLabel()) {
            case "FILE" -> Kind.FILES;
            case "DIR" -> Kind.DIRECTORIES;
            default -> Kind.WORDS;
        };
    }

    /** The known values, separated by blanks. The parameter of {@code help} is a command. */
    static String words(ArgSpec argument) {
        return argument.paramLabel().equals("COMMAND")
                ? names(argument.command().root())
                : String.join(" ", Mistakes.choices(argument));
    }

    /** The subcommands' names, separated by blanks. */
    static String names(CommandSpec command) {
        return subcommands(command).stream().map(CommandSpec::name).collect(Collectors.joining(" "));
    }

    /** As one word of either shell. */
    static String quoted(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }
}
