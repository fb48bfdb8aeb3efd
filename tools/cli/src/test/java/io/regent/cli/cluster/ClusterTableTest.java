package io.regent.cli.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.common.Home;
import io.regent.cli.Main;
import io.regent.local.cluster.ClusterState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class ClusterTableTest {
    @TempDir
    private Path parent;

    @Test
    void theCommandsToTryNextAreCommandsForThisCluster() throws Exception {
        Path directory = parent.resolve("it's a cluster");
        ClusterOptions options = new ClusterOptions();
        new CommandLine(options).parseArgs("--dir", directory.toString());
        ClusterTable table = new ClusterTable(options.of(options.files(), ClusterState.planned(2181, 9092, 3)));

        List<String> commands = table.nextSteps(options::suggest).stream()
                .dropWhile(line -> !line.equals("Try next:"))
                .skip(1)
                .map(line -> line.strip().replaceFirst("^echo \\w+ \\| ", ""))
                .toList();

        assertThat(commands).hasSize(7).allSatisfy(command -> {
            assertThat(command).startsWith(Home.command() + " ");
            CommandLine parsed = Main.commandLine()
                    .parseArgs(words(command.substring(Home.command().length())))
                    .asCommandLineList()
                    .getLast();
            Path named = parsed.getParseResult().matchedOptionValue("--dir", Path.of("elsewhere"));
            assertThat(named).isEqualTo(directory);
        });
    }

    /** The words of a command, as a shell splits it. */
    private static String[] words(String command) throws IOException {
        Process shell = new ProcessBuilder("/bin/sh", "-c", "printf '%s\\n' " + command).start();
        return new String(shell.getInputStream().readAllBytes(), UTF_8).lines().toArray(String[]::new);
    }
}
