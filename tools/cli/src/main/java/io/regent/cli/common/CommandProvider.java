package io.regent.cli.common;

import io.regent.metadata.Incident;
import java.nio.file.Path;
import java.util.List;

/** A service by which another module adds subcommands to {@code regent}. */
public interface CommandProvider {
    /** The classes of picocli commands, in the order of the help. */
    List<Class<?>> commands();

    /** New instances of the subcommands of {@code regent cluster}, in the order of the help. */
    List<Object> clusterCommands();

    /**
     * Writes an incident as a page like the report of a drill.
     *
     * @param arguments those of the running command, which the page repeats
     */
    void writeReport(Incident incident, Path file, List<String> arguments);
}
