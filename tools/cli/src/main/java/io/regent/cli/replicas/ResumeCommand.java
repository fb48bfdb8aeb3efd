package io.regent.cli.replicas;

import com.google.common.collect.Sets;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.operations.OperatedCluster;
import io.regent.admin.operations.PlanRate;
import io.regent.admin.operations.PlanReport;
import io.regent.admin.replicas.PlanControl;
import io.regent.cli.client.ClientOptions;
import io.regent.cli.common.UnitOptions;
import io.regent.controller.zk.shared.OperationZnodes;
import io.regent.metadata.PlanHead;
import java.util.Optional;
import java.util.OptionalLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** {@code regent replicas resume}. */
@Command(
        name = "resume",
        description = "Continue a paused plan, or change the rate or the protections of a running one.")
final class ResumeCommand implements Runnable {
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
        access.warnOfRateInBits();
        try (OperatedCluster cluster = access.openZooKeeper()) {
            Optional<PlanHead> resumed = PlanControl.change(
                    cluster,
                    head -> PlanControl.requireNotCancelled(head)
                            .withCommand(PlanHead.Command.RUN)
                            .withAccepted(Sets.union(head.accepted(), risks.accepted()))
                            .withRate(limit.orElse(head.bytesPerSecond())));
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
