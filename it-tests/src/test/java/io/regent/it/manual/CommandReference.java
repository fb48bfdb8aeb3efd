package io.regent.it.manual;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Writes each command with its purpose and the names of its arguments, and describes the options that many commands
 * share once.
 */
final class CommandReference {

    /** The headings of the shared groups of options, by the name of their mixin's class. */
    private static final Map<String, String> SHARED = Map.of(
            "ClientOptions", "Client options",
            "ClusterOptions", "Local options",
            "ReportFiles", "Report options");

    private CommandReference() {}

    static Stream<String> sections(CommandSpec root) {
        SortedMap<String, CommandSpec> groups = new TreeMap<>();
        withDescendants(root).forEach(command -> groups.putAll(sharedGroups(command)));
        return Stream.concat(
                children(root).map(CommandReference::commandSection),
                groups.entrySet().stream().map(group -> groupSection(group.getKey(), group.getValue())));
    }

    private static Stream<CommandSpec> children(CommandSpec command) {
        return command.subcommands().values().stream()
                .distinct()
                .map(CommandLine::getCommandSpec)
                .filter(child -> !child.usageMessage().hidden());
    }

    private static Stream<CommandSpec> withDescendants(CommandSpec command) {
        return Stream.concat(Stream.of(command), children(command).flatMap(CommandReference::withDescendants));
    }

    private static SortedMap<String, CommandSpec> sharedGroups(CommandSpec command) {
        SortedMap<String, CommandSpec> groups = new TreeMap<>();
        for (CommandSpec mixin : command.mixins().values()) {
            String heading = SHARED.get(mixin.userObject().getClass().getSimpleName());
            if (heading != null) {
                groups.put(heading, mixin);
            }
        }
        return groups;
    }

    private static String commandSection(CommandSpec command) {
        return withDescendants(command)
                .filter(each -> each.subcommands().isEmpty() || !options(each).isEmpty())
                .map(CommandReference::entry)
                .collect(joining("", "\n## " + command.qualifiedName() + "\n\n", ""));
    }

    private static String entry(CommandSpec command) {
        String arguments = command.positionalParameters().stream()
                .filter(argument -> !argument.hidden())
                .map(argument -> " " + label(argument))
                .collect(joining());
        String required = command.options().stream()
                .filter(OptionSpec::required)
                .map(option -> " " + withValue(option))
                .collect(joining());
        List<String> options = options(command);
        return "- **`" + command.qualifiedName() + arguments + required + "`**: "
                + command.usageMessage().description()[0]
                + (options.isEmpty() ? "" : "\\\n  " + String.join(", ", options)) + "\n";
    }

    private static String label(ArgSpec argument) {
        String label = argument.paramLabel() + (argument.isMultiValue() ? "..." : "");
        return argument.arity().min() == 0 ? "[" + label + "]" : label;
    }

    /** The names of the options that may be left out, with a link in place of each shared group. */
    private static List<String> options(CommandSpec command) {
        SortedMap<String, CommandSpec> groups = sharedGroups(command);
        List<OptionSpec> own = new ArrayList<>(command.options());
        own.removeIf(option -> option.hidden() || option.usageHelp() || option.required());
        groups.values().forEach(group -> own.removeAll(group.options()));
        return Stream.concat(
                        own.stream().map(CommandReference::longNames),
                        groups.keySet().stream().map(CommandReference::link))
                .toList();
    }

    private static String longNames(OptionSpec option) {
        return Stream.of(option.names()).filter(name -> name.startsWith("--")).collect(joining("` or `", "`", "`"));
    }

    private static String link(String heading) {
        return "[" + heading + "](#" + heading.toLowerCase(Locale.ROOT).replace(' ', '-') + ")";
    }

    private static String withValue(OptionSpec option) {
        return option.longestName() + (option.arity().max() == 0 ? "" : "=" + option.paramLabel());
    }

    private static String groupSection(String heading, CommandSpec group) {
        return group.options().stream()
                .filter(option -> !option.hidden())
                .map(option -> "- `" + withValue(option) + "`: " + String.join(" ", option.description()) + "\n")
                .collect(joining("", "\n## " + heading + "\n\n", ""));
    }
}
