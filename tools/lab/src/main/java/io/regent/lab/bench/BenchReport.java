package io.regent.lab.bench;

import io.regent.admin.output.Document;
import io.regent.lab.bench.ZooKeeperBaseline.Times;
import io.regent.lab.report.Block;
import io.regent.lab.report.Cell;
import io.regent.lab.report.Numbers;
import io.regent.lab.report.Report;
import io.regent.lab.report.Row;
import io.regent.lab.report.Table;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** Builds the report of {@code regent compare controller}. Pure. */
final class BenchReport {

    private static final String CPU_HEADING = "CPU time until idle: controller / ZooKeeper / harness";

    private static final List<Row<ControllerTrial.Result>> BASELINE = List.of(
            baseline("multiReadsMs", "Read all states in multis of 500", Times::multiReads),
            baseline("singleReadsMs", "Read all states with one getData each", Times::singleReads),
            baseline("multiWritesMs", "Write a third of them in checked multis of 500", Times::multiWrites));

    private BenchReport() {}

    private static Row<ControllerTrial.Result> baseline(String key, String label, ToLongFunction<Times> nanos) {
        return new Row<>(key, label, result -> time(nanos.applyAsLong(result.baseline())));
    }

    private static Cell time(long nanos) {
        return Cell.of(Numbers.toMs(nanos), Numbers.precise(Numbers.toMs(nanos)));
    }

    /** @param results the first one is the baseline for the ratios */
    static Report of(BenchSettings settings, List<String> facts, List<ControllerTrial.Result> results) {
        List<Block> blocks = List.of(
                medians(settings.rounds() == 1 ? "One round" : "Medians", results),
                Table.of("ZooKeeper alone, in the run of", results, ControllerTrial.Result::name, BASELINE),
                Table.of(CPU_HEADING, results, ControllerTrial.Result::name, cpuRows(results.getFirst())),
                new Block.Lines(results.stream().map(BenchReport::conclusion).toList()));
        Document fields = Document.of("partitions", settings.partitions())
                .with("partitionsPerTopic", settings.partitionsPerTopic())
                .with("brokers", settings.brokers())
                .with("rounds", settings.rounds())
                .with("created", settings.created())
                .with("standbyMs", settings.standbyMs())
                .with("heap", settings.heap().orElse("default"))
                .with("facts", facts)
                .with("contestants", results.stream().map(BenchReport::fields).toList());
        return new Report("", blocks, fields);
    }

    private static Table medians(String heading, List<ControllerTrial.Result> results) {
        List<ControllerFigure> shown = Stream.of(ControllerFigure.values())
                .filter(figure -> !figure.isOptional()
                        || results.stream()
                                .anyMatch(result -> !result.samples().of(figure).isEmpty()))
                .toList();
        Table table = Table.of(heading, results, ControllerTrial.Result::name, rows(shown))
                .withRatios(Table.Baseline.FIRST_SYSTEM);
        List<Cell> alone = shown.stream()
                .map(figure -> zooKeeperAlone(figure, results.getFirst().baseline()))
                .toList();
        return table.withColumn(table.headings().size(), "ZooKeeper alone", alone);
    }

    private static List<Row<ControllerTrial.Result>> rows(List<ControllerFigure> figures) {
        return figures.stream()
                .map(figure -> new Row<ControllerTrial.Result>(
                        figure.jsonName(),
                        figure.label(),
                        result -> Cell.median(result.samples().of(figure), figure::format)))
                .toList();
    }

    /** The time that ZooKeeper alone needs for the reads of a takeover or the writes of an election. */
    private static Cell zooKeeperAlone(ControllerFigure figure, Times baseline) {
        return switch (figure) {
            case COLD_ALL_SENT, STANDBY_ALL_SENT -> time(baseline.multiReads());
            case DEATH_LEADERS -> time(baseline.multiWrites());
            default -> Cell.text("");
        };
    }

    /** On a busy machine CPU time is a better measure than elapsed time. The names of the steps are keys in JSON. */
    private static List<Row<ControllerTrial.Result>> cpuRows(ControllerTrial.Result measured) {
        return measured.processorTimes().keySet().stream()
                .map(step -> new Row<ControllerTrial.Result>(
                        step, step, result -> cell(result.processorTimes().get(step))))
                .toList();
    }

    private static Cell cell(CpuMeter.Used used) {
        return Cell.of(
                Document.of("controllerMs", used.controllerMs())
                        .with("zooKeeperMs", used.zooKeeperMs())
                        .with("harnessMs", used.harnessMs()),
                DoubleStream.of((double) used.controllerMs(), (double) used.zooKeeperMs(), (double) used.harnessMs())
                        .mapToObj(Numbers::precise)
                        .collect(Collectors.joining(" / ")));
    }

    private static String conclusion(ControllerTrial.Result result) {
        ReceivedStateCheck.Result verified = result.verification();
        return verified.passed()
                ? result.name() + ": all " + verified.checked() + " states that brokers received match ZooKeeper"
                : result.name() + ": FAILED: " + verified.wrong() + " of " + verified.checked()
                        + " states that brokers received differ from ZooKeeper, for example: " + verified.firstWrong();
    }

    private static Document fields(ControllerTrial.Result result) {
        ReceivedStateCheck.Result verified = result.verification();
        return Document.of("name", result.name())
                .with("figures", Row.fields(result, rows(List.of(ControllerFigure.values()))))
                .with("zooKeeperAlone", Row.fields(result, BASELINE))
                .with("processorTimes", Row.fields(result, cpuRows(result)))
                .with(
                        "verification",
                        Document.of("checked", verified.checked())
                                .with("wrong", verified.wrong())
                                .with("firstWrong", verified.firstWrong()));
    }
}
