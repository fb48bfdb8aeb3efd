package io.regent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class RegentCommandTest {
    @ParameterizedTest
    @ValueSource(strings = {"broker", "check", "cluster", "incidents", "znodes"})
    void onlyTheNamedCommandIsLoaded(String name) {
        assertThat(RegentCommand.subcommands(List.of(name, "--help")))
                .extracting(CommandLine::getCommandName)
                .containsExactly(name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"brokr", "completion bash", "cluster migrate"})
    void allAreLoadedForACommandThatRefersToOthers(String line) {
        assertThat(RegentCommand.subcommands(List.of(line.split(" ")))).hasSameSizeAs(RegentCommand.subcommands());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "--help",
                "help",
                "help help",
                "help topic create",
                "help replicas lag",
                "replicas lag",
                "replicas lag --help"
            })
    void helpAndHintsAreThoseOfTheWholeCommandLine(String line) {
        String[] words = line.isEmpty() ? new String[0] : line.split(" ");
        StringWriter whole = new StringWriter();
        StringWriter partial = new StringWriter();

        Main.commandLine()
                .setOut(new PrintWriter(whole))
                .setErr(new PrintWriter(whole))
                .execute(words);
        Main.run(words, new PrintWriter(partial), new PrintWriter(partial));

        assertThat(partial.toString()).isNotEmpty().isEqualTo(whole.toString());
    }

    @Test
    void theTrainingCommandsAreValid() {
        CommandLine regent = Main.commandLine();
        assertThat(Iterables.concat(TrainingCommands.ON_A_CLUSTER, TrainingCommands.ON_A_SECURED_CLUSTER))
                .allSatisfy(line -> assertThat(regent.parseArgs((line + " -b host:1").split(" "))
                                .asCommandLineList()
                                .getLast()
                                .getParseResult()
                                .hasMatchedOption("-b"))
                        .isTrue());
    }
}
