package io.regent.lab.drill;

import io.regent.cli.common.CommandHelp;
import io.regent.cli.common.Effect;
import io.regent.lab.drill.report.DrillReport;
import io.regent.lab.drill.report.DrillResult;
import io.regent.lab.drill.report.FailoverReport;
import io.regent.lab.drill.report.FailoverResult;
import io.regent.lab.drill.system.ClusterShape;
import io.regent.lab.drill.system.ClusterUnderTest;
import io.regent.lab.drill.system.DrilledSystem;
import io.regent.lab.report.Invocation;
import io.regent.lab.report.Report;
import io.regent.lab.report.ReportFiles;
import io.regent.lab.report.TextRenderer;
import io.regent.local.node.ClassArchive;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code regent compare failover}: the same drill on Regent, on Kafka in ZooKeeper mode and on Kafka in KRaft mode. */
@Command(
        name = "failover",
        description = {
            "Run the same drill on Regent, on Apache Kafka in ZooKeeper mode, and on Apache Kafka in KRaft mode.",
            "The clusters run one at a time on this machine, with default settings, up to 1 GB of heap per"
                    + " broker, both JIT compilers and the same load. In each, the drill kills brokers with kill -9"
                    + " and restarts them, or injects another --fault. In KRaft mode every broker is also a controller,"
                    + " and the drill kills the quorum leader. Exits 1 if a record is lost, if one is duplicated or reordered with acks=all, or if a cluster does not"
                    + " recover or misses a limit of the drill.",
            "",
            "Without --kafka-home and --kraft-home, a source checkout downloads Apache Kafka with Maven into"
                    + " it-tests/peers/kafka-3.9 and it-tests/peers/kafka-4. Kafka runs without logging; Regent logs as usual."
        })
@CommandHelp(effect = Effect.RUNS, examples = "regent compare failover --only regent,kraft --fault hang")
public final class FailoverCommand implements Callable<Integer> {

    @Mixin
    private DrillOptions options;

    @Mixin
    private SystemOptions chosen;

    @Option(
            names = "--kills",
            paramLabel = "N",
            defaultValue = "3",
            description = "Number of kills in each cluster, run in sequence (default: 3).")
    private int kills;

    @Mixin
    private ReportFiles files;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        Invocation invocation =
                Invocation.of(spec.commandLine().getParseResult().originalArgs());
        files.check();
        DrillPlan plan = options.plan(kills, Optional.empty());
        ClusterShape shape = options.shape(plan, false, Map.of());
        if (!chosen.names(shape.secure()).equals(List.of(SystemOptions.Name.regent))) {
            DrillOptions.requirePossibleOnKafka(plan, "use --only regent, or regent drill");
        }
        if (chosen.names(shape.secure()).contains(SystemOptions.Name.kraft)) {
            options.requireNoZooKeeper(plan);
        }
        if (chosen.names(shape.secure()).contains(SystemOptions.Name.zookeeper)) {
            options.requireClassicGroups(shape.secure() ? "use --only regent" : "use --only regent,kraft");
        }
        PrintWriter out = files.text();
        // Find all systems first, so that a wrong directory is reported at once and not after the first drill.
        List<DrilledSystem> systems = chosen.names(shape.secure()).stream()
                .map(name -> chosen.find(name, out).withBothCompilers())
                .toList();
        List<FailoverResult> results = new ArrayList<>();
        ClassArchive.prepare(out::println);
        for (DrilledSystem system : systems) {
            results.add(new FailoverResult(system.name(), drilled(system, plan, shape, out)));
            out.println();
        }
        out.println(invocation.version());
        out.println("On " + invocation.machine());
        Report report = FailoverReport.of(results);
        TextRenderer.lines(report).forEach(out::println);
        files.write(report, invocation);
        return results.stream().allMatch(result -> result.drill().passed()) ? 0 : 1;
    }

    private DrillResult drilled(DrilledSystem system, DrillPlan plan, ClusterShape shape, PrintWriter out) {
        try (DrillView view = DrillView.on(out);
                ClusterUnderTest cluster = system.start(shape, view::println)) {
            DrillResult result =
                    new Drill(cluster, options.workload(plan), plan, options.applications(plan), view).run();
            view.finished(DrillReport.outcome(result), result.passed());
            return result;
        }
    }
}
