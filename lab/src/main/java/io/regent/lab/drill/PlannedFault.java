package io.regent.lab.drill;

import io.regent.cli.common.CommandFailure;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** A fault's line in a {@link DrillFile}. One thread. */
@Command
final class PlannedFault {
    @Mixin
    private FaultOptions options;

    @Option(names = "--kills", paramLabel = "N")
    private Integer rounds;

    /**
     * @param words the fault, and its options
     * @param common the options for all faults of the file
     * @throws CommandFailure naming the line that is wrong
     */
    static Step parse(List<String> words, FaultOptions common) {
        List<String> arguments = new ArrayList<>(words);
        arguments.add(0, "--fault");
        PlannedFault line = new PlannedFault();
        try {
            var unused = new CommandLine(line).parseArgs(arguments.toArray(String[]::new));
            return line.options.step(line.rounds, common);
        } catch (ParameterException | CommandFailure e) {
            throw new CommandFailure("in the line \"" + String.join(" ", words) + "\": " + e.getMessage(), e);
        }
    }
}
