package io.regent.lab.compare;

import static io.regent.admin.common.CommandFailure.requireWithin;

import io.regent.admin.common.CommaList;
import io.regent.admin.common.CommandFailure;
import io.regent.cli.common.CommandHelp;
import io.regent.cli.common.Effect;
import io.regent.lab.bench.CompareControllerCommand;
import io.regent.lab.drill.FailoverCommand;
import io.regent.lab.drill.SystemOptions;
import io.regent.lab.report.Invocation;
import io.regent.lab.report.Report;
import io.regent.lab.report.ReportFiles;
import io.regent.lab.report.TextRenderer;
import io.regent.lab.traffic.TrafficCommand;
import io.regent.local.node.ClassArchive;
import io.regent.local.process.CleanUp;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Stack;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code regent compare}: what KRaft would change, measured on this machine. Its subcommands measure one thing each in
 * depth.
 */
@Command(
        name = "compare",
        description = {
            "Measure Regent and Apache Kafka side by side on this machine.",
            "Without a subcommand, compares startup time, memory, five drills and stored metadata for"
                    + " Regent, Kafka in ZooKeeper mode and Kafka in KRaft mode, one cluster at a time. Exits 1 if a record is lost, duplicated or reordered, or if a cluster does not start or recover.",
            "",
            "Without --kafka-home and --kraft-home, a source checkout downloads Apache Kafka with Maven."
        },
        preprocessor = CompareCommand.SubcommandFirst.class,
        subcommands = {
            CompareStartCommand.class,
            FailoverCommand.class,
            CompareControllerCommand.class,
            TrafficCommand.class,
            CompareGroupsCommand.class
        })
@CommandHelp(effect = Effect.RUNS, examples = "regent compare --drills controller-killed --html compare.html")
public final class CompareCommand implements Callable<Integer> {
    /** This many rounds take a working day on two cores. */
    private static final int MAX_ROUNDS = 100;

    @Mixin
    private ReportFiles files;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "1",
            description = "Rounds of each drill; the median is reported (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--drills",
            paramLabel = "DRILL,...",
            hideParamSyntax = true,
            split = CommaList.SEPARATOR,
            splitSynopsisLabel = ",",
            description = "Run only these drills: ${COMPLETION-CANDIDATES}.")
    private List<Scenario> drills = List.of(Scenario.values());

    @Option(names = "--secure", description = SystemOptions.SECURE)
    private boolean secure;

    @Mixin
    private SystemOptions systems;

    @Mixin
    private AgainstOptions against;

    @Spec
    private CommandSpec spec;

    /** Rejects options before a subcommand, because they would apply to the parent command and have no effect. */
    static final class SubcommandFirst implements IParameterPreprocessor {
        @Override
        public boolean preprocess(Stack<String> words, CommandSpec command, ArgSpec none, Map<String, Object> info) {
            Set<String> names = command.subcommands().keySet();
            if (!Collections.disjoint(words, names)
                    && !names.contains(words.peek())
                    && Collections.disjoint(words, Set.of("-h", "--help"))) {
                throw new ParameterException(command.commandLine(), "the subcommand must come before its options");
            }
            return false;
        }
    }

    @Override
    public Integer call() {
        Invocation invocation =
                Invocation.of(spec.commandLine().getParseResult().originalArgs());
        requireWithin("--rounds", rounds, 1, MAX_ROUNDS);
        PrintWriter out = files.text();
        List<Scenario> scenarios = drills.stream().distinct().sorted().toList();
        if (scenarios.isEmpty()) {
            throw new CommandFailure("--drills must name at least one drill");
        }
        List<SystemTrial> trials = trials(scenarios, out);
        ClassArchive.prepare(out::println);
        out.println(invocation.version());
        out.println("On " + invocation.machine());
        Comparison comparison = new Comparison(run(trials, out), scenarios, rounds);
        Report report = ComparisonReport.of(comparison, invocation);
        out.println();
        TextRenderer.lines(report).forEach(out::println);
        files.write(report, invocation);
        return comparison.passed() ? 0 : 1;
    }

    /** @throws CommandFailure naming all that is missing, before anything is started */
    private List<SystemTrial> trials(List<Scenario> scenarios, PrintWriter out) {
        List<String> missing = new ArrayList<>();
        List<SystemTrial> users = new ArrayList<>();
        List<SystemTrial> local = new ArrayList<>();
        attempt(missing, files::check);
        attempt(missing, () -> against.trial(scenarios, rounds).ifPresent(users::add));
        missing.addAll(Resources.ofThisMachine().missing());
        for (SystemOptions.Name name : systems.names(secure)) {
            // Nothing is downloaded for a comparison that cannot run.
            if (missing.isEmpty() || !systems.mayDownload(name)) {
                attempt(
                        missing,
                        () -> local.add(SystemTrial.local(
                                systems.find(name, out), secure, ElectionMethod.of(name), scenarios, rounds)));
            }
        }
        if (!missing.isEmpty()) {
            throw new CommandFailure(String.join("; ", missing));
        }
        return Stream.concat(local.stream(), users.stream()).toList();
    }

    private static void attempt(List<String> failures, Runnable check) {
        try {
            check.run();
        } catch (CommandFailure e) {
            failures.add(e.getMessage());
        }
    }

    private static List<SystemResult> run(List<SystemTrial> trials, PrintWriter out) {
        Progress progress = new Progress(
                trials.stream().flatMap(trial -> trial.tasks().stream()).toList());
        long startedNanos = System.nanoTime();
        List<SystemResult> results = new ArrayList<>();
        // Ctrl-C ends the running cluster. The interrupted trial must not count as a result, and no further trial may
        // start.
        try (CleanUp ctrlC = new CleanUp("compare-end", () -> {})) {
            int tasks = 0;
            for (SystemTrial trial : trials) {
                int first = tasks;
                SystemResult result = trial.run(task ->
                        out.println(progress.line(first + task, Duration.ofNanos(System.nanoTime() - startedNanos))));
                ctrlC.before(() -> results.add(result));
                result.failure().ifPresent(out::println);
                tasks += trial.tasks().size();
            }
        }
        return results;
    }
}
