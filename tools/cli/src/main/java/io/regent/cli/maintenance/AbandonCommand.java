package io.regent.cli.maintenance;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Units;
import io.regent.admin.maintenance.AbandonmentCost;
import io.regent.admin.operations.ClusterBrokers;
import io.regent.admin.operations.OperatedCluster;
import io.regent.admin.output.Output;
import io.regent.cli.client.BrokerIds;
import io.regent.cli.client.ClientOptions;
import io.regent.cli.client.ExecuteOption;
import io.regent.cli.common.CommandHelp;
import io.regent.cli.common.Effect;
import io.regent.controller.zk.shared.OperationZnodes;
import io.regent.metadata.BrokerMarks;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code regent abandon}: stores the mark on which the controller ends its waits for a broker. */
@Command(
        name = "abandon",
        description = {
            "Give up brokers that are down and will never return, so that nothing waits for them.",
            "The preview says which records are lost. Partitions without another replica start empty on a live broker."
                    + " The others are copied to a spare broker as soon as there is one. An empty broker may take the id again.",
            "Needs Regent's controller. Exits with 1 if a partition of these brokers is left without a leader."
        })
@CommandHelp(
        effect = Effect.PREVIEWS,
        examples = {"regent abandon 3", "regent abandon 3 --execute"})
public final class AbandonCommand implements Callable<Integer> {
    private static final String RETURN =
            "If such a broker returns with its disks and this release of Regent, it sets its old logs aside."
                    + " Keep any other broker stopped until its disks are empty, because it would truncate or delete its old logs."
                    + " That also holds for the old disks once an empty broker has used the id.";

    @Mixin
    private BrokerIds brokers;

    @Mixin
    private ExecuteOption execute;

    @Mixin
    private TimeoutOption timeout;

    @Mixin
    private ClientOptions access;

    @Override
    public Integer call() {
        Output output = access.output();
        try (OperatedCluster cluster = access.openZooKeeper()) {
            OperationZnodes.Stored first = cluster.readAfterTakeover(output);
            if (!execute.isGiven()) {
                AbandonmentCost cost = check(first, cluster);
                print(cost, List.of(access.previewHint()), List.of());
                return Output.exitCode(true);
            }
            AbandonmentCost cost = cluster.update(stored ->
                    Optional.of(check(stored, cluster)).filter(checked -> cluster.setMarks(stored, marked(stored))));
            ClusterImage last = await(cost, cluster);
            List<PartitionId> leaderless = cost.leaderless(last);
            List<String> lines = new ArrayList<>(List.of("Abandoned " + Output.brokers(brokers.get()) + "."));
            if (!cost.isSettledIn(last)) {
                lines.add(timeout.expired() + ". The controller continues; see \"regent health\".");
            }
            if (!leaderless.isEmpty()) {
                lines.add("Still without a leader, for which \"regent health\" gives the reason: "
                        + Units.count(leaderless.size(), "partition"));
                lines.addAll(Output.listed(leaderless, leaderless.size(), PartitionId::toString));
            }
            print(cost, lines, leaderless);
            return Output.exitCode(leaderless.isEmpty() && cost.isSettledIn(last));
        }
    }

    private BrokerMarks marked(OperationZnodes.Stored stored) {
        return stored.marks().withAbandoned(brokers.get(), stored.known());
    }

    /** Returns the cost, or fails if the brokers cannot be abandoned in this state. */
    private AbandonmentCost check(OperationZnodes.Stored stored, OperatedCluster cluster) {
        requireRegentController(stored);
        ClusterImage image = cluster.image(stored.marks());
        ClusterBrokers.requireKnown(brokers.get(), image);
        brokers.get().forEach(id -> requireDown(id, stored, image, cluster));
        var reports = cluster.reports(image);
        reports.failures()
                .forEach((id, reason) -> access.warn("cannot ask broker " + id + " for its damaged ranges: " + reason));
        return AbandonmentCost.of(
                brokers.get(),
                withMarks(image, marked(stored), stored),
                reports.values().values().stream()
                        .flatMap(report -> report.damaged().stream())
                        .toList());
    }

    /** The image has the known brokers as the next term would inherit them, but the marks refer to the stored ones. */
    private static ClusterImage withMarks(ClusterImage image, BrokerMarks marks, OperationZnodes.Stored stored) {
        return image.edit()
                .setOperations(image.operations().withMarks(marks))
                .setKnownBrokers(stored.known())
                .image();
    }

    private static void requireRegentController(OperationZnodes.Stored stored) {
        switch (stored.controllerKind()) {
            case REGENT -> {}
            case NONE -> throw new CommandFailure("there is no active controller; run regent health");
            case KAFKA ->
                throw new CommandFailure(
                        "the controller, broker " + stored.controllerId().orElseThrow()
                                + ", is Apache Kafka's, which cannot abandon a broker; make a Regent node the controller with"
                                + " \"regent controller move\", or start an empty broker with the lost id");
        }
    }

    /** A broker without a ZooKeeper session may still run, so this also tries its last address. */
    private static void requireDown(
            int id, OperationZnodes.Stored stored, ClusterImage image, OperatedCluster cluster) {
        if (image.isRegistered(id)) {
            throw new CommandFailure("broker " + id + " is registered in ZooKeeper, so it is running or has only just"
                    + " died; to retire a running broker, use \"regent replicas plan --drain " + id
                    + "\"; otherwise try again when its session has expired");
        }
        stored.known()
                .address(id)
                .filter(address -> image.registrations().stream()
                        .flatMap(other -> other.endpoints().stream())
                        .noneMatch(endpoint -> endpoint.address().equals(address)))
                .filter(cluster::responds)
                .ifPresent(address -> {
                    throw new CommandFailure("broker " + id
                            + " is not registered in ZooKeeper, but a broker responds at its last address, "
                            + address + "; stop it, or restore its connection to ZooKeeper");
                });
    }

    /** Waits until the controller has acted on the mark, and returns the last image. */
    private ClusterImage await(AbandonmentCost cost, OperatedCluster cluster) {
        return timeout.start(access.output())
                .until(
                        () -> {
                            OperationZnodes.Stored stored = cluster.read();
                            ClusterImage image = withMarks(cluster.image(stored.marks()), stored.marks(), stored);
                            if (!image.abandoned().containsAll(brokers.get())) {
                                throw new CommandFailure(
                                        "the mark has lapsed, because a broker has returned or Kafka's controller"
                                                + " has been active meanwhile; run regent health");
                            }
                            return image;
                        },
                        cost::isSettledIn);
    }

    private void print(AbandonmentCost cost, List<String> end, List<PartitionId> leaderless) {
        List<String> lines = new ArrayList<>(cost.lines());
        lines.add(RETURN);
        lines.addAll(end);
        access.output()
                .result(
                        lines,
                        cost.document()
                                .with("executed", execute.isGiven())
                                .with("leaderless", Output.partitions(leaderless)));
    }
}
