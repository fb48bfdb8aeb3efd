package io.regent.cli.cluster;

import io.regent.cli.node.ProcessState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Tells the user where to watch a local cluster, and suggests the next commands.
 *
 * <p>One thread. Does not change the cluster.
 */
final class ClusterTable {

    private final LocalCluster cluster;

    ClusterTable(LocalCluster cluster) {
        this.cluster = cluster;
    }

    /** Where to watch the cluster live; empty when no running broker serves a page. */
    List<String> pages() {
        List<String> addresses = cluster.brokers().stream()
                .filter(broker -> cluster.stateOf(broker) == ProcessState.RUNNING)
                .flatMap(broker -> cluster.files().page(broker).stream())
                .toList();
        return addresses.isEmpty()
                ? List.of()
                : List.of("Watch it in a browser, at any of:", "  " + String.join("  ", addresses), "");
    }

    /**
     * The commands to try next.
     *
     * @param asTyped gives the command line of a subcommand
     */
    List<String> nextSteps(UnaryOperator<String> asTyped) {
        List<String> lines = new ArrayList<>();
        if (cluster.files().isSecured()) {
            lines.addAll(new ClientFiles(cluster.files().securityDirectory()).usage(cluster.bootstrap()));
            lines.add("Try next:");
        } else {
            lines.addAll(List.of("Try next:", "  kcat -b " + cluster.bootstrap() + " -L"));
        }
        lines.addAll(List.of(
                "  " + asTyped.apply("kill") + " controller      # then: " + asTyped.apply("status"),
                "  " + asTyped.apply("start") + " 1              # restart a killed broker",
                "  " + asTyped.apply("kill") + " leader-of orders-0 --signal STOP",
                "  " + asTyped.apply("down") + "                 # or down --purge, to delete its data"));
        return lines;
    }
}
