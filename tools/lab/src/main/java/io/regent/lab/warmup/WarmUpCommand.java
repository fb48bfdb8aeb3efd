package io.regent.lab.warmup;

import io.regent.broker.config.PropertiesText;
import io.regent.lab.drill.DrillCommand;
import io.regent.lab.node.KafkaClients;
import io.regent.local.node.ClassArchive;
import io.regent.local.node.CommandArchive;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code regent warm-up}: has a small cluster go through a drill and serve traffic in this JVM, so that the JVM can
 * archive the classes and profiles that a start, a failover and the data path need. {@code regent prepare} runs it. Not
 * for users.
 */
@Command(name = "warm-up", hidden = true, description = "Load the classes that other commands use, for regent prepare.")
public final class WarmUpCommand implements Callable<Integer> {
    /**
     * The first is of a broker that this JVM replaces as the controller, the second of one that it runs and starts
     * again.
     */
    private static final int KILLS = 2;

    /** Times, not counts, so that a slow machine does not take longer to prepare. */
    private static final Duration PLAIN_TRAFFIC = Duration.ofSeconds(5);

    private static final Duration SECURED_TRAFFIC = Duration.ofSeconds(1);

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
                        "--no-applications",
                        "--brokers=" + RecordedCluster.BROKERS,
                        "--replication-factor=" + RecordedCluster.BROKERS,
                        "--min-insync-replicas=1",
                        // The JVM records, which takes time.
                        "--expect=120000");
        String connect = cluster.zooKeeper().orElseThrow();
        try (TrainingBrokers plain = TrainingBrokers.plain(directory.resolve("plain"), connect)) {
            TrainingTraffic.run(plain.clients(), plain.count(), TrainingTraffic.ALL_CODECS, PLAIN_TRAFFIC);
            try (TrainingBrokers secured = TrainingBrokers.secured(directory.resolve("secured"), connect)) {
                TrainingTraffic.run(secured.clients(), secured.count(), List.of("none"), SECURED_TRAFFIC);
                recordCommands(plain, secured.clients());
            }
        }
        return exitCode;
    }

    private void recordCommands(TrainingBrokers plain, KafkaClients secured) throws IOException {
        Optional<ClassArchive> archive = ClassArchive.current();
        if (archive.isPresent()) {
            CommandArchive.record(
                    archive.get(),
                    directory,
                    directory.toString(),
                    write("broker.properties", plain.lastSettings()),
                    plain.clients().bootstrap(),
                    secured.bootstrap(),
                    write("secured.properties", secured.connection().kafka()),
                    plain.lastSettings().get("log.dirs"));
        }
    }

    /** Writes a properties file, and returns its path. */
    private String write(String name, Map<String, String> settings) throws IOException {
        return Files.writeString(
                        directory.resolve(name), PropertiesText.edit("", settings, "For the training commands"))
                .toString();
    }
}
