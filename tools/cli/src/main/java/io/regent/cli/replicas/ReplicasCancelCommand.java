package io.regent.cli.replicas;

import com.google.common.collect.Comparators;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.operations.OperatedCluster;
import io.regent.admin.operations.OtherReassignments;
import io.regent.admin.operations.PlanReport;
import io.regent.admin.operations.PlanWatch;
import io.regent.admin.output.Output;
import io.regent.admin.replicas.NamedCancellation;
import io.regent.admin.replicas.PlanControl;
import io.regent.admin.topics.Selection;
import io.regent.cli.client.ClientOptions;
import io.regent.cli.client.SelectionConverter;
import io.regent.cli.common.CommandHelp;
import io.regent.cli.common.DryRunOption;
import io.regent.cli.common.Effect;
import io.regent.cli.common.UnitOptions;
import io.regent.controller.zk.shared.OperationZnodes;
import io.regent.metadata.PlanHead;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code regent replicas cancel}. */
@Command(
        name = "cancel",
        description = {
            "End the plan: running moves are reverted, finished ones stay.",
            "Returns when the controller has removed the plan's throttles. Drained brokers stay drained.",
            "With topics, revert only the reassignments that other tools have begun for them, and leave the plan alone."
        })
@CommandHelp(
        effect = Effect.ACTS,
        examples = {"regent replicas cancel", "regent replicas cancel orders:0,2"})
final class ReplicasCancelCommand implements Callable<Integer> {
    /** Kafka's admin client takes no timeout of weeks, and a controller responds long before this one. */
    private static final Duration MAX_REQUEST_TIMEOUT = Duration.ofHours(1);

    @Parameters(
            paramLabel = SelectionConverter.LABEL,
            converter = SelectionConverter.class,
            description = "Topics or partitions that another tool is reassigning.")
    private List<Selection> names = List.of();

    @Mixin
    private DryRunOption dryRun;

    @Mixin
    private ClientOptions access;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "2m",
            converter = UnitOptions.DurationConverter.class,
            description = "How long to wait for the controller, such as 30s (default: ${DEFAULT-VALUE}).")
    private Duration timeout;

    @Option(
            names = "--force",
            description =
                    "Revert moves even if their partitions then have fewer replicas in sync than min.insync.replicas, and refuse acks=all.")
    private boolean force;

    @Override
    public Integer call() {
        Output output = access.output();
        try (OperatedCluster cluster = access.openZooKeeper()) {
            if (!names.isEmpty()) {
                return cancelNamed(cluster, output);
            }
            if (dryRun.isGiven()) {
                PlanPreview.print(
                        cluster,
                        dryRun,
                        output,
                        head -> "Would cancel plan " + head.id() + ", and revert its running moves.");
                return Output.exitCode(true);
            }
            Optional<PlanHead> cancelled = PlanControl.change(
                    cluster,
                    head -> head.withCommand(PlanHead.Command.CANCEL)
                            .withAccepted(force ? Set.of(PlanHead.Risk.REFUSED_WRITES) : Set.of()));
            if (cancelled.isEmpty()) {
                PlanReport last = PlanReport.read(cluster, cluster.read());
                PlanControl.print("There is no plan to cancel.", last, output);
                OtherReassignments.read(cluster, last.stored()).lines().forEach(output::note);
                return Output.exitCode(true);
            }
            boolean isIgnored =
                    cluster.readAfterTakeover(output).controllerKind() == OperationZnodes.ControllerKind.KAFKA;
            PlanReport report =
                    new PlanWatch(cluster, output, cancelled.get().id()).follow(isIgnored ? Duration.ZERO : timeout);
            boolean hasEnded = report.stored().openPlan().isEmpty();
            PlanControl.print(
                    hasEnded
                            ? "The plan has ended, and its throttles are removed."
                            : "The cancellation is stored, but no controller has completed it yet.",
                    report,
                    output);
            return Output.exitCode(hasEnded);
        }
    }

    private int cancelNamed(OperatedCluster cluster, Output output) {
        try (ClusterClient client = access.connect(Comparators.min(timeout, MAX_REQUEST_TIMEOUT))) {
            NamedCancellation found = NamedCancellation.read(names, force, cluster, client);
            NamedCancellation result = dryRun.isGiven() ? found : found.execute(client);
            dryRun.print(output, result.lines(dryRun.isGiven()), result.document());
            return Output.exitCode(result.refused().isEmpty());
        }
    }
}
