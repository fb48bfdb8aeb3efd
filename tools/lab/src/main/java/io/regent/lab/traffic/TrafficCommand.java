package io.regent.lab.traffic;

import static io.regent.admin.common.CommandFailure.requireWithin;

import io.regent.admin.common.CommaList;
import io.regent.admin.common.CommandFailure;
import io.regent.cli.common.CommandHelp;
import io.regent.cli.common.Effect;
import io.regent.cli.common.UnitOptions;
import io.regent.cli.common.VersionLine;
import io.regent.lab.drill.SystemOptions;
import io.regent.lab.drill.system.ClusterShape;
import io.regent.lab.drill.system.DrilledSystem;
import io.regent.lab.drill.system.DrilledSystem.OnZooKeeper;
import io.regent.lab.drill.system.KafkaMode;
import io.regent.lab.drill.system.OwnCluster;
import io.regent.lab.node.KafkaJars;
import io.regent.lab.node.KafkaLauncher;
import io.regent.lab.paired.Servers;
import io.regent.lab.report.Invocation;
import io.regent.lab.report.Report;
import io.regent.lab.report.ReportFiles;
import io.regent.lab.report.TextRenderer;
import io.regent.lab.traffic.workload.Workload;
import io.regent.lab.traffic.workload.WorkloadComparison;
import io.regent.local.node.BrokerJvm;
import io.regent.local.node.ClassArchive;
import io.regent.local.node.RegentLauncher;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** {@code regent compare traffic}: starts a cluster of each system, and moves a load between them. */
@Command(
        name = "traffic",
        description = {
            "Measure how fast brokers serve producers, consumers, transactions and offset commits.",
            "Each system runs its own cluster, with the JVM flags of its start script. All clusters run at once, and the load"
                    + " moves between them in slices of 300 ms, so that changes in the machine's speed affect all of them equally. Records have 1,000 bytes, and are written with"
                    + " acks=all to six partitions that have a replica on each broker.",
            "Kafka's Java clients need more CPU time than the brokers. To see what requests cost the brokers, use --workload."
        })
@CommandHelp(effect = Effect.RUNS, examples = "regent compare traffic --only regent,kafka --workload small-1")
public final class TrafficCommand implements Callable<Integer> {
    private static final int MAX_ROUNDS = 1_000;
    private static final int MAX_BROKERS = 9;

    /** A second writes some hundred megabytes for each replica, which stay until the round ends. */
    private static final Duration MAX_MEASURING = Duration.ofSeconds(30);

    private static final Map<String, String> SETTINGS =
            Map.of("log.segment.delete.delay.ms", "100", "log.initial.task.delay.ms", "0");

    private static final Duration MAX_WARM_UP = Duration.ofHours(1);

    static final class WorkloadNames implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Workload.choices().iterator();
        }
    }

    /** The values of {@code --only}. */
    enum Measured {
        regent,
        kafka,
        kraft,
        floor
    }

    @Option(names = "--rounds", paramLabel = "N", defaultValue = "5", description = "Measured rounds (default: 5).")
    private int rounds;

    @Option(
            names = "--warm-up",
            paramLabel = "N|TIME",
            description =
                    "Unmeasured warm-up rounds, in which the JVMs compile their code (default: 3). With --workload, this is the longest warm-up for each system with three brokers (default: 6m). A single"
                            + " broker gets a third of that time."
                            + UnitOptions.SECONDS_HELP)
    private Optional<String> warmUp = Optional.empty();

    @Option(
            names = "--seconds",
            paramLabel = "TIME",
            converter = UnitOptions.SecondsConverter.class,
            description =
                    "How long each figure of each system is measured in a round (default: 2s; with one workload 10s, with several 3s)."
                            + UnitOptions.SECONDS_HELP)
    private Optional<Duration> measuring = Optional.empty();

    @Option(
            names = "--workload",
            paramLabel = "NAME",
            completionCandidates = WorkloadNames.class,
            split = CommaList.SEPARATOR,
            splitSynopsisLabel = ",",
            description =
                    "Measure throughput, CPU time and p99 with a fixed load: all, or any of " + Workload.NAMES + ".")
    private List<String> workloads = new ArrayList<>();

    @Option(
            names = "--only",
            paramLabel = "SYSTEM",
            split = CommaList.SEPARATOR,
            splitSynopsisLabel = ",",
            description =
                    "With --workload: measure only these systems, where floor is the baseline: ${COMPLETION-CANDIDATES} (default: all, but kraft only with --kraft-home).")
    private Set<Measured> only = EnumSet.allOf(Measured.class);

    @Mixin
    private ReportFiles files = new ReportFiles();

    @Option(
            names = "--brokers",
            paramLabel = "N",
            defaultValue = "1",
            description = "Brokers of each system (default: 1).")
    private int brokers;

    @Option(
            names = "--kafka-home",
            paramLabel = "DIR",
            description = "An unpacked Kafka 3.x distribution, or a directory with its jars.")
    private Path kafkaHome;

    @Option(
            names = "--kraft-home",
            paramLabel = "DIR",
            description = "With --workload: an unpacked Kafka 4.x distribution, or a directory with its jars.")
    private Path kraftHome;

    @Option(
            names = "--regent-home",
            paramLabel = "DIR",
            description = "Also measure the Regent of this package or built source checkout; may be repeated.")
    private List<Path> regentHomes = new ArrayList<>();

    @Option(names = "--scraped", description = "Also measure a Regent whose /metrics is scraped every second.")
    private boolean scraped;

    @Option(names = "--secure", description = SystemOptions.SECURE)
    private boolean secure;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        measuring.ifPresent(given -> requireWithin("--seconds", given, Duration.ofSeconds(1), MAX_MEASURING));
        if (spec.commandLine().getParseResult().hasMatchedOption("--workload")) {
            refuse("cannot be used with --workload", "--rounds", "--brokers", "--scraped");
            compareWorkloads();
        } else {
            refuse("needs --workload", "--only", "--kraft-home", "--json", "--html");
            compareWithJavaClients();
        }
        return 0;
    }

    private void refuse(String reason, String... options) {
        for (String option : options) {
            if (spec.commandLine().getParseResult().hasMatchedOption(option)) {
                throw new CommandFailure(option + " " + reason);
            }
        }
    }

    private void compareWorkloads() {
        Duration warmUpTime = warmUpTime();
        Set<Workload> chosen = Workload.named(workloads);
        if (measuresKRaft()) {
            refuse("cannot be used with KRaft", "--secure");
        }
        files.check();
        Invocation invocation =
                Invocation.of(spec.root().commandLine().getParseResult().originalArgs());
        PrintWriter out = files.text();
        List<DrilledSystem> systems = systems(out);
        Optional<String> kafka =
                only.contains(Measured.kafka) ? Optional.of(systems.getLast().name()) : Optional.empty();
        if (measuresKRaft()) {
            var kraft = (DrilledSystem.Quorum) DrilledSystem.kafka(KafkaMode.kraft, kraftHome, "--kraft-home", out);
            systems.add(
                    new DrilledSystem.Quorum(kraft.name(), kraft.launcher().withJvm(measurable(BrokerJvm.KAFKAS_OWN))));
            kafka = kafka.or(() -> Optional.of(systems.getLast().name()));
        }
        var plan = new WorkloadComparison.Plan(
                chosen,
                systems,
                kafka,
                only.contains(Measured.floor),
                () -> kafka(out),
                secure,
                SETTINGS,
                warmUpTime,
                measuring.orElse(Duration.ofSeconds(chosen.size() == 1 ? 10 : 3)));
        new WorkloadComparison(plan, out).run(files, invocation);
    }

    /** KRaft needs a second download, so it is measured only on request. */
    private boolean measuresKRaft() {
        return spec.commandLine().getParseResult().hasMatchedOption("--only")
                ? only.contains(Measured.kraft)
                : kraftHome != null;
    }

    private Duration warmUpTime() {
        try {
            Duration time = new UnitOptions.SecondsConverter().convert(warmUp.orElse("6m"));
            requireWithin("--warm-up", time, Duration.ZERO, MAX_WARM_UP);
            return time;
        } catch (TypeConversionException e) {
            throw new CommandFailure("--warm-up: " + e.getMessage(), e);
        }
    }

    private int warmUpRounds() {
        try {
            return Integer.parseInt(warmUp.orElse("3"));
        } catch (NumberFormatException e) {
            throw new CommandFailure(
                    "--warm-up must be a number of rounds, not: " + warmUp.orElseThrow()
                            + "; it is a time only with --workload",
                    e);
        }
    }

    private void compareWithJavaClients() {
        requireWithin("--rounds", rounds, 1, MAX_ROUNDS);
        requireWithin("--warm-up", warmUpRounds(), 0, MAX_ROUNDS);
        requireWithin("--brokers", brokers, 1, MAX_BROKERS);
        if (scraped && brokers > 1) {
            throw new CommandFailure("--scraped measures a single broker and cannot be used with --brokers");
        }
        PrintWriter out = files.text();
        ClusterShape shape = new ClusterShape(brokers, 1, 1, false, false, secure, SETTINGS, false);
        Map<String, OwnCluster> clusters = new LinkedHashMap<>();
        try (Scraper scraper = new Scraper()) {
            List<DrilledSystem> systems = systems(out);
            for (DrilledSystem system : systems) {
                clusters.computeIfAbsent(system.name(), name -> system.start(shape, out::println));
            }
            if (scraped) {
                clusters.put("Regent, scraped", scraper.start(systems.getFirst(), secure, SETTINGS, out::println));
            }
            TextRenderer.lines(measure(clusters, out)).forEach(out::println);
            clusters.values()
                    .iterator()
                    .next()
                    .clientSettings()
                    .description()
                    .ifPresent(security -> out.println("All clusters were " + security + "."));
        } finally {
            clusters.values().forEach(OwnCluster::close);
        }
        out.println(
                "These clients need more CPU time than the brokers. For the brokers' own cost, use --workload all.");
    }

    private List<DrilledSystem> systems(PrintWriter out) {
        List<DrilledSystem> systems = new ArrayList<>();
        if (only.contains(Measured.regent)) {
            systems.add(new OnZooKeeper("Regent", new RegentLauncher(measurable(BrokerJvm.regentsOwn()))));
        }
        regentHomes.stream()
                .map(OtherRegent::in)
                .distinct()
                .forEach(other -> systems.add(new OnZooKeeper(other.name(), other)));
        if (only.contains(Measured.kafka)) {
            KafkaLauncher kafka = kafka(out);
            systems.add(new OnZooKeeper("Kafka " + kafka.version(), kafka));
        }
        ClassArchive.prepare(out::println);
        out.println(VersionLine.text());
        return systems;
    }

    private KafkaLauncher kafka(PrintWriter out) {
        return new KafkaLauncher(
                kafkaHome == null ? KafkaJars.fetched(out) : kafkaHome, measurable(BrokerJvm.KAFKAS_OWN));
    }

    private static List<String> measurable(List<String> jvm) {
        return Stream.concat(jvm.stream(), Stream.of(Servers.JVM_OPTION)).toList();
    }

    private Report measure(Map<String, OwnCluster> clusters, PrintWriter out) {
        TrafficReport report = new TrafficReport();
        for (int round = 1 - warmUpRounds(); round <= rounds; round++) {
            out.println(round < 1 ? "Warming up" : "Round " + round + " of " + rounds);
            TrafficRound.measure(
                    clusters, measuring.orElse(Duration.ofSeconds(2)), round < 1 ? new TrafficReport() : report);
        }
        return report.whole();
    }
}
