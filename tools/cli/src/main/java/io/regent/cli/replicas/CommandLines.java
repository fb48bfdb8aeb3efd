package io.regent.cli.replicas;

import io.regent.admin.common.Shell;
import io.regent.cli.client.ClientOptions;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/** Writes the command that the user may run next. Stateless. */
final class CommandLines {
    private CommandLines() {}

    /** {@code regent replicas} with these words, for the same cluster as the running command. */
    static String replicas(CommandSpec running, String... words) {
        return Stream.of(words)
                .map(Shell::quoted)
                .collect(Collectors.joining(" ", "regent replicas ", ClientOptions.asTyped(running)));
    }
}
