package io.regent.cli;

import io.regent.cli.common.CommandFailure;
import io.regent.cli.node.ClassArchive;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code regent prepare}: has the JVM store what every start and failover needs. */
@Command(
        name = "prepare",
        description = {
            "Make all later starts on this Java faster. Worth it once after an upgrade of Regent or of Java.",
            "A small cluster starts and fails over in a JVM that stores what it has loaded, in REGENT_CACHE_DIR or ~/.cache/regent.",
            "The first local cluster does the same."
        })
public final class PrepareCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        PrintWriter out = spec.commandLine().getOut();
        ClassArchive archive =
                ClassArchive.current().orElseThrow(() -> new CommandFailure("only bin/regent knows where to store it"));
        archive.record(out::println);
        out.println("Prepared: " + archive.file());
    }
}
