package io.regent.it.manual;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toUnmodifiableSet;

import io.regent.cli.common.CommandHelp;
import io.regent.cli.common.Names;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The page of one top-level command: what {@code --help} says of it and of each subcommand, as Markdown.
 *
 * <p>An option that many commands describe in the same words is shared. The page only names it, and {@code commands.md}
 * explains it. A command that describes an option of that name differently keeps its row.
 */
final class CommandPage {

    /** More than the subcommands of any one command, so that the options of a single page do not count as shared. */
    private static final int MIN_COMMANDS_OF_SHARED_OPTION = 20;

    private final CommandSpec root;
    private final Set<String> sharedRows;

    CommandPage(CommandSpec root) {
        this.root = root;
        this.sharedRows = Names.tree(root).stream()
                .flatMap(CommandPage::options)
                .collect(groupingBy(CommandPage::row, counting()))
                .entrySet()
                .stream()
                .filter(row -> row.getValue() >= MIN_COMMANDS_OF_SHARED_OPTION)
                .map(Map.Entry::getKey)
                .collect(toUnmodifiableSet());
    }

    /** Returns the first cell of each shared option's row, which has its names. */
    Set<String> sharedOptions() {
        return Names.tree(root).stream()
                .flatMap(CommandPage::options)
                .filter(this::isShared)
                .map(CommandPage::names)
                .collect(toUnmodifiableSet());
    }

    /** Returns the page's path below the directory of the reference. */
    static String path(CommandSpec command) {
        return "cli/" + command.name() + ".md";
    }

    String text(CommandSpec top) {
        return Names.tree(top).stream().map(this::section).collect(joining())
                + "\n[Commands](../commands.md) explains how to name a cluster, preview a change, and write values.\n";
    }

    private String section(CommandSpec command) {
        boolean isTop = command.parent().parent() == null;
        return (isTop ? "# " : "\n## ") + command.qualifiedName() + "\n"
                + (isTop ? "\n<!-- GeneratedReferenceTest writes this page. -->\n" : "")
                + Stream.of(command.usageMessage().description())
                        .map(paragraph -> "\n" + escaped(paragraph) + "\n")
                        .collect(joining())
                + help(command)
                        .map(help -> "\n" + help.effect().sentence() + "\n")
                        .orElse("")
                + "\n    " + command.commandLine().getHelp().synopsis(0).strip().replaceAll("\\s+", " ") + "\n"
                + help(command).map(CommandPage::examples).orElse("")
                + arguments(command)
                + sharedOptionsLine(command);
    }

    private static Optional<CommandHelp> help(CommandSpec command) {
        return Optional.ofNullable(command.userObject().getClass().getAnnotation(CommandHelp.class));
    }

    private static String examples(CommandHelp help) {
        return (help.examples().length == 1 ? "\nExample:\n\n" : "\nExamples:\n\n")
                + Stream.of(help.examples()).map(line -> "    " + line + "\n").collect(joining());
    }

    private String arguments(CommandSpec command) {
        String rows = Stream.concat(
                        command.positionalParameters().stream()
                                .filter(parameter -> !parameter.hidden())
                                .map(parameter -> row("`" + parameter.paramLabel() + "`", parameter)),
                        options(command).filter(option -> !isShared(option)).map(CommandPage::row))
                .collect(joining());
        return rows.isEmpty() ? "" : "\n| argument | meaning |\n|---|---|\n" + rows;
    }

    private String sharedOptionsLine(CommandSpec command) {
        String names = options(command)
                .filter(this::isShared)
                .map(option -> "`" + option.longestName() + "`")
                .collect(joining(", "));
        return names.isEmpty() ? "" : "\n[Shared options](../commands.md#shared-options): " + names + ".\n";
    }

    private static Stream<OptionSpec> options(CommandSpec command) {
        return command.options().stream().filter(option -> !option.usageHelp());
    }

    private boolean isShared(OptionSpec option) {
        return sharedRows.contains(row(option));
    }

    private static String names(OptionSpec option) {
        String value = option.arity().max() == 0 ? "" : " " + option.paramLabel();
        return Stream.of(option.names())
                .map(name -> "`" + name + (name.equals(option.longestName()) ? value : "") + "`")
                .collect(joining(", "));
    }

    private static String row(OptionSpec option) {
        return row(names(option), option);
    }

    private static String row(String names, ArgSpec argument) {
        return "| " + names.replace("|", "\\|") + " | " + escaped(String.join(" ", argument.description())) + " |\n";
    }

    /** Turns plain text with picocli's format characters into one line of Markdown. */
    private static String escaped(String text) {
        return text.formatted()
                .strip()
                .replaceAll("\\s+", " ")
                .replaceAll("[\\\\*|`\\[]|\\b_|_\\b", "\\\\$0")
                .replace("<", "&lt;");
    }
}
