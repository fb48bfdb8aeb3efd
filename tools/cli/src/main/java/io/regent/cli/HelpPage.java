package io.regent.cli;

import io.regent.cli.common.CommandHelp;
import io.regent.cli.common.Effect;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * The help of one command. It differs from picocli's in three ways: the synopsis has only what is required, the
 * {@link CommandHelp} follows the description, and the top command shows the {@link HelpOverview}.
 */
final class HelpPage extends Help {
    HelpPage(CommandSpec command, ColorScheme colors) {
        super(command, colors);
    }

    private boolean isTop() {
        return commandSpec().parent() == null;
    }

    @Override
    public String synopsis(int headingLength) {
        CommandSpec command = commandSpec();
        List<String> words = new ArrayList<>(List.of(command.qualifiedName()));
        if (!command.subcommands().isEmpty()) {
            words.add(isTop() || Effect.of(command) == Effect.DELEGATES ? "COMMAND" : "[COMMAND]");
        }
        command.options().stream()
                .filter(OptionSpec::required)
                .forEach(option -> words.add(option.longestName() + "=" + option.paramLabel()));
        words.add("[OPTIONS]");
        command.positionalParameters().stream().map(HelpPage::label).forEach(words::add);
        String line = String.join(" ", words);
        return (headingLength + line.length() > command.usageMessage().width()
                        ? line.replace(" [OPTIONS]", "\n" + " ".repeat(headingLength) + "[OPTIONS]")
                        : line)
                + "\n";
    }

    private static String label(PositionalParamSpec parameter) {
        String label = parameter.paramLabel() + (parameter.isMultiValue() ? "..." : "");
        return parameter.arity().min() == 0 ? "[" + label + "]" : label;
    }

    @Override
    public String description(Object... parameters) {
        String description = super.description(parameters);
        if (isTop()) {
            return description + HelpOverview.of(commandSpec().subcommands().keySet());
        }
        CommandHelp usage = commandSpec().userObject().getClass().getAnnotation(CommandHelp.class);
        if (usage == null) {
            return description;
        }
        return description
                + usage.effect().sentence()
                + (usage.examples().length == 1 ? "\n\nExample:\n" : "\n\nExamples:\n")
                + Stream.of(usage.examples()).map(line -> "  " + line + "\n").collect(Collectors.joining())
                + "\n";
    }

    @Override
    public String optionList() {
        return isTop() ? "" : super.optionList();
    }

    @Override
    public String commandListHeading(Object... parameters) {
        return isTop() ? "" : super.commandListHeading(parameters);
    }

    @Override
    public String commandList() {
        return isTop() ? "" : super.commandList();
    }
}
