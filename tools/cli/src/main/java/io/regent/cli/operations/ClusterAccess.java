package io.regent.cli.operations;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ClientSettings;
import io.regent.admin.operations.OperatedCluster;
import io.regent.admin.output.Output;
import io.regent.cli.common.CommandConfigOption;
import io.regent.common.Printable;
import io.regent.local.cluster.ClusterFiles;
import io.regent.local.cluster.LocalCluster;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that select a running cluster, and {@code --json}. Filled by the command line; one thread. */
public final class ClusterAccess {
    @Option(
            names = "--zookeeper",
            paramLabel = "CONNECT",
            description = "The cluster's zookeeper.connect, with its chroot path if it has one.")
    private String zooKeeper;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "The directory of a local cluster (default without --zookeeper: that of \"regent cluster\").")
    private Path directory;

    @Mixin
    private CommandConfigOption commandConfig;

    @Option(names = "--json", description = "Print one JSON document instead of text.")
    private boolean json;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    public boolean json() {
        return json;
    }

    /** Whether an option names a cluster, or the settings to connect to a cluster. */
    public boolean isGiven() {
        return zooKeeper != null || directory != null || commandConfig.isGiven();
    }

    /** Warns if the command's {@code --rate} looks like bits, as 100Mb does. It is read as bytes. */
    public void warnOfRateInBits() {
        for (String rate : spec.findOption("--rate").originalStringValues()) {
            if (rate.matches(".*[KMGT]i?b(/s)?")) {
                spec.commandLine()
                        .getErr()
                        .println(spec.qualifiedName() + ": --rate " + Printable.of(rate)
                                + " is read as bytes per second, not bits; divide it by 8 if you mean bits");
            }
        }
    }

    public Output output() {
        return new Output(spec.commandLine().getOut(), spec.commandLine().getErr(), json);
    }

    /**
     * Connects to ZooKeeper, and creates nothing there. The caller closes the result.
     *
     * @throws CommandFailure if there is no such cluster, or it cannot be reached
     */
    public OperatedCluster open() {
        if (zooKeeper == null) {
            return openLocal();
        }
        if (directory != null) {
            throw new CommandFailure("give either --zookeeper or --dir, not both");
        }
        if (zooKeeper.isBlank()) {
            throw new CommandFailure("--zookeeper is empty; give host:port, with the chroot path if there is one");
        }
        return OperatedCluster.open(zooKeeper.strip(), commandConfig.read().orElse(ClientSettings.NONE));
    }

    private OperatedCluster openLocal() {
        ClusterFiles files = LocalCluster.filesIn(Optional.ofNullable(directory));
        LocalCluster local = LocalCluster.find(files)
                .orElseThrow(() -> new CommandFailure("there is no cluster in " + files.directory()
                        + " (give --zookeeper, or the --dir of a local cluster)"));
        if (!local.state().hasZooKeeper()) {
            throw new CommandFailure("the cluster in " + files.directory() + " has no ZooKeeper");
        }
        return OperatedCluster.open(
                local.runningZooKeeperConnect(), commandConfig.read().orElseGet(local::clientSettings));
    }
}
