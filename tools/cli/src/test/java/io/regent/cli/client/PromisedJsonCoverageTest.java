package io.regent.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.cli.Main;
import io.regent.testing.Tables;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The tables of JSON describe only the commands that a test calls, so this test finds those that none calls. */
class PromisedJsonCoverageTest {
    @Test
    void everyCommandThatPrintsJsonIsInATable() {
        List<String> listed = Stream.concat(
                        Tables.lines(getClass(), "command-json.txt").stream(),
                        Tables.lines(Main.class, "migrate/migrate-json.txt").stream()
                                .map(line -> "migrate " + line))
                .map(line -> "regent " + line.split("[:,]| --", 2)[0])
                .toList();

        assertThat(commandsWithJson(Main.commandLine()).filter(command -> !listed.contains(command)))
                .as("Add a call of these commands to PromisedJsonTest, and run it with -Dpromises.append=true")
                .isEmpty();
    }

    private static Stream<String> commandsWithJson(CommandLine command) {
        return Stream.concat(
                Stream.ofNullable(command.getCommandSpec().findOption("--json"))
                        .map(option -> command.getCommandSpec().qualifiedName()),
                command.getSubcommands().values().stream().flatMap(PromisedJsonCoverageTest::commandsWithJson));
    }
}
