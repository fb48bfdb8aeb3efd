package io.regent.cli.replicas;

import io.regent.admin.operations.OperatedCluster;
import io.regent.admin.operations.OtherReassignments;
import io.regent.admin.operations.PlanReport;
import io.regent.admin.output.Output;
import io.regent.cli.client.ClientOptions;
import io.regent.cli.common.CommandHelp;
import io.regent.cli.common.Effect;
import io.regent.controller.zk.shared.OperationZnodes;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code regent replicas status}. */
@Command(
        name = "status",
        description =
                "Show the plan's progress, rate and time left, why a move does not advance, and the reassignments of other tools.")
@CommandHelp(effect = Effect.READS, examples = "regent replicas status")
final class ReplicasStatusCommand implements Runnable {
    @Mixin
    private ClientOptions access;

    @Override
    public void run() {
        Output output = access.output();
        try (OperatedCluster cluster = access.openZooKeeper()) {
            OperationZnodes.Stored stored = cluster.read();
            PlanReport report = PlanReport.read(
                    cluster, stored.openPlan().isPresent() ? cluster.readAfterTakeover(output) : stored);
            OtherReassignments others = OtherReassignments.read(cluster, report.stored());
            output.result(
                    Stream.concat(report.lines().stream(), others.lines().stream())
                            .toList(),
                    others.addTo(report.document()));
        }
    }
}
