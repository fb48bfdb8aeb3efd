package io.regent.lab.drill;

import io.regent.admin.common.CommandFailure;
import io.regent.cli.common.Mistakes;
import io.regent.lab.drill.fault.Fault;
import io.regent.lab.drill.fault.Faults;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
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
     * @throws CommandFailure naming what is wrong
     */
    static DrillStep parse(List<String> words, FaultOptions common) {
        PlannedFault line = of(words);
        return line.options.step(line.rounds, common);
    }

    /**
     * Checks only what does not depend on other lines.
     *
     * @throws CommandFailure naming what is wrong
     */
    static PlannedFault of(List<String> words) {
        List<String> faults = Faults.all().stream().map(Fault::name).toList();
        if (!faults.contains(words.getFirst())) {
            throw new CommandFailure(Mistakes.notOneOf("the fault", faults, words.getFirst()));
        }
        PlannedFault line = new PlannedFault();
        CommandLine parser = new CommandLine(line).setCaseInsensitiveEnumValuesAllowed(true);
        try {
            var _ = parser.parseArgs(
                    Stream.concat(Stream.of("--fault"), words.stream()).toArray(String[]::new));
            return line;
        } catch (ParameterException e) {
            Set<String> ofDrill = CommandSpec.forAnnotatedObject(new DrillCommand())
                    .optionsMap()
                    .keySet();
            throw new CommandFailure(
                    parser.getUnmatchedArguments().stream()
                            .findFirst()
                            .map(word -> word.split("=", 2)[0])
                            .filter(ofDrill::contains)
                            .map(option -> option + " applies to the whole drill; put it on a line without a fault")
                            .orElseGet(() -> Mistakes.describe(e)),
                    e);
        }
    }
}
