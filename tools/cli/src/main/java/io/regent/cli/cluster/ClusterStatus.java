package io.regent.cli.cluster;

import com.google.common.collect.ImmutableMap;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ActiveController;
import io.regent.admin.connect.ZooKeeperView;
import io.regent.admin.output.Document;
import io.regent.admin.output.TextTable;
import io.regent.common.Printable;
import io.regent.local.cluster.LocalCluster;
import io.regent.local.cluster.NodeName;
import io.regent.local.process.NodeProcess;
import io.regent.local.process.ProcessState;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The nodes of a local cluster at one moment, as a table and as a JSON document. Immutable.
 *
 * @param controller none also if ZooKeeper could not be read
 * @param problem why ZooKeeper could not be read
 */
record ClusterStatus(String bootstrap, List<Node> nodes, ActiveController controller, Optional<String> problem) {
    private static final int ZOOKEEPER_TIMEOUT_MS = 3_000;

    /**
     * @param label the name in listings
     * @param mode the role of a server in its ensemble; empty for other nodes, and while it does not serve
     * @param registered empty for ZooKeeper, and if ZooKeeper could not be read
     */
    record Node(
            NodeName name,
            String label,
            Optional<String> mode,
            String address,
            ProcessState state,
            Optional<Boolean> registered,
            Optional<Long> pid,
            Path log,
            Optional<String> page) {}

    static ClusterStatus read(LocalCluster cluster) {
        int running = cluster.runningZooKeepers().size();
        if (!cluster.state().isQuorum(running)) {
            return withoutZooKeeper(
                    cluster,
                    cluster.state().hasEnsemble()
                            ? "ZooKeeper has no quorum, with " + running + " of "
                                    + cluster.state().zooKeepers().size() + " servers running"
                            : "ZooKeeper is " + word(cluster.stateOf(NodeName.ZOOKEEPER)));
        }
        try (ZooKeeperView view = cluster.viewZooKeeper(ZOOKEEPER_TIMEOUT_MS)) {
            return new ClusterStatus(
                    cluster.bootstrap(),
                    nodes(cluster, Optional.of(view.brokers())),
                    view.controller(),
                    Optional.empty());
        } catch (CommandFailure e) {
            return withoutZooKeeper(cluster, e.getMessage());
        }
    }

    private static ClusterStatus withoutZooKeeper(LocalCluster cluster, String reason) {
        return new ClusterStatus(
                cluster.bootstrap(), nodes(cluster, Optional.empty()), ActiveController.NONE, Optional.of(reason));
    }

    private static List<Node> nodes(LocalCluster cluster, Optional<List<Integer>> registered) {
        List<Node> nodes = new ArrayList<>();
        for (NodeName name : cluster.nodes()) {
            ProcessState state = cluster.stateOf(name);
            boolean hasMode = !name.isBroker()
                    && state == ProcessState.RUNNING
                    && cluster.state().hasEnsemble();
            nodes.add(new Node(
                    name,
                    cluster.state().nameOf(name),
                    hasMode ? cluster.zooKeeperMode(name) : Optional.empty(),
                    cluster.state().addressOf(name),
                    state,
                    registered.filter(ids -> name.isBroker()).map(ids -> ids.contains(name.brokerId())),
                    cluster.state()
                            .processOf(name)
                            .filter(process -> state.alive())
                            .map(NodeProcess::pid),
                    cluster.files().log(name),
                    cluster.files().page(name)));
        }
        return nodes;
    }

    boolean hasLiveNode() {
        return nodes.stream().anyMatch(node -> node.state().alive());
    }

    List<String> lines() {
        TextTable table = new TextTable("ID", "ADDRESS", "STATE", "ROLE", "PID", "LOG");
        for (Node node : nodes) {
            table.row(
                    node.name().isBroker() ? Integer.toString(node.name().brokerId()) : node.label(),
                    node.address(),
                    state(node),
                    role(node.name()) + node.mode().map(" "::concat).orElse(""),
                    node.pid().map(String::valueOf).orElse("-"),
                    node.log().toString());
        }
        List<String> lines = new ArrayList<>(table.lines());
        problem.filter(reason -> hasLiveNode())
                .ifPresent(reason -> lines.add(
                        Printable.of("The controller and the brokers' registrations are not known: " + reason + ".")));
        return lines;
    }

    private static String state(Node node) {
        boolean isUnregistered = node.registered().equals(Optional.of(false));
        return switch (node.state()) {
            case PAUSED -> isUnregistered ? "paused, unregistered" : "paused";
            case GONE -> node.registered().orElse(false) ? "dead, registered" : "dead";
            case RUNNING -> isUnregistered ? "unregistered" : "running";
        };
    }

    private String role(NodeName node) {
        if (!node.isBroker()) {
            return "ZooKeeper";
        }
        return controller.exists() && node.brokerId() == controller.brokerId()
                ? "controller, epoch " + controller.epochText()
                : "broker";
    }

    Map<String, ?> document() {
        return Document.of("bootstrap", bootstrap)
                .with(
                        "controller",
                        Optional.of(controller)
                                .filter(ActiveController::exists)
                                .map(active -> ImmutableMap.of("id", active.brokerId(), "epoch", active.epoch())))
                .with("problem", problem)
                .with("nodes", nodes.stream().map(ClusterStatus::document).toList());
    }

    private static Map<String, ?> document(Node node) {
        return Document.of("name", node.label())
                .with("id", Optional.of(node.name()).filter(NodeName::isBroker).map(NodeName::brokerId))
                .with("address", node.address())
                .with("state", word(node.state()))
                .with("registered", node.registered())
                .with("pid", node.pid())
                .with("log", node.log())
                .with("page", node.page())
                .with("mode", node.mode());
    }

    private static String word(ProcessState state) {
        return switch (state) {
            case RUNNING -> "running";
            case PAUSED -> "paused";
            case GONE -> "dead";
        };
    }
}
