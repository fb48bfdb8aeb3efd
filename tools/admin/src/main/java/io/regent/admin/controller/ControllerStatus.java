package io.regent.admin.controller;

import com.google.common.collect.Lists;
import io.regent.admin.health.IncidentText;
import io.regent.admin.operations.OperatedCluster;
import io.regent.admin.output.Document;
import io.regent.admin.output.TextTable;
import io.regent.admin.reading.NodeReport;
import io.regent.controller.port.SilenceReports;
import io.regent.controller.zk.store.ClusterReader;
import io.regent.metadata.BrokerRegistration;
import io.regent.zk.client.RetriedCall;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The active controller, and all registered nodes in the order of their ids. */
public record ControllerStatus(Optional<Holder> holder, List<Contender> nodes) {
    /** Reads ZooKeeper, and requests a report from each node. A node that hangs delays that by a few seconds. */
    public static ControllerStatus read(OperatedCluster cluster) {
        ClusterReader.Members members = cluster.members();
        List<BrokerRegistration> registered = Stream.concat(members.brokers().stream(), members.controllers().stream())
                .sorted(Comparator.comparingInt(BrokerRegistration::id))
                .toList();
        var reports =
                cluster.queries(registered).once(node -> NodeReport.read(node).health());
        SilenceReports silence = cluster.silenceReports();
        Optional<Holder> holder =
                Holder.of(cluster.await(RetriedCall.call(cluster.session(), handle -> handle.readAll(Holder.PATHS))));

        List<Contender> nodes = new ArrayList<>();
        for (BrokerRegistration registration : registered) {
            int id = registration.id();
            boolean holds = holder.filter(active -> active.id() == id).isPresent();
            Contender node = new Contender(
                    id,
                    kindOf(registration, members),
                    members.preferred().contains(id),
                    holds ? Contender.State.CONTROLLER : Contender.State.STANDBY,
                    Optional.empty());
            if (!silence.verdict(id, Set.of()).isEmpty()) {
                nodes.add(node.in(Contender.State.UNREACHABLE, "most other nodes get no responses from it"));
            } else {
                Contender found = reports.get(id)
                        .handle((report, failure) -> failure == null ? node.reporting(report) : node.failing(failure))
                        .join();
                nodes.add(holds && found.state() == Contender.State.UNKNOWN ? node : found);
            }
        }
        return new ControllerStatus(holder, nodes);
    }

    private static Contender.Kind kindOf(BrokerRegistration node, ClusterReader.Members members) {
        if (members.controllers().contains(node)) {
            return Contender.Kind.REGENT_CONTROLLER;
        }
        return node.tag().isPresent() ? Contender.Kind.REGENT_BROKER : Contender.Kind.KAFKA_BROKER;
    }

    public String headline(long nowMs) {
        return holder.map(active -> "Controller: " + (active.isKRaft() ? "KRaft node " : "node ") + active.id()
                        + ", epoch " + active.epoch()
                        + ", since " + Instant.ofEpochSecond(active.sinceMs() / 1_000) + " ("
                        + IncidentText.duration(Math.max(0, nowMs - active.sinceMs())) + " ago)")
                .orElse("Controller: none; /controller does not exist in ZooKeeper");
    }

    public List<String> table() {
        TextTable table = new TextTable("NODE", "KIND", "STATE");
        nodes.forEach(node -> table.row(
                Integer.toString(node.id()),
                node.description(),
                IncidentText.label(node.state())
                        + node.reason().map(why -> " (" + why + ")").orElse("")));
        return nodes.isEmpty() ? List.of("No node is registered.") : table.lines();
    }

    public Document document() {
        return Document.of("controller", holder.map(Holder::id))
                .with("epoch", holder.map(Holder::epoch))
                .with("since", holder.map(Holder::sinceMs))
                .with("nodes", Lists.transform(nodes, Contender::document));
    }
}
