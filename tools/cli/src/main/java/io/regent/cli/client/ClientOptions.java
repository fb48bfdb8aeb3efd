package io.regent.cli.client;

import com.google.common.base.Splitter;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Shell;
import io.regent.admin.connect.ClientSettings;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.connect.Destination;
import io.regent.admin.operations.ClusterMatch;
import io.regent.admin.operations.Discovery;
import io.regent.admin.operations.OperatedCluster;
import io.regent.admin.output.Output;
import io.regent.cli.client.NamedCluster.Address;
import io.regent.cli.common.ClusterVariables;
import io.regent.cli.common.CommandConfigOption;
import io.regent.cli.common.DryRunOption;
import io.regent.cli.common.Effect;
import io.regent.cli.common.GivenOptions;
import io.regent.common.Printable;
import io.regent.local.cluster.ClusterFiles;
import io.regent.local.cluster.LocalCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The options that select a running cluster, and {@code --json}. It connects to the {@link NamedCluster} that they and
 * the {@link ClusterVariables} choose. Filled by the command line; one thread.
 */
public final class ClientOptions {
    /**
     * How long a hung broker can delay the comparison of two addresses. A stopped one refuses the connection at once.
     */
    private static final Duration COMPARISON_BEFORE_CHANGE = Duration.ofSeconds(10);

    /**
     * The same for a command that only reads. It is shorter, because that command may be the first look at a failure.
     */
    private static final Duration COMPARISON_BEFORE_READING = Duration.ofSeconds(3);

    @Option(
            names = {"-b", "--bootstrap-server"},
            paramLabel = "HOST:PORT",
            description = "Brokers of the cluster, separated by commas. If no option names a cluster, the variables "
                    + ClusterVariables.BOOTSTRAP + ", " + ClusterVariables.ZOOKEEPER + " and "
                    + ClusterVariables.COMMAND_CONFIG + " apply. The default is the local cluster.")
    private String bootstrap;

    @Option(
            names = "--zookeeper",
            paramLabel = "CONNECT",
            description = "The cluster's zookeeper.connect, with its chroot path if it has one.")
    private String zooKeeper;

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

    /** Null until the command first needs its cluster. */
    private NamedCluster named;

    public boolean json() {
        return json;
    }

    public Output output() {
        return new Output(spec.commandLine().getOut(), spec.commandLine().getErr(), json);
    }

    /** The last line of a preview. */
    public String previewHint() {
        return spec.commandLine().getParseResult().hasMatchedOption("--dry-run")
                ? DryRunOption.HINT
                : ExecuteOption.HINT;
    }

    /** Prints a line on standard error, where it cannot be mistaken for data. Any thread. */
    public void warn(String line) {
        spec.commandLine().getErr().println(spec.qualifiedName() + ": " + Printable.of(line));
    }

    /** Whether an option names a cluster, or the settings to connect to a cluster. */
    public boolean isGiven() {
        return !asTyped(spec).isEmpty();
    }

    /** The settings of {@code --command-config}, or of its variable. */
    public ClientSettings settings() {
        return named().settings().orElse(ClientSettings.NONE);
    }

    /**
     * The address of ZooKeeper, if an option or a variable gives it.
     *
     * @throws CommandFailure if the options or the variables name two clusters
     */
    public Optional<String> zooKeeper() {
        return named().zooKeeper().map(Address::text);
    }

    /** As {@link #zooKeeper}, but empty if the address of a broker is known too. */
    public Optional<String> zooKeeperAlone() {
        return zooKeeper().filter(connect -> named().brokers().isEmpty());
    }

    /** Every way to the cluster begins here, so the first call checks and announces what has been chosen. */
    private NamedCluster named() {
        if (named == null) {
            requireOneOption();
            ClusterVariables variables = ClusterVariables.of(spec);
            var options = new NamedCluster.Options(
                    Optional.ofNullable(bootstrap),
                    Optional.ofNullable(zooKeeper),
                    directory != null,
                    commandConfig.read());
            NamedCluster chosen = NamedCluster.choose(options, variables, () -> commandConfig.readFileOf(variables));
            if (chosen.isFromVariables() && Effect.changesCluster(spec)) {
                checkBeforeChange(chosen);
            }
            chosen.nearMisses().forEach(this::warn);
            named = chosen;
        }
        return named;
    }

    private void checkBeforeChange(NamedCluster chosen) {
        if (!chosen.nearMisses().isEmpty()) {
            throw new CommandFailure(String.join("; ", chosen.nearMisses()) + ". Nothing was changed");
        }
        requireOne(chosen, COMPARISON_BEFORE_CHANGE, ". Nothing was changed");
        chosen.addresses().ifPresent(addresses -> warn("using the cluster at " + addresses));
    }

    /**
     * Compares the two addresses for a command that only reads, but on whose result the user will act. A command that
     * changes something does so without this call.
     *
     * @throws CommandFailure if they lead to different clusters
     */
    public void requireOneCluster() {
        requireOne(named(), COMPARISON_BEFORE_READING, "");
    }

    /** Only warns if one side does not respond, because a repair must be possible while that side is down. */
    private void requireOne(NamedCluster chosen, Duration brokerTimeout, String consequence) {
        if (chosen.brokers().isEmpty() || chosen.zooKeeper().isEmpty()) {
            return;
        }
        var brokers = new Destination(
                chosen.brokers().get().asBrokers(), chosen.settings().orElse(ClientSettings.NONE), Set.of(), "");
        switch (ClusterMatch.of(brokers, chosen.zooKeeper().get().text(), brokerTimeout)) {
            case ClusterMatch.Same same -> {}
            case ClusterMatch.Unknown unknown ->
                warn("cannot check that the two variables name one cluster: " + unknown.reason());
            case ClusterMatch.Different different -> throw new CommandFailure(chosen.describe(different) + consequence);
        }
    }

    private void requireOneOption() {
        // Options that went to the parent would be ignored, and the command would read another cluster.
        if (spec.parent() != null
                && spec.parent().findOption("--zookeeper") != null
                && !spec.parent()
                        .commandLine()
                        .getParseResult()
                        .matchedOptions()
                        .isEmpty()) {
            throw new CommandFailure("give the options after \"" + spec.name() + "\"");
        }
        if (Stream.of(zooKeeper, bootstrap, directory).filter(Objects::nonNull).count() > 1) {
            throw new CommandFailure("give only one of --zookeeper, --bootstrap-server and --dir");
        }
        if (zooKeeper != null && zooKeeper.isBlank()) {
            throw new CommandFailure("--zookeeper is empty; give host:port, with the chroot path if there is one");
        }
    }

    /** @param local present if the destination is a local cluster */
    public record Target(Destination destination, Optional<LocalCluster> local) {}

    /**
     * Opens the target's ZooKeeper for a command that can do without it. If the brokers have to tell its address, they
     * are asked on a separate connection, so this may run in the background. The caller closes the result.
     *
     * @param onDifference is notified before the failure if the variables name two clusters
     */
    public OperatedCluster openZooKeeperOf(Target target, Duration timeout, Consumer<String> onDifference) {
        if (named().brokers().isEmpty()) {
            return openZooKeeper();
        }
        try (ClusterClient client = ClusterClient.connect(target.destination(), timeout)) {
            if (zooKeeper().isEmpty()) {
                return Discovery.openZooKeeperOf(client);
            }
            OperatedCluster cluster = openZooKeeper();
            try {
                if (ClusterMatch.of(client.contact(), cluster) instanceof ClusterMatch.Different different) {
                    onDifference.accept(named().describe(different));
                    throw new CommandFailure(named().describe(different));
                }
                return cluster;
            } catch (RuntimeException e) {
                cluster.close();
                throw e;
            }
        }
    }

    /** @throws CommandFailure if the options name no cluster, or two */
    public Target target() {
        if (zooKeeperAlone().isPresent()) {
            try (OperatedCluster cluster = openZooKeeper()) {
                return new Target(Discovery.brokersOf(cluster, settings(), asTyped(spec)), Optional.empty());
            }
        }
        Optional<Address> brokers = named().brokers();
        if (brokers.isPresent()) {
            return new Target(
                    new Destination(brokers.get().asBrokers(), settings(), Set.of(), asTyped(spec)), Optional.empty());
        }
        LocalCluster local = local();
        return new Target(
                new Destination(
                        Splitter.on(',').splitToList(local.bootstrap()),
                        named().settings().orElseGet(local::clientSettings),
                        local.state().brokerPorts().keySet(),
                        asTyped(spec)),
                Optional.of(local));
    }

    private LocalCluster local() {
        ClusterFiles files = LocalCluster.filesIn(Optional.ofNullable(directory));
        return LocalCluster.find(files)
                .orElseThrow(() -> new CommandFailure("there is no cluster in " + files.directory()
                        + "; name one with --bootstrap-server HOST:PORT, --zookeeper, --dir or "
                        + ClusterVariables.BOOTSTRAP + ", or start one with: " + upCommand()));
    }

    /**
     * Connects to ZooKeeper, and creates nothing there. The caller closes the result.
     *
     * @throws CommandFailure if there is no such cluster, or it cannot be reached
     */
    public OperatedCluster openZooKeeper() {
        Optional<String> given = zooKeeper();
        Optional<Address> brokers = named().brokers();
        if (given.isPresent()) {
            ClientSettings settings = brokers.map(each -> settings().withBootstrap(each.asBrokers()))
                    .orElse(settings());
            return explained(() -> OperatedCluster.open(given.get(), settings));
        }
        if (brokers.isPresent() && !leadsToLocalZooKeeper(brokers.get())) {
            return Discovery.zooKeeperOf(() -> connect(RequestTimeout.DEFAULT));
        }
        LocalCluster local = local();
        if (!local.state().hasZooKeeper()) {
            throw new CommandFailure("the cluster in " + local.files().directory() + " has no ZooKeeper");
        }
        return OperatedCluster.open(
                local.runningZooKeeperConnect(), named().settings().orElseGet(local::clientSettings));
    }

    /** Whether a file has given these brokers, and they are the local cluster's. */
    private boolean leadsToLocalZooKeeper(Address brokers) {
        return named().hasServersOfFile() && LocalServers.belongToLocalCluster(brokers.asBrokers());
    }

    /**
     * Connects to ZooKeeper if an option or a variable gives its address. If that fails and the address of a broker is
     * known too, it only warns, so that the command can use the brokers. The caller closes the result.
     */
    public Optional<OperatedCluster> openNamedZooKeeper() {
        Optional<String> connect = zooKeeper();
        try {
            return connect.map(given -> openZooKeeper());
        } catch (CommandFailure e) {
            if (zooKeeperAlone().isPresent()) {
                throw e;
            }
            warn("continuing without ZooKeeper: " + e.getMessage());
            return Optional.empty();
        }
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
        return explained(() -> ClusterClient.connect(target.destination(), timeout));
    }

    /** Connects, and adds to a failure what the variables have to do with it. The user may have forgotten them. */
    private <T> T explained(Supplier<T> connection) {
        try {
            return connection.get();
        } catch (CommandFailure e) {
            throw roleOfVariables()
                    .map(remark -> new CommandFailure(e.getMessage() + "; " + remark, e.getCause()))
                    .orElse(e);
        }
    }

    private Optional<String> roleOfVariables() {
        if (named().isFromVariables()) {
            return named().addresses().map(addresses -> "the environment names " + addresses);
        }
        return ClusterVariables.of(spec)
                .commandConfig()
                .filter(file -> !commandConfig.isGiven())
                .map(file -> ClusterVariables.COMMAND_CONFIG + " is ignored, because an option names the cluster");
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

    /** The options that select the cluster of the running command, each with a leading space. */
    public static String asTyped(CommandSpec running) {
        return GivenOptions.of(running, "--bootstrap-server", "--zookeeper", "--dir", "--command-config");
    }
}
