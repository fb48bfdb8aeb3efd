package io.regent.lab.drill;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.SavedText;
import io.regent.broker.config.PropertiesFile;
import io.regent.common.Printable;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * A drill described in a file: one line per fault, in sequence, and lines with options for the whole drill. The syntax
 * is that of the command line.
 *
 * <p>The command line overrides the lines with options, but not the options on the line of a fault. A word that begins
 * with {@code #} starts a comment, unless it is quoted or is the value of an option. Letter case matters only in paths,
 * shell commands and broker settings.
 *
 * <p>Immutable; any thread.
 *
 * @param name for messages
 * @param lines without blank ones and comments
 */
record DrillFile(String name, List<DrillLine> lines) {

    /** More mistakes mean that this is no drill file. */
    private static final int MAX_MISTAKES = 10;

    private static final Pattern OPTION = Pattern.compile("--[a-z-]+");

    /** @throws CommandFailure when the file cannot be read */
    static DrillFile read(Path file) {
        return parse(SavedText.lines(file), PropertiesFile.nameOf(file));
    }

    static DrillFile parse(List<String> text, String name) {
        CommandSpec drill = CommandSpec.forAnnotatedObject(new DrillCommand());
        Predicate<String> takesValue = word -> {
            OptionSpec option = drill.optionsMap().get(word);
            return option != null && option.arity().max() > 0;
        };
        List<DrillLine> lines = new ArrayList<>();
        for (int number = 1; number <= text.size(); number++) {
            try {
                lines.add(DrillLine.parse(number, text.get(number - 1), takesValue));
            } catch (CommandFailure e) {
                throw new CommandFailure(placed(name, number, e.getMessage()), e);
            }
        }
        return new DrillFile(
                name, lines.stream().filter(line -> !line.words().isEmpty()).toList());
    }

    /** The words of the lines that begin with an option. */
    List<String> options() {
        return lines.stream()
                .filter(DrillLine::hasOnlyOptions)
                .flatMap(line -> line.words().stream())
                .toList();
    }

    /**
     * @param common the options for all faults
     * @throws CommandFailure with each wrong line, or if there is no fault
     */
    List<DrillStep> steps(FaultOptions common) {
        List<DrillStep> steps = new ArrayList<>();
        checkEach(line -> {
            if (!line.hasOnlyOptions()) {
                steps.add(PlannedFault.parse(line.words(), common));
            }
        });
        if (steps.isEmpty()) {
            throw new CommandFailure(name + " has no fault; add a line such as: kill --victim leader");
        }
        return List.copyOf(steps);
    }

    /**
     * Gives each line to the check, in sequence.
     *
     * @throws CommandFailure with a line for each failure of the check
     */
    void checkEach(Consumer<DrillLine> check) {
        Set<String> mistakes = new LinkedHashSet<>();
        for (int i = 0; i < lines.size() && mistakes.size() < MAX_MISTAKES; i++) {
            DrillLine line = lines.get(i);
            try {
                check.accept(line);
            } catch (CommandFailure e) {
                // A fault fails for a wrong default too.
                List<DrillLine> suspects = Stream.concat(
                                Stream.of(line), lines.stream().filter(DrillLine::hasOnlyOptions))
                        .toList();
                DrillLine wrong = line.hasOnlyOptions()
                        ? line
                        : lineOf(e.getMessage(), suspects).orElse(line);
                mistakes.add(placed(name, wrong.number(), e.getMessage()));
            }
        }
        if (!mistakes.isEmpty()) {
            throw new CommandFailure(
                    mistakes.size() == 1
                            ? mistakes.iterator().next()
                            : mistakes.size() + " problems:\n  " + String.join("\n  ", mistakes));
        }
    }

    /**
     * A failure of the whole drill's checks, with the line of the option that it begins with, if the file has set that.
     *
     * @param isTyped whether an option is on the command line, which takes precedence
     */
    CommandFailure withLine(CommandFailure failure, Predicate<String> isTyped) {
        String message = failure.getMessage();
        return firstOption(message)
                .filter(isTyped.negate())
                .flatMap(option -> lineOf(message, lines))
                .map(line -> new CommandFailure(placed(name, line.number(), message), failure))
                .orElse(failure);
    }

    /**
     * A refusal of the brokers' settings, with the first line that has a key and a value that it names; empty if none
     * has.
     */
    Optional<CommandFailure> withLineOfSetting(ConfigException refusal) {
        String message = refusal.getMessage();
        return lines.stream()
                .filter(line -> line.words().stream()
                        .map(word -> word.replaceFirst("^--override=", "").split("=", 2))
                        .anyMatch(setting ->
                                setting.length == 2 && message.contains(setting[0]) && message.contains(setting[1])))
                .findFirst()
                .map(line -> new CommandFailure(placed(name, line.number(), "") + message, refusal));
    }

    /** The first of these lines with the message's first option; if possible one whose value the message names too. */
    private static Optional<DrillLine> lineOf(String message, List<DrillLine> suspects) {
        return firstOption(message).flatMap(option -> {
            List<String> spellings = spellings(option);
            return suspects.stream()
                    .filter(line -> line.valueOf(spellings).isPresent())
                    .min(Comparator.comparing(line -> {
                        String value = line.valueOf(spellings).orElseThrow();
                        return !message.endsWith(" " + value) && !message.contains(option + " " + value + " ");
                    }));
        });
    }

    /** All names of an option. A message has its long name, and a file may have its letter. */
    private static List<String> spellings(String option) {
        OptionSpec known =
                CommandSpec.forAnnotatedObject(new DrillCommand()).optionsMap().get(option);
        return known == null ? List.of(option) : List.of(known.names());
    }

    private static Optional<String> firstOption(String message) {
        return OPTION.matcher(message)
                .results()
                .findFirst()
                .map(MatchResult::group)
                .filter(message::startsWith);
    }

    private static String placed(String name, int number, String message) {
        return Printable.of(name + ", line " + number + ": " + message);
    }
}
