package io.regent.cli.maintenance;

import com.google.common.collect.Sets;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Units;
import io.regent.admin.maintenance.RemainingLeaders;
import io.regent.admin.maintenance.StopVerdict;
import io.regent.admin.operations.OperatedCluster;
import io.regent.admin.operations.Polling;
import io.regent.admin.output.Output;
import io.regent.admin.output.ProgressLine;
import io.regent.cli.client.BrokerIds;
import io.regent.cli.client.ClientOptions;
import io.regent.cli.common.CommandHelp;
import io.regent.cli.common.DryRunOption;
import io.regent.cli.common.Effect;
import io.regent.controller.zk.shared.OperationZnodes;
import io.regent.metadata.BrokerMarks;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code regent maintenance enter}. */
@Command(
        name = "enter",
        description = {
            "Check that these brokers can be stopped, put them in maintenance, and wait until their leaders have moved.",
            "A broker in maintenance stays in its ISRs, and leads a partition only if no other" + " broker can."
        })
@CommandHelp(effect = Effect.ACTS, examples = "regent maintenance enter 1")
final class EnterCommand implements Callable<Integer> {
    @Mixin
    private BrokerIds brokers;

    @Option(
            names = "--force",
            description =
                    "Put the brokers in maintenance even if the check fails. Partitions may then go offline or refuse writes.")
    private boolean force;

    @Mixin
    private TimeoutOption timeout;

    @Mixin
    private DryRunOption dryRun;

    @Mixin
    private ClientOptions access;

    private record Attempt(StopVerdict verdict, BrokerMarks before) {}

    @Override
    public Integer call() {
        Output output = access.output();
        try (OperatedCluster cluster = access.openZooKeeper()) {
            Polling polling = timeout.start(output);
            requireRegentController(cluster.readAfterTakeover(output));
            if (dryRun.isGiven()) {
                return preview(cluster, output);
            }
            Attempt attempt = cluster.update(
                    stored -> checkAndMark(stored, cluster).map(found -> new Attempt(found, stored.marks())));
            StopVerdict verdict = attempt.verdict();
            if (!admits(verdict)) {
                return refuse(verdict, output);
            }
            verdict.lines().forEach(output::note);
            ProgressLine progress = new ProgressLine(output);
            RemainingLeaders handover = polling.until(
                    () -> handover(cluster, progress), found -> found.pending().isEmpty());
            // A move may have begun between the check and the mark. The controller begins no unsafe move once it knows
            // the mark.
            StopVerdict latest = force || !handover.pending().isEmpty()
                    ? verdict
                    : StopVerdict.read(brokers.get(), cluster.read(), cluster);
            if (!admits(latest)) {
                Set<Integer> added = Sets.difference(
                        brokers.get(), attempt.before().maintenance().keySet());
                var _ = cluster.update(stored -> Optional.of(stored)
                        .filter(read -> cluster.setMarks(read, read.marks().withoutMaintenance(added))));
                output.note("The cluster has changed since that check.");
                return refuse(latest, output);
            }
            output.result(lines(handover), document(verdict, true, handover));
            return Output.exitCode(handover.pending().isEmpty());
        }
    }

    private int preview(OperatedCluster cluster, Output output) {
        StopVerdict verdict = StopVerdict.read(brokers.get(), cluster.read(), cluster);
        if (!admits(verdict)) {
            return refuse(verdict, output);
        }
        List<String> lines = new ArrayList<>(verdict.lines());
        lines.add("Would put " + Output.brokers(brokers.get()) + " into maintenance, and move the leaders away.");
        dryRun.print(output, lines, document(verdict, false, new RemainingLeaders(List.of(), List.of())));
        return Output.exitCode(true);
    }

    private static int refuse(StopVerdict verdict, Output output) {
        List<String> lines = new ArrayList<>(verdict.lines());
        lines.add(
                "Refused; no mark was changed. Try again when the other replicas are in sync, have disk space and are out of maintenance, or give --force.");
        output.result(lines, document(verdict, false, new RemainingLeaders(List.of(), List.of())));
        return Output.exitCode(false);
    }

    private static void requireRegentController(OperationZnodes.Stored stored) {
        if (stored.controllerKind() == OperationZnodes.ControllerKind.KAFKA) {
            throw new CommandFailure(
                    "the controller, broker " + stored.controllerId().orElseThrow()
                            + ", is Apache Kafka's, which ignores maintenance marks; nothing was marked (\"regent maintenance check\" works under any controller)");
        }
    }

    private boolean admits(StopVerdict verdict) {
        return force || verdict.isSafe();
    }

    /** The write fails if another operator has changed the marks that the check relied on. */
    private Optional<StopVerdict> checkAndMark(OperationZnodes.Stored stored, OperatedCluster cluster) {
        StopVerdict verdict = StopVerdict.read(brokers.get(), stored, cluster);
        boolean conflicts = admits(verdict)
                && !cluster.setMarks(
                        stored, stored.marks().withMaintenance(verdict.brokers(), System.currentTimeMillis()));
        return conflicts ? Optional.empty() : Optional.of(verdict);
    }

    private RemainingLeaders handover(OperatedCluster cluster, ProgressLine progress) {
        ClusterImage image = cluster.imageWithoutSilentBrokers(cluster.read().marks());
        Set<Integer> unmarked =
                Sets.difference(brokers.get(), image.marks().maintenance().keySet());
        if (!unmarked.isEmpty()) {
            throw new CommandFailure("another command has ended the maintenance of " + Output.brokers(unmarked));
        }
        RemainingLeaders handover = RemainingLeaders.of(brokers.get(), image);
        if (!handover.pending().isEmpty()) {
            progress.update("Waiting for the controller to move "
                    + Units.count(handover.pending().size(), "leader"));
        }
        return handover;
    }

    private List<String> lines(RemainingLeaders handover) {
        List<String> lines = new ArrayList<>();
        if (handover.pending().isEmpty()) {
            lines.add("In maintenance: " + Output.brokers(brokers.get())
                    + (handover.irreplaceable().isEmpty() ? ". All leaders have moved." : "."));
        } else {
            lines.add(timeout.expired() + ". The mark stays until \"regent maintenance leave\", but "
                    + Units.count(handover.pending().size(), "leader") + " did not move:");
            lines.addAll(Output.listed(handover.pending(), handover.pending().size(), PartitionId::toString));
        }
        if (!handover.irreplaceable().isEmpty()) {
            lines.add("No other broker can lead "
                    + Units.count(handover.irreplaceable().size(), "partition") + ":");
            lines.addAll(Output.listed(
                    handover.irreplaceable(), handover.irreplaceable().size(), PartitionId::toString));
        }
        return lines;
    }

    private static Map<String, Object> document(StopVerdict verdict, boolean isMarked, RemainingLeaders handover) {
        return verdict.document()
                .with("marked", isMarked)
                .with("notMoved", Output.partitions(handover.pending()))
                .with("noOtherLeader", Output.partitions(handover.irreplaceable()));
    }
}
