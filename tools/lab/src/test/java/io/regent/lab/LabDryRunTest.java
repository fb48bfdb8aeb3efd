package io.regent.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.cli.Main;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class LabDryRunTest {
    @Test
    void eachCommandButTheMeasurementsTakesBothOptions() {
        LabCommands lab = new LabCommands();
        assertThat(Stream.concat(lab.commands().stream(), lab.clusterCommands().stream()))
                .map(command -> command instanceof CommandLine line ? line : new CommandLine(command))
                .filteredOn(command -> !command.getCommandName().equals("compare")
                        && !command.getCommandSpec().usageMessage().hidden())
                .isNotEmpty()
                .allSatisfy(command ->
                        assertThat(command.getCommandSpec().optionsMap()).containsKeys("--dry-run", "--execute"));
    }

    @Test
    void theDryRunOfADrillOnlyChecksIt() {
        StringWriter text = new StringWriter();
        assertThat(Main.run(new String[] {"drill", "--dry-run"}, new PrintWriter(text), new PrintWriter(text)))
                .isZero();
        assertThat(text.toString()).contains("was not run");
    }
}
