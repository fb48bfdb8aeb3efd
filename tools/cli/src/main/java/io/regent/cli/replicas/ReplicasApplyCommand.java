package io.regent.cli.replicas;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.operations.OperatedCluster;
import io.regent.admin.operations.PlanReport;
import io.regent.admin.operations.PlanWatch;
import io.regent.admin.output.Output;
import io.regent.admin.replicas.ApplyReport;
import io.regent.admin.replicas.PlanSubmission;
import io.regent.admin.replicas.Reassignment;
import io.regent.admin.replicas.ReassignmentReader;
import io.regent.cli.client.ClientOptions;
import io.regent.cli.common.CommandHelp;
import io.regent.cli.common.DryRunOption;
import io.regent.cli.common.Effect;
import io.regent.cli.common.UnitOptions;
import io.regent.metadata.PlanHead;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code regent replicas apply}: stores the moves of a file in ZooKeeper, where the controller finds them.
 *
 * <p>The command exits with 1 if no move is left, and entries were skipped or a partition stays on a drained broker.
 * With {@code --wait} it exits with 1 if an entry was skipped, a partition stays on a drained broker, or the plan was
 * cancelled, replaced or continued by healing.
 */
@Command(
        name = "apply",
        description = {
            "Have the controller make the moves of a plan, or of a file for kafka-reassign-partitions.sh.",
            "Entries that no longer fit the cluster are listed and skipped. An open plan is replaced if it is stuck."
        })
@CommandHelp(effect = Effect.ACTS, examples = "regent replicas apply plan.json --rate 100MB --wait")
final class ReplicasApplyCommand implements Callable<Integer> {
    /** More copies at a time only share the same disks and links. */
    private static final int MAX_MOVES_PER_BROKER = 1_000;

    @Parameters(paramLabel = "FILE", description = "The plan (- for standard input).")
    private Path file;

    @Option(
            names = "--rate",
            paramLabel = "RATE",
            converter = UnitOptions.LimitConverter.class,
            description =
                    "The most bytes per second that each broker sends, and receives, for the plan, or none (default: 50MB).")
    private OptionalLong bytesPerSecond = OptionalLong.of(PlanHead.DEFAULT_BYTES_PER_SECOND);

    @Option(
            names = "--moves-per-broker",
            paramLabel = "N",
            description =
                    "The most copies that each broker sends, and receives, at a time (default: ${DEFAULT-VALUE}).")
    private int movesPerBroker = PlanHead.DEFAULT_MOVES_PER_BROKER;

    @Option(
            names = "--wait",
            description = "Show the progress until the plan ends. Exits with 1 unless every move was made.")
    private boolean waits;

    @Option(names = "--no-wait", description = "Return when the controller has the plan (default).")
    private boolean returnsAtOnce;

    @Mixin
    private RiskOptions risks;

    @Mixin
    private DryRunOption dryRun;

    @Mixin
    private ClientOptions access;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        CommandFailure.requireWithin("--moves-per-broker", movesPerBroker, 1, MAX_MOVES_PER_BROKER);
        Reassignment wanted = ReassignmentReader.proposed(file);
        Output output = access.output();
        PlanSubmission submission = new PlanSubmission(
                bytesPerSecond,
                movesPerBroker,
                risks.accepted(),
                output::note,
                name -> CommandLines.replicas(spec, name));
        try (OperatedCluster cluster = access.openZooKeeper()) {
            if (dryRun.isGiven()) {
                ApplyReport preview = submission.approve(cluster, cluster.read(), wanted);
                dryRun.print(output, preview.previewLines(), preview.previewDocument());
                return exitCode(
                        preview.approval().isComplete() || preview.plan().isPresent());
            }
            ApplyReport report = submission.submit(cluster, wanted);
            Optional<String> planId = report.plan().map(plan -> plan.head().id());
            boolean isComplete = report.approval().isComplete();
            if (waits && !returnsAtOnce && planId.isPresent()) {
                report.lines().forEach(output::note);
                PlanReport end = new PlanWatch(cluster, output, planId.get()).follow();
                output.result(end.lines(), report.document(Optional.of(end)));
                if (!isComplete) {
                    output.note("The plan left out the partitions that are listed at the start; plan again.");
                }
                // A plan that healing has continued ends on other brokers than the file names.
                return exitCode(isComplete
                        && end.hasSucceeded()
                        && end.stored().head().map(PlanHead::id).equals(planId));
            }
            List<String> lines = new ArrayList<>(report.lines());
            planId.ifPresent(id -> lines.add("To follow it: " + CommandLines.replicas(spec, "status")));
            output.result(lines, report.document(Optional.empty()));
            return exitCode(isComplete || planId.isPresent());
        }
    }

    private int exitCode(boolean hasSucceeded) {
        return hasSucceeded ? spec.exitCodeOnSuccess() : spec.exitCodeOnExecutionException();
    }
}
