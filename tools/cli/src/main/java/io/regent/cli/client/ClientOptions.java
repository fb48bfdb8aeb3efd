package io.regent.cli.client;

import com.google.common.base.Splitter;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Shell;
import io.regent.admin.connect.ClientSettings;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.connect.Destination;
import io.regent.admin.output.Output;
import io.regent.cli.common.CommandConfigOption;
import io.regent.cli.common.GivenOptions;
import io.regent.common.Printable;
import io.regent.local.cluster.ClusterFiles;
import io.regent.local.cluster.LocalCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.CommonClientConfigs;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that select a cluster by its brokers, and {@code --json}. Filled by the command line; one thread. */
public final class ClientOptions {
    @Option(
            names = {"-b", "--bootstrap-server"},
            paramLabel = "HOST:PORT",
            description = "Brokers of the cluster, separated by commas (default: the local cluster).")
    private String bootstrap;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "The directory of a local cluster (default: that of \"regent cluster\").")
    private Path directory;

    @Mixin
    private CommandConfigOption commandConfig;

    @Option(names = "--json", description = "Print JSON instead of text.")
    private boolean json;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    public boolean json() {
        return json;
    }

    public Output output() {
        return new Output(spec.commandLine().getOut(), spec.commandLine().getErr(), json);
    }

    /** Prints a line on standard error, where it cannot be mistaken for data. Any thread. */
    public void warn(String line) {
        spec.commandLine().getErr().println(spec.qualifiedName() + ": " + Printable.of(line));
    }

    /** @throws CommandFailure if these options name a cluster beside {@code --zookeeper} */
    public ClientSettings settingsForZooKeeper() {
        if (bootstrap != null || directory != null) {
            throw new CommandFailure("give only one of --zookeeper, --bootstrap-server and --dir");
        }
        return commandConfig.read().orElse(ClientSettings.NONE);
    }

    /** @param local present if the destination is a local cluster */
    public record Target(Destination destination, Optional<LocalCluster> local) {}

    /** @throws CommandFailure if the options name no cluster, or two */
    public Target target() {
        if (bootstrap != null && directory != null) {
            throw new CommandFailure("give either --bootstrap-server or --dir, not both");
        }
        Optional<ClientSettings> given = commandConfig.read();
        ClientSettings settings = given.orElse(ClientSettings.NONE);
        String inFile = settings.kafka().get(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG);
        if (bootstrap != null) {
            return new Target(
                    new Destination(
                            Destination.parseAddresses("--bootstrap-server", bootstrap), settings, Set.of(), asTyped()),
                    Optional.empty());
        }
        if (inFile != null && directory == null) {
            return new Target(
                    new Destination(
                            Destination.parseAddresses("bootstrap.servers in --command-config", inFile),
                            settings,
                            Set.of(),
                            asTyped()),
                    Optional.empty());
        }
        ClusterFiles files = LocalCluster.filesIn(Optional.ofNullable(directory));
        LocalCluster local = LocalCluster.find(files)
                .orElseThrow(() -> new CommandFailure("there is no cluster in " + files.directory()
                        + "; name one with --bootstrap-server HOST:PORT or --dir, or start one with: " + upCommand()));
        return new Target(
                new Destination(
                        Splitter.on(',').splitToList(local.bootstrap()),
                        given.orElseGet(local::clientSettings),
                        local.state().brokerPorts().keySet(),
                        asTyped()),
                Optional.of(local));
    }

    /**
     * The caller closes the result.
     *
     * @param timeout of each request
     * @throws CommandFailure if no broker responds
     */
    public ClusterClient connect(Duration timeout) {
        Target target = target();
        requireRunning(target);
        return ClusterClient.connect(target.destination(), timeout);
    }

    /** Whatever listens on the ports of a stopped local cluster is another cluster, which the user has not named. */
    public void requireRunning(Target target) {
        target.local().ifPresent(local -> {
            if (local.brokers().stream()
                    .noneMatch(broker -> local.stateOf(broker).alive())) {
                throw new CommandFailure("no broker of the cluster in "
                        + local.files().directory() + " is running; start it with: " + upCommand());
            }
        });
    }

    private String upCommand() {
        return Shell.regent("cluster up" + GivenOptions.of(spec, "--dir"));
    }

    private String asTyped() {
        return GivenOptions.of(spec, "--bootstrap-server", "--dir", "--command-config");
    }
}
