package io.regent.cli.cluster;

import io.regent.cli.common.CommandFailure;
import io.regent.cli.common.TextTable;
import io.regent.cli.node.ActiveController;
import io.regent.cli.node.ProcessState;
import io.regent.cli.node.ZooKeeperView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Formats a local cluster as a table for the user, and suggests the next commands.
 *
 * <p>One thread. Does not change the cluster.
 */
final class ClusterTable {
    private static final int ZOOKEEPER_TIMEOUT_MS = 3_000;

    private final LocalCluster cluster;

    ClusterTable(LocalCluster cluster) {
        this.cluster = cluster;
    }

    /** One line for each node. */
    List<String> nodes() {
        ActiveController controller = ActiveController.NONE;
        List<Integer> registered = List.of();
        String error = null;
        if (cluster.stateOf(NodeName.ZOOKEEPER) == ProcessState.RUNNING) {
            try (ZooKeeperView view = cluster.viewZooKeeper(ZOOKEEPER_TIMEOUT_MS)) {
                controller = view.controller();
                registered = view.brokers();
            } catch (CommandFailure e) {
                error = e.getMessage();
            }
        }
        List<String> lines = new ArrayList<>(table(controller, registered).lines());
        if (error != null) {
            lines.add(error);
        }
        return lines;
    }

    private TextTable table(ActiveController controller, List<Integer> registered) {
        TextTable table = new TextTable("ID", "ADDRESS", "STATE", "ROLE", "PID", "LOG");
        for (NodeName node : cluster.nodes()) {
            ProcessState condition = cluster.stateOf(node);
            table.row(
                    node.isBroker() ? Integer.toString(node.brokerId()) : node.toString(),
                    "127.0.0.1:" + cluster.portOf(node),
                    state(node, condition, registered),
                    role(node, controller),
                    condition.alive() ? Long.toString(cluster.pidOf(node)) : "-",
                    cluster.files().log(node).toString());
        }
        return table;
    }

    private static String state(NodeName node, ProcessState condition, List<Integer> registered) {
        boolean isRegistered = node.isBroker() && registered.contains(node.brokerId());
        return switch (condition) {
            case PAUSED -> isRegistered ? "paused" : "paused, unregistered";
            case GONE -> isRegistered ? "dead, registered" : "dead";
            case RUNNING -> node.isBroker() && !isRegistered ? "unregistered" : "running";
        };
    }

    private static String role(NodeName node, ActiveController controller) {
        if (!node.isBroker()) {
            return "ZooKeeper";
        }
        return controller.exists() && node.brokerId() == controller.brokerId()
                ? "controller, epoch " + controller.epochText()
                : "broker";
    }

    /** Where to watch the cluster live; empty when no broker serves a page. */
    List<String> pages() {
        List<String> addresses = cluster.brokers().stream()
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
