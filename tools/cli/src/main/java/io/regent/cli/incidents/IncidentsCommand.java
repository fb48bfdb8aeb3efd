package io.regent.cli.incidents;

import io.regent.cli.common.Mistakes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code regent incidents}. */
@Command(
        name = "incidents",
        description = "Show the last failovers and restarts: when, who, why and how long.",
        subcommands = SilencesCommand.class)
public final class IncidentsCommand implements Runnable {

    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw Mistakes.missingSubcommand(spec);
    }
}
