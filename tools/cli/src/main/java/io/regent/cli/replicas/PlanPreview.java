package io.regent.cli.replicas;

import io.regent.admin.operations.OperatedCluster;
import io.regent.admin.operations.PlanReport;
import io.regent.admin.output.Output;
import io.regent.admin.replicas.PlanControl;
import io.regent.cli.common.DryRunOption;
import io.regent.metadata.PlanHead;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The dry run of {@code pause}, {@code resume} and {@code cancel}. Stateless. */
final class PlanPreview {
    private PlanPreview() {}

    /** @param outcome says what would become of the open plan, or throws the command's refusal */
    static void print(OperatedCluster cluster, DryRunOption dryRun, Output output, Function<PlanHead, String> outcome) {
        PlanReport report = PlanReport.read(cluster, cluster.read());
        List<String> lines = PlanControl.openPlan(report.stored())
                .map(head -> Stream.concat(report.lines().stream(), Stream.of(outcome.apply(head)))
                        .toList())
                .orElse(List.of("There is no open plan."));
        dryRun.print(output, lines, report.document());
    }
}
