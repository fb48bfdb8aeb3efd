package io.regent.cli.replicas;

import com.google.common.collect.Sets;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.operations.OperatedCluster;
import io.regent.admin.operations.PlanRate;
import io.regent.admin.operations.PlanReport;
import io.regent.admin.replicas.PlanControl;
import io.regent.cli.client.ClientOptions;
import io.regent.cli.common.CommandHelp;
import io.regent.cli.common.DryRunOption;
import io.regent.cli.common.Effect;
import io.regent.cli.common.UnitOptions;
import io.regent.controller.zk.shared.OperationZnodes;
import io.regent.metadata.PlanHead;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** {@code regent replicas resume}. */
@Command(
        name = "resume",
        description = "Continue a paused plan, or change the rate or the protections of a running one.")
@CommandHelp(effect = Effect.ACTS, examples = "regent replicas resume --rate 100MB")
final class ResumeCommand implements Runnable {
    @Mixin
    private DryRunOption dryRun;

    @Mixin
    private ClientOptions access;

    @Option(
            names = "--rate",
            paramLabel = "RATE",
            description =
                    "The bytes per second that each broker may send and receive, such as 50MB, or none (default: as before).")
    private String rate;

    @Mixin
    private RiskOptions risks;

    @Override
    public void run() {
        Optional<OptionalLong> limit = Optional.ofNullable(rate).map(ResumeCommand::limit);
        try (OperatedCluster cluster = access.openZooKeeper()) {
            UnaryOperator<PlanHead> change = head -> PlanControl.requireNotCancelled(head)
                    .withCommand(PlanHead.Command.RUN)
                    .withAccepted(Sets.union(head.accepted(), risks.accepted()))
                    .withRate(limit.orElse(head.bytesPerSecond()));
            if (dryRun.isGiven()) {
                PlanPreview.print(
                        cluster,
                        dryRun,
                        access.output(),
                        head -> "Would continue plan " + head.id() + ", "
                                + PlanRate.read(cluster, change.apply(head)).text() + ".");
                return;
            }
            Optional<PlanHead> resumed = PlanControl.change(cluster, change);
            OperationZnodes.Stored stored = cluster.read();
            if (resumed.isEmpty()) {
                stored.head().ifPresent(PlanControl::requireNotCancelled);
            }
            PlanControl.print(
                    resumed.map(head -> "The plan continues, "
                                    + PlanRate.read(cluster, head).text() + ".")
                            .orElse("There is no plan to resume."),
                    PlanReport.read(cluster, stored),
                    access.output());
        }
    }

    private static OptionalLong limit(String text) {
        try {
            return new UnitOptions.LimitConverter().convert(text);
        } catch (TypeConversionException e) {
            throw new CommandFailure("invalid --rate: " + e.getMessage(), e);
        }
    }
}
