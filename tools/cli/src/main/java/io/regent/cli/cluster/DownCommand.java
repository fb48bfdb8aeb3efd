package io.regent.cli.cluster;

import io.regent.local.cluster.ClusterLock;
import io.regent.local.cluster.LocalCluster;
import java.io.PrintWriter;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code regent cluster down}: stops all nodes, with a controlled shutdown of the brokers. */
@Command(name = "down", description = "Stop all nodes. Their data is kept, unless --purge is given.")
final class DownCommand implements Runnable {
    @Mixin
    private ClusterOptions options;

    @Option(names = "--purge", description = "Delete the cluster's data, logs and state as well.")
    private boolean purge;

    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        PrintWriter out = spec.commandLine().getOut();
        LocalCluster known = options.cluster().orElse(null);
        if (known == null) {
            out.println("There is no cluster in " + options.files().directory() + ".");
            return;
        }
        try (ClusterLock lock = ClusterLock.take(options.files())) {
            LocalCluster cluster = options.requireCluster();
            cluster.stop();
            if (purge) {
                for (Path external : cluster.files().externalLogDirs(cluster.state())) {
                    out.println(
                            "The log directory " + external + " is kept, since it is outside the cluster's directory.");
                }
                cluster.purge();
            }
            out.println("The cluster in " + cluster.files().directory() + " is down"
                    + (purge ? " and its data is deleted." : "; " + options.asTyped("up") + " starts it again."));
        }
    }
}
