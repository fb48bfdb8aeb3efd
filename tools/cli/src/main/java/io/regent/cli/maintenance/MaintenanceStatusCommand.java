package io.regent.cli.maintenance;

import com.google.common.collect.Sets;
import io.regent.admin.common.Units;
import io.regent.admin.operations.ClusterBrokers;
import io.regent.admin.operations.ClusterSpace;
import io.regent.admin.operations.OperatedCluster;
import io.regent.admin.operations.PlanReport;
import io.regent.admin.output.Document;
import io.regent.admin.output.JsonValues;
import io.regent.admin.output.Output;
import io.regent.admin.output.TextTable;
import io.regent.cli.client.ClientOptions;
import io.regent.cli.common.CommandHelp;
import io.regent.cli.common.Effect;
import io.regent.controller.core.leadership.RestartCheck;
import io.regent.controller.port.SilenceReports;
import io.regent.controller.zk.shared.OperationZnodes;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code regent maintenance status}. */
@Command(
        name = "status",
        description = "Show which brokers are in maintenance or drained, and what each broker holds and leads.")
@CommandHelp(effect = Effect.READS, examples = "regent maintenance status")
final class MaintenanceStatusCommand implements Runnable {
    @Mixin
    private ClientOptions access;

    /**
     * Its components are the fields of the JSON.
     *
     * @param maintenanceSinceMs the wall-clock time at which its maintenance began
     * @param shortOfSpace how many of its replicas are on a disk that is short of space
     */
    private record Row(
            int id,
            boolean live,
            Optional<Long> maintenanceSinceMs,
            boolean drained,
            boolean abandoned,
            int replicas,
            long inSync,
            long leaders,
            long shortOfSpace) {

        static Row of(int id, ClusterImage image, ClusterSpace space, Set<Integer> abandoned) {
            List<PartitionId> held = RestartCheck.partitionsOn(Set.of(id), image);
            List<PartitionState> states = held.stream().map(image::state).toList();
            return new Row(
                    id,
                    image.isLive(id),
                    Optional.ofNullable(image.marks().maintenance().get(id)),
                    image.marks().isDrained(id),
                    abandoned.contains(id) && !image.isLive(id),
                    states.size(),
                    states.stream()
                            .filter(state -> image.isLive(id) && state.isr().contains(id))
                            .count(),
                    states.stream()
                            .filter(state -> image.isLive(id) && state.leader() == id)
                            .count(),
                    held.stream()
                            .filter(partition -> space.isShort(id, partition))
                            .count());
        }

        /** Whether the broker has stopped without replicas, and nobody expects it back. */
        boolean isRetired() {
            return !live && replicas == 0 && maintenanceSinceMs.isEmpty();
        }

        String[] cells() {
            return new String[] {
                Integer.toString(id),
                live ? "live" : abandoned ? "abandoned" : "down",
                maintenanceSinceMs
                        .map(ms -> "since " + Instant.ofEpochMilli(ms).truncatedTo(ChronoUnit.SECONDS))
                        .orElse("no"),
                !drained ? "no" : replicas == 0 ? "yes" : "draining, " + Units.number(replicas) + " left",
                Units.number(replicas),
                Units.number(inSync),
                Units.number(leaders)
            };
        }
    }

    @Override
    public void run() {
        Output output = access.output();
        try (OperatedCluster cluster = access.openZooKeeper()) {
            OperationZnodes.Stored stored = cluster.readAfterTakeover(output);
            ClusterImage image = cluster.imageWithoutSilentBrokers(stored.marks());
            ClusterSpace space = cluster.space(image);
            List<Row> rows = ClusterBrokers.known(image).stream()
                    .map(id -> Row.of(id, image, space, stored.abandoned()))
                    .filter(row -> !row.isRetired())
                    .toList();
            output.result(
                    lines(stored, rows, space, cluster.silenceReports()),
                    Document.of("maintenance", stored.marks().maintenance().keySet())
                            .with("drained", stored.marks().drained())
                            .with("controller", PlanReport.controller(stored))
                            .with(
                                    "brokers",
                                    rows.stream().map(JsonValues::fields).toList())
                            .with("unreadable", stored.unreadable()));
        }
    }

    private static List<String> lines(
            OperationZnodes.Stored stored, List<Row> rows, ClusterSpace space, SilenceReports silence) {
        Set<Integer> marked = stored.marks().maintenance().keySet();
        List<String> lines = new ArrayList<>();
        if (stored.marksZnode().isUnreadable()) {
            lines.add("It is unknown which brokers are in maintenance or drained.");
        } else {
            lines.add(
                    marked.isEmpty()
                            ? "No broker is in maintenance."
                            : "In maintenance: " + Output.brokers(marked) + ".");
        }
        TextTable table = new TextTable("BROKER", "STATE", "MAINTENANCE", "DRAINED", "REPLICAS", "IN SYNC", "LEADERS");
        rows.forEach(row -> table.row(row.cells()));
        lines.addAll(table.lines());
        rows.stream()
                .filter(row ->
                        !row.live() && !silence.verdict(row.id(), Set.of()).isEmpty())
                .forEach(row -> lines.add(
                        "Broker " + row.id() + " counts as down because most other nodes get no responses from it."));
        Set<Integer> retired = Sets.difference(
                stored.marks().drained(), rows.stream().map(Row::id).collect(Collectors.toSet()));
        if (!retired.isEmpty()) {
            lines.add("Retired: " + Output.brokers(retired)
                    + ". To use such an id again, run \"regent replicas release\".");
        }
        lines.addAll(space.lines());
        switch (stored.controllerKind()) {
            case KAFKA ->
                lines.add("The controller, broker " + stored.controllerId().orElseThrow()
                        + ", is Apache Kafka's, which ignores these marks.");
            case NONE -> lines.add("The cluster has no controller.");
            case REGENT -> {}
        }
        stored.unreadable().forEach(reason -> lines.add("Cannot parse a znode: " + reason));
        return lines;
    }
}
