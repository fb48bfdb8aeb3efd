package io.regent.cli.cluster;

import io.regent.admin.output.TextTable;
import io.regent.local.cluster.ClientFiles;
import io.regent.local.cluster.LocalCluster;
import io.regent.local.process.ProcessState;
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
     * @param suggest gives the command line of a command for this cluster
     */
    List<String> nextSteps(UnaryOperator<String> suggest) {
        List<String> lines = new ArrayList<>(
                cluster.files().isSecured()
                        ? new ClientFiles(cluster.files().securityDirectory()).usage(cluster.bootstrap())
                        : List.of("Kafka's clients connect with bootstrap.servers=" + cluster.bootstrap(), ""));
        TextTable steps = new TextTable(suggest.apply("topic create demo --if-not-exists"), "")
                .row("echo hello | " + suggest.apply("produce demo"), "")
                .row(suggest.apply("consume demo --exit-at-end"), "")
                .row(suggest.apply("cluster kill controller"), "# kill -9")
                .row(suggest.apply("cluster status"), "# shows who has taken over")
                .row(suggest.apply("cluster up"), "# starts the killed broker again")
                .row(suggest.apply("cluster down"), "# with --purge, deletes the data too");
        lines.add("Try next:");
        steps.lines().forEach(step -> lines.add("  " + step));
        return lines;
    }
}
