package io.regent.cli.cluster;

import io.regent.cli.common.CommandFailure;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code regent cluster status}: prints the table of nodes; exits with 1 when no node runs. */
@Command(name = "status", description = "Show each node: running, paused or dead, and which broker is the controller.")
final class StatusCommand implements Runnable {
    @Mixin
    private ClusterOptions options;

    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        LocalCluster cluster = options.requireCluster();
        PrintWriter out = spec.commandLine().getOut();
        new ClusterTable(cluster).nodes().forEach(out::println);
        if (cluster.nodes().stream().noneMatch(node -> cluster.stateOf(node).alive())) {
            throw new CommandFailure("no node is running; start the cluster with: " + options.asTyped("up"));
        }
    }
}
