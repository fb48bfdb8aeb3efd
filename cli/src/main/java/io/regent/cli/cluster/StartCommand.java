package io.regent.cli.cluster;

import io.regent.cli.common.CommandFailure;
import io.regent.cli.node.ProcessState;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code regent cluster start}: starts one node with its existing data. */
@Command(name = "start", description = "Start a stopped node, and wait until it is ready.")
final class StartCommand implements Runnable {
    @Mixin
    private ClusterOptions options;

    @Parameters(paramLabel = "ID", description = "A broker id, or zookeeper.")
    private String target;

    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        Target wanted = Target.parse(List.of(target));
        try (ClusterLock lock = ClusterLock.take(options.files())) {
            LocalCluster cluster = options.requireCluster();
            NodeName node = switch (wanted) {
                case Target.ZooKeeper z -> NodeName.ZOOKEEPER;
                case Target.Broker broker -> KillCommand.requireMember(cluster, broker.id());
                default -> throw new CommandFailure("start takes a broker id or zookeeper, not: " + target);
            };
            start(cluster, node, spec.commandLine().getOut());
        }
    }

    private void start(LocalCluster cluster, NodeName node, PrintWriter out) {
        ProcessState condition = cluster.stateOf(node);
        if (condition == ProcessState.PAUSED) {
            throw new CommandFailure(node.displayName() + " is paused; resume it with: " + options.asTyped("kill") + " "
                    + target + " --signal CONT");
        }
        if (condition == ProcessState.RUNNING) {
            out.println(node.displayName() + " is already running (pid " + cluster.pidOf(node) + ")");
            return;
        }
        cluster.requireFreePorts(List.of(node));
        long started = System.nanoTime();
        cluster.start(node);
        Readiness readiness = new Readiness(cluster, ClusterOptions.START_TIMEOUT_MS);
        if (node.isBroker()) {
            readiness.awaitBrokers(List.of(node));
        } else {
            readiness.awaitZooKeeper();
        }
        out.printf(
                "Started %s (pid %d); it serves after %.1f s.%n",
                node.displayName(), cluster.pidOf(node), (System.nanoTime() - started) / 1e9);
    }
}
