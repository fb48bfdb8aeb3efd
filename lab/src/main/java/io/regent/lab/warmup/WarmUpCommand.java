package io.regent.lab.warmup;

import io.regent.lab.drill.DrillCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code regent warm-up}: has a small cluster go through a drill in this JVM, so that the JVM can archive the classes and profiles that
 * a start and a failover need. {@code regent prepare} runs it. Not for users.
 */
@Command(name = "warm-up", hidden = true, description = "Load the classes that other commands use, for regent prepare.")
public final class WarmUpCommand implements Callable<Integer> {
    /** The first is of a broker that this JVM replaces as the controller, the second of one that it runs and starts again. */
    private static final int KILLS = 2;

    @Option(names = "--dir", paramLabel = "DIR", required = true, description = "An empty working directory.")
    private Path directory;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {

        PrintWriter out = spec.commandLine().getOut();
        CommandLine zooKeeper = spec.parent().subcommands().get("zookeeper");
        RecordedCluster cluster =
                RecordedCluster.start(directory, properties -> zooKeeper.execute(properties.toString()));
        int exitCode = new CommandLine(new DrillCommand(cluster))
                .setOut(out)
                .setErr(out)
                .execute(
                        "--kills=" + KILLS,
                        "--pause=1",
                        "--brokers=" + RecordedCluster.BROKERS,
                        "--replication-factor=" + RecordedCluster.BROKERS,
                        "--min-insync-replicas=1",
                        // The JVM records, which takes time.
                        "--expect=120000");
        SecuredBroker.runOnce(directory.resolve("secured"), cluster.zooKeeper().orElseThrow());
        return exitCode;
    }
}
