package io.regent.lab.drill;

import io.regent.cli.common.CommandFailure;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A drill described in a file: one line per fault, in sequence, and lines with options for the whole drill. The syntax is
 * that of the command line.
 *
 * <p>Immutable; any thread.
 *
 * @param options of the lines that begin with an option
 * @param faults the words of each other line: a fault and its own options
 */
record DrillFile(List<String> options, List<List<String>> faults) {
    private static final Pattern WORD = Pattern.compile("\"([^\"]*)\"|'([^']*)'|\\S+");

    /** @throws CommandFailure when the file cannot be read or has no fault */
    static DrillFile read(Path file) {
        try {
            return parse(Files.readAllLines(file), file.toString());
        } catch (NoSuchFileException e) {
            throw new CommandFailure("no such file: " + file, e);
        } catch (CharacterCodingException e) {
            throw new CommandFailure(file + " is not UTF-8 text", e);
        } catch (IOException e) {
            throw new CommandFailure("cannot read " + file + ": " + e.getMessage(), e);
        }
    }

    static DrillFile parse(List<String> lines, String name) {
        List<String> options = new ArrayList<>();
        List<List<String>> faults = new ArrayList<>();
        for (String line : lines) {
            List<String> words = words(line.strip());
            if (words.isEmpty() || words.get(0).startsWith("#")) {
                continue;
            }
            if (words.get(0).startsWith("-")) {
                options.addAll(words);
            } else {
                faults.add(words);
            }
        }
        if (faults.isEmpty()) {
            throw new CommandFailure(name + " has no fault; add a line such as: kill --victim leader");
        }
        return new DrillFile(List.copyOf(options), List.copyOf(faults));
    }

    private static List<String> words(String line) {
        return WORD.matcher(line)
                .results()
                .map(word ->
                        word.group(1) != null ? word.group(1) : word.group(2) != null ? word.group(2) : word.group())
                .toList();
    }
}
