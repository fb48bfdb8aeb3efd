package io.regent.lab.drill;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ClientSettings;
import io.regent.cli.common.CommandConfigOption;
import io.regent.cli.common.CommandHelp;
import io.regent.cli.common.DryRunOption;
import io.regent.cli.common.Effect;
import io.regent.cli.common.Mistakes;
import io.regent.cli.common.VersionLine;
import io.regent.lab.drill.fault.Fault;
import io.regent.lab.drill.fault.Need;
import io.regent.lab.drill.load.DrillWorkload;
import io.regent.lab.drill.report.DrillReport;
import io.regent.lab.drill.report.DrillResult;
import io.regent.lab.drill.system.ClusterShape;
import io.regent.lab.drill.system.ClusterUnderTest;
import io.regent.lab.drill.system.DrilledSystem;
import io.regent.lab.drill.system.ExternalCluster;
import io.regent.lab.drill.system.KafkaMode;
import io.regent.lab.report.Invocation;
import io.regent.lab.report.Report;
import io.regent.lab.report.ReportFiles;
import io.regent.local.cluster.SettingsCheck;
import io.regent.local.node.ClassArchive;
import io.regent.local.process.CleanUp;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** {@code regent drill}: injects faults under load, by default into the controller, and shows the timeline. */
@Command(
        name = "drill",
        description = {
            "Kill the controller under load (or inject another --fault), show the failover timeline, and"
                    + " verify that no acknowledged record is lost.",
            "Without --bootstrap-server, the drill starts a temporary cluster and deletes it afterwards. Exits 1 if"
                    + " a record is lost, if one is duplicated or reordered with acks=all, or if the cluster does not recover or does not behave as expected. With --dry-run it only checks the options and the drill file, and lists the faults.",
            "",
            "On an existing cluster: --bootstrap-server HOST:PORT --kill-command 'ssh {host} pkill -9 -f kafka.Kafka'. The"
                    + " shell runs the commands with {id}, {host} and {port} substituted. The same values are in the"
                    + " variables REGENT_BROKER_ID, REGENT_BROKER_HOST and REGENT_BROKER_PORT."
        })
@CommandHelp(
        effect = Effect.ACTS,
        examples = {"regent drill", "regent drill --fault hang --victim leader --html report.html"})
public final class DrillCommand implements Callable<Integer> {
    /** The options that a drill file sets per fault. */
    private static final List<String> FAULT = List.of("--fault", "--kills");

    @Mixin
    private DrillOptions options;

    @Option(
            names = "--kills",
            paramLabel = "N",
            description = "Number of kills or other faults, run in sequence (default: 1, or 3 for --fault zookeeper).")
    private Integer kills;

    @Option(
            names = "--plan",
            paramLabel = "FILE",
            description = "Run the drill described in this file: one line per fault, plus lines with options.")
    private Path planFile;

    @Mixin
    private DryRunOption dryRun;

    @Option(
            names = "--failing-disks",
            description =
                    "Fail one of the victim's two log directories before the first kill and every fourth kill after"
                            + " it. Other brokers must take over its partitions. The directory is repaired before the broker"
                            + " restarts.")
    private boolean failingDisks;

    @Mixin
    private ReportFiles files;

    @Option(
            names = "--override",
            paramLabel = "KEY=VALUE",
            description = "A broker setting for the temporary cluster; may be repeated.")
    private Map<String, String> overrides = new LinkedHashMap<>();

    @Option(
            names = "--kafka-home",
            paramLabel = "DIR",
            description = "Run the drill on Apache Kafka, from this distribution or directory of its jars.")
    private Path kafkaHome;

    @Option(
            names = "--mode",
            paramLabel = "MODE",
            description = "The mode of Apache Kafka: ${COMPLETION-CANDIDATES} (default: zookeeper, with --kafka-home)."
                    + " Without --kafka-home, a source checkout downloads Kafka with Maven: 3.9 for zookeeper, 4.4 for"
                    + " kraft.")
    private KafkaMode mode;

    @Option(
            names = {"-b", "--bootstrap-server"},
            paramLabel = "HOST:PORT,...",
            description = "Run the drill on this existing cluster instead of a temporary one.")
    private String bootstrap;

    @Option(
            names = "--kill-command",
            paramLabel = "CMD",
            description = "Shell command that kills a broker of that cluster.")
    private String killCommand;

    @Option(
            names = "--restart-command",
            paramLabel = "CMD",
            description = "Shell command that restarts a killed broker of that cluster.")
    private String restartCommand;

    @Option(
            names = "--zookeeper",
            paramLabel = "HOST:PORT,...",
            description = "ZooKeeper of that cluster, if any. Lets the drill time the election to the millisecond.")
    private String zooKeeper;

    @Mixin
    private CommandConfigOption commandConfig;

    @Spec
    private CommandSpec spec;

    private final ClusterUnderTest given;

    public DrillCommand() {
        this(null);
    }

    /** @param given the cluster to run the drill on, which is closed afterwards; null to start one */
    public DrillCommand(ClusterUnderTest given) {
        this.given = given;
    }

    @Override
    public Integer call() {
        Invocation invocation =
                Invocation.of(spec.commandLine().getParseResult().originalArgs());
        Predicate<String> isTyped = spec.commandLine().getParseResult()::hasMatchedOption;
        Optional<DrillFile> file = Optional.ofNullable(planFile).map(DrillFile::read);
        file.ifPresent(this::takeOptions);
        DrillPlan plan;
        Optional<ClusterShape> shape;
        try {
            DrillPlan asGiven = options.plan(kills, file);
            plan = failingDisks ? asGiven.withFailingDisks() : asGiven;
            check(plan);
            files.check();
            shape = ownShape(plan);
        } catch (CommandFailure e) {
            throw file.map(read -> read.withLine(e, isTyped)).orElse(e);
        } catch (ConfigException e) {
            throw file.flatMap(read -> read.withLineOfSetting(e)).orElseThrow(() -> e);
        }
        PrintWriter out = files.text();
        if (dryRun.isGiven()) {
            var _ = commandConfig.read();
            out.println("The drill is valid, and was not run. Its faults: " + plan.summary());
            return 0;
        }
        int exitCode = run(plan, shape, invocation, out);
        if (given == null && shape.isPresent()) {
            ClassArchive.prepareInBackground(out::println);
        }
        return exitCode;
    }

    private int run(DrillPlan plan, Optional<ClusterShape> shape, Invocation invocation, PrintWriter out) {
        DrillWorkload workload = options.workload(plan);
        try (DrillView view = DrillView.on(out);
                ClusterUnderTest cluster = cluster(shape, view, out)) {
            Drill drill = new Drill(cluster, workload, plan, options.applications(plan), view);
            Runnable tidy = bootstrap != null && !options.keep() ? drill::deleteTopics : () -> {};
            try (CleanUp topics = new CleanUp("drill-topics", tidy)) {
                DrillResult result = drill.run();
                Report report = DrillReport.of(result);
                view.finished(report, result.passed());
                files.write(report, invocation);
                return result.passed() ? 0 : 1;
            }
        }
    }

    /** Reads the options again, those of the file first: the command line takes precedence. */
    private void takeOptions(DrillFile file) {
        CommandLine commandLine = spec.commandLine();
        requireNoneOf(FAULT, commandLine.getParseResult(), "cannot be used with --plan: the file defines the faults");
        checkWords(file);
        List<String> typed = commandLine.getParseResult().originalArgs();
        List<String> arguments = new ArrayList<>(file.options());
        arguments.addAll(typed.subList(typed.indexOf(spec.name()) + 1, typed.size()));
        var _ = commandLine.setOverwrittenOptionsAllowed(true).parseArgs(arguments.toArray(String[]::new));
    }

    /** @throws CommandFailure with each line that the parser refuses */
    static void checkWords(DrillFile file) {
        List<String> accepted = new ArrayList<>();
        file.checkEach(line -> {
            if (line.hasOnlyOptions()) {
                // With the lines before it, since most options may be given only once.
                checkOptions(
                        Stream.concat(accepted.stream(), line.words().stream()).toArray(String[]::new));
                accepted.addAll(line.words());
            } else {
                var _ = PlannedFault.of(line.words());
            }
        });
    }

    private static void checkOptions(String[] ofFile) {
        try {
            ParseResult parsed = new CommandLine(new DrillCommand())
                    .setCaseInsensitiveEnumValuesAllowed(true)
                    .parseArgs(ofFile);
            requireNoneOf(
                    List.of("--fault"),
                    parsed,
                    "is not needed in a drill file; begin the line with the fault, such as kill");
            requireNoneOf(List.of("--kills"), parsed, "belongs to one fault; put it on that fault's line");
            requireNoneOf(List.of("--plan", "--dry-run", "--execute"), parsed, "cannot be used inside a drill file");
        } catch (ParameterException e) {
            throw new CommandFailure(Mistakes.describe(e), e);
        }
    }

    private static void requireNoneOf(List<String> options, ParseResult parsed, String why) {
        for (String option : options) {
            if (parsed.hasMatchedOption(option)) {
                throw new CommandFailure(option + " " + why);
            }
        }
    }

    /** The cluster to start; empty if the drill runs on an existing one. */
    private Optional<ClusterShape> ownShape(DrillPlan plan) {
        if (bootstrap != null) {
            options.checkLoad(Short.MAX_VALUE);
            return Optional.empty();
        }
        ClusterShape shape = options.shape(plan, failingDisks, overrides);
        checkOverrides(shape);
        return Optional.of(shape);
    }

    private void checkOverrides(ClusterShape shape) {
        if (mode != null || kafkaHome != null) {
            SettingsCheck.ofTypes(overrides);
        } else if (!overrides.isEmpty()) {
            SettingsCheck.ofNewCluster(shape.brokers(), overrides, shape.secure() || shape.divisible())
                    .forEach(spec.commandLine().getErr()::println);
        }
    }

    /** Prints the version after the last check of the options, so that a mistake prints only its error. */
    private ClusterUnderTest cluster(Optional<ClusterShape> shape, DrillView view, PrintWriter out) {
        if (given != null) {
            return given;
        }
        if (shape.isEmpty()) {
            ClusterUnderTest existing = new ExternalCluster(
                    bootstrap,
                    killCommand,
                    restartCommand,
                    zooKeeper,
                    commandConfig.read().orElse(ClientSettings.NONE));
            view.println(VersionLine.text());
            return existing;
        }
        DrilledSystem system = mode == null && kafkaHome == null
                ? DrilledSystem.regent()
                : DrilledSystem.kafka(mode == null ? KafkaMode.zookeeper : mode, kafkaHome, "--kafka-home", out);
        view.println(VersionLine.text());
        return system.start(shape.get(), view::println);
    }

    private void check(DrillPlan plan) {
        if (bootstrap == null && (killCommand != null || restartCommand != null || zooKeeper != null)) {
            throw new CommandFailure("--kill-command, --restart-command and --zookeeper require --bootstrap-server");
        }
        if (bootstrap == null && commandConfig.isGiven()) {
            throw new CommandFailure(
                    "--command-config requires --bootstrap-server; for a secured temporary cluster use --secure");
        }
        if (bootstrap != null && options.secure()) {
            throw new CommandFailure(
                    "--secure cannot be used with --bootstrap-server; for an existing secured cluster use --command-config");
        }
        if (bootstrap != null && options.applications(plan).past().isPresent()) {
            throw new CommandFailure(
                    "--past cannot be used with --bootstrap-server: it fills only a temporary cluster");
        }
        if (failingDisks && (bootstrap != null || mode == KafkaMode.kraft)) {
            throw new CommandFailure("--failing-disks cannot be used with --bootstrap-server or --mode kraft");
        }
        if (options.choosesTimes() && (bootstrap != null || mode == KafkaMode.kraft)) {
            throw new CommandFailure("--zookeeper-times cannot be used with --bootstrap-server or --mode kraft");
        }
        if (mode != null || kafkaHome != null) {
            DrillOptions.requirePossibleOnKafka(plan, "omit --mode and --kafka-home");
        }
        if (mode == KafkaMode.kraft) {
            options.requireNoZooKeeper(plan);
        } else if (mode != null || kafkaHome != null) {
            options.requireClassicGroups("use --mode kraft");
        }
        if (bootstrap != null) {
            checkBootstrap(plan);
        }
    }

    private void checkBootstrap(DrillPlan plan) {
        List<Fault> faults = plan.steps().stream().map(DrillStep::fault).toList();
        for (Fault fault : faults) {
            if (fault.needs().contains(Need.OWN_CLUSTER)) {
                throw new CommandFailure("--fault " + fault.name()
                        + " cannot be used with --bootstrap-server: the drill does not control the processes or the network of an"
                        + " existing cluster");
            }
            if (fault.needs().contains(Need.ZOOKEEPER) && zooKeeper == null) {
                throw new CommandFailure(
                        "--fault " + fault.name() + " requires --zookeeper when used with --bootstrap-server");
            }
        }
        boolean kills = faults.stream().anyMatch(fault -> fault.needs().contains(Need.VICTIM));
        if (kills && killCommand == null) {
            throw new CommandFailure(
                    "--bootstrap-server requires --kill-command: the drill cannot kill that cluster's brokers itself");
        }
        if (kafkaHome != null || mode != null || !overrides.isEmpty() || options.choosesZooKeepers()) {
            throw new CommandFailure(
                    "--kafka-home, --mode, --override and --zookeepers cannot be used with --bootstrap-server");
        }
        if (kills && plan.rounds() > 1 && restartCommand == null) {
            throw new CommandFailure(
                    "--kills above 1 requires --restart-command: otherwise the cluster runs out of brokers");
        }
    }
}
