package io.regent.cli.cluster;

import io.regent.cli.common.DryRunOption;
import io.regent.local.cluster.LocalCluster;
import io.regent.local.cluster.NodeName;
import java.io.PrintWriter;
import java.util.Collection;
import java.util.stream.Collectors;

/** The dry run of a command that starts or stops nodes. Stateless. */
final class NodePreview {
    private NodePreview() {}

    /** @param action such as "stop" */
    static void print(String action, Collection<NodeName> nodes, LocalCluster cluster, PrintWriter out) {
        String names = nodes.stream().map(cluster.state()::displayNameOf).collect(Collectors.joining(", "));
        out.println("Would " + action + " " + (nodes.isEmpty() ? "no node" : names) + " in "
                + cluster.files().directory() + ".");
        out.println(DryRunOption.HINT);
    }
}
