package io.regent.cli.common;

import io.regent.admin.common.Nearest;
import io.regent.common.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.OverwrittenOptionException;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.TypeConversionException;

/** Puts what picocli refuses into a sentence, with the nearest right word. Stateless. */
public final class Mistakes {
    private static final Set<Class<?>> WHOLE_NUMBERS =
            Set.of(short.class, Short.class, int.class, Integer.class, long.class, Long.class);

    private static final List<List<String>> OPPOSITES =
            List.of(List.of("--dry-run", "--execute"), List.of("--wait", "--no-wait"));

    private Mistakes() {}

    /**
     * One printable line without the command's name, such as "there is no option --kill; did you mean --kills?". Works
     * for any {@link CommandLine}, also one that parses a line of a file.
     */
    public static String describe(ParameterException refusal) {
        return unknownWord(culprit(refusal)).orElseGet(() -> Printable.of(misuse(refusal)));
    }

    /**
     * The command with the first mistake. An unknown word comes first, since it changes the meaning of the words after
     * it.
     */
    public static CommandLine culprit(ParameterException refusal) {
        CommandLine culprit = refusal.getCommandLine();
        for (CommandLine above = culprit.getParent(); above != null; above = above.getParent()) {
            if (!above.getUnmatchedArguments().isEmpty()) {
                culprit = above;
            }
        }
        return culprit;
    }

    /** The sentence for the first word that this command did not understand when it was last parsed. */
    public static Optional<String> unknownWord(CommandLine command) {
        return command.getUnmatchedArguments().stream()
                .findFirst()
                .map(word -> Printable.of(new UnknownWord(command.getCommandSpec(), word).sentence()));
    }

    /** The sentence for a word that names no subcommand of this command. */
    public static String unknownCommand(CommandSpec command, String word) {
        return command.subcommands().isEmpty()
                ? command.qualifiedName() + " has no subcommands, so omit " + shown(word)
                : new UnknownWord(command, word).sentence();
    }

    /** @throws ParameterException if the command was given an option and its opposite when it was last parsed */
    public static void refuseOpposites(CommandLine command) {
        ParseResult parsed = command.getParseResult();
        for (List<String> pair : OPPOSITES) {
            if (pair.stream().allMatch(parsed::hasMatchedOption)) {
                throw new ParameterException(command, "give either " + either(pair) + "; nothing was changed");
            }
        }
    }

    /** For a command that only groups others. */
    public static ParameterException missingSubcommand(CommandSpec command) {
        return new ParameterException(
                command.commandLine(), "a subcommand is missing: " + either(UnknownWord.namesBelow(command)));
    }

    /** Such as "--mode must be zookeeper or kraft, not: raft; did you mean kraft?". */
    public static String notOneOf(String name, List<String> choices, String value) {
        return name + " must be " + either(choices) + ", not: " + shown(value) + Nearest.hint(value, choices);
    }

    /** Such as "a, b or c". */
    static String either(List<String> words) {
        int last = words.size() - 1;
        return last < 1 ? String.join("", words) : String.join(", ", words.subList(0, last)) + " or " + words.get(last);
    }

    /** The values that an option or parameter is known to take; empty if they cannot be listed. */
    public static List<String> choices(ArgSpec argument) {
        List<String> choices = new ArrayList<>();
        if (argument.completionCandidates() != null) {
            argument.completionCandidates().forEach(choices::add);
        }
        return choices;
    }

    static String shown(String word) {
        return word.isBlank() ? "'" + word + "'" : word;
    }

    private static String misuse(ParameterException refusal) {
        if (refusal instanceof MissingParameterException missing
                && !missing.getMissing().isEmpty()) {
            return missing(missing.getMissing().getFirst());
        }
        if (refusal instanceof OverwrittenOptionException twice) {
            return name(twice.getOverwritten()) + " is given more than once";
        }
        return refusal.getArgSpec() == null || refusal.getValue() == null
                ? String.valueOf(refusal.getMessage())
                : wrongValue(refusal.getArgSpec(), refusal.getValue(), refusal.getCause());
    }

    private static String missing(ArgSpec argument) {
        if (argument.isOption() && !argument.required()) {
            List<String> choices = choices(argument);
            return name(argument) + " needs a value: " + (choices.isEmpty() ? argument.paramLabel() : either(choices));
        }
        return (argument.isOption() ? name(argument) + " " : "") + argument.paramLabel() + " is missing. "
                + String.join(" ", argument.description());
    }

    private static String wrongValue(ArgSpec argument, String value, Throwable cause) {
        String name = name(argument);
        Class<?>[] types = argument.auxiliaryTypes();
        Class<?> type = types[types.length - 1];
        if (argument.converters().length > 0 && cause instanceof TypeConversionException) {
            return name + ": " + cause.getMessage();
        }
        if (argument.arity().max() == 0) {
            return name + " takes no value; omit =" + value;
        }
        if (type.isEnum()) {
            return notOneOf(name, choices(argument), value);
        }
        if (WHOLE_NUMBERS.contains(type)) {
            return value.matches("[-+]?\\d+")
                    ? name + " is out of range: " + value
                    : name + " must be a whole number, not: " + shown(value);
        }
        if (argument.typeInfo().isMap()) {
            return name + " must be " + argument.paramLabel() + ", not: " + shown(value)
                    + (value.matches("[\\w.-]+") ? "; write " + value + "=VALUE, without blanks" : "");
        }
        return name + " cannot be " + shown(value);
    }

    private static String name(ArgSpec argument) {
        return argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
    }
}
