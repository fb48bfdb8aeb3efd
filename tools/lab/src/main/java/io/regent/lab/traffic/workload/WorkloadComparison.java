package io.regent.lab.traffic.workload;

import io.regent.admin.common.CommandFailure;
import io.regent.lab.drill.system.ClusterShape;
import io.regent.lab.drill.system.DrilledSystem;
import io.regent.lab.drill.system.OwnCluster;
import io.regent.lab.node.KafkaLauncher;
import io.regent.lab.report.Block;
import io.regent.lab.report.Invocation;
import io.regent.lab.report.Report;
import io.regent.lab.report.ReportFiles;
import io.regent.lab.report.TextRenderer;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;

/**
 * Runs workloads on one system after the other, and prints the results as they come. Workloads with the same setup
 * share a cluster, and so its warm-up. A failure ends the workloads of that cluster only. One thread.
 */
public final class WorkloadComparison {
    /** One broker has the cores to itself, and less code to compile. */
    private static final double WARM_UP_SHARE_OF_ONE_BROKER = 1.0 / 3;

    /** The share of a cluster's warm-up that its first workload leaves for the others. */
    private static final double WARM_UP_SHARE_OF_OTHERS = 0.4;

    /** The floor has little to compile, so its warm-up usually ends before this limit. */
    private static final Duration FLOOR_WARM_UP = Duration.ofSeconds(15);

    /** The floor has no background work, so this is enough for each figure. */
    private static final Duration FLOOR_TIME = Duration.ofSeconds(2);

    /** The longest that the Java clients are warmed up, on a cluster that is not measured. */
    private static final Duration CLIENT_WARM_UP = Duration.ofSeconds(45);

    /** An idle broker's work is periodic and little, so it is watched for this many times as long as a load. */
    private static final int IDLE_FACTOR = 6;

    /** The share of the warm-up for which an idle cluster is left alone before it is measured. */
    private static final double IDLE_SETTLING_SHARE = 0.2;

    /**
     * @param systems Regents, and then the Kafkas that are measured
     * @param kafka the name of the Kafka that Regent is compared with
     * @param tools finds Kafka's jars; called only for a workload that needs them
     * @param secure whether all clusters are secured
     * @param settings of each broker
     * @param warmUp the longest that a cluster of three brokers is warmed up, for all its workloads together
     * @param time for how long each figure is measured
     */
    public record Plan(
            Set<Workload> workloads,
            List<DrilledSystem> systems,
            Optional<String> kafka,
            boolean floor,
            Supplier<KafkaLauncher> tools,
            boolean secure,
            Map<String, String> settings,
            Duration warmUp,
            Duration time) {}

    private final Plan plan;
    private final PrintWriter out;
    private final WorkloadReport report;

    public WorkloadComparison(Plan plan, PrintWriter out) {
        this.plan = plan;
        this.out = out;
        List<String> columns =
                new ArrayList<>(plan.systems.stream().map(DrilledSystem::name).toList());
        if (plan.workloads.stream().anyMatch(this::hasFloor)) {
            columns.add(WorkloadReport.FLOOR);
        }
        if (columns.isEmpty()) {
            throw new CommandFailure(
                    "the floor exists only for writes without TLS that use acks=all, and for openmessaging only beside another system");
        }
        this.report = new WorkloadReport(columns, plan.kafka);
    }

    /** @throws CommandFailure after the files are written, if a system failed or lost records */
    public void run(ReportFiles files, Invocation invocation) {
        Map<Workload.Setup, List<Workload>> shared = plan.workloads.stream()
                .filter(workload -> workload != Workload.IDLE && workload != Workload.OPENMESSAGING)
                .collect(Collectors.groupingBy(workload -> workload.setup, LinkedHashMap::new, Collectors.toList()));
        shared.forEach((setup, workloads) -> {
            // The floor goes first, so that the load has been compiled before it meets a young broker.
            workloads.stream()
                    .filter(this::hasFloor)
                    .forEach(workload -> attempt(WorkloadReport.FLOOR, () -> measureFloor(workload)));
            plan.systems.forEach(system -> attempt(system.name(), () -> measure(system, setup, workloads)));
            print(workloads);
            files.write(report.whole(invocation), invocation);
        });
        if (plan.workloads.contains(Workload.OPENMESSAGING) && !plan.systems.isEmpty()) {
            compareMessaging();
            print(List.of(Workload.OPENMESSAGING));
            files.write(report.whole(invocation), invocation);
        }
        if (plan.workloads.contains(Workload.IDLE)) {
            attempt(Workload.IDLE.label(), this::measureIdle);
            print(List.of(Workload.IDLE));
            files.write(report.whole(invocation), invocation);
        }
        if (!report.failures().isEmpty()) {
            throw new CommandFailure(String.join("; ", report.failures()));
        }
        out.println((plan.secure ? "All clusters were secured. " : "")
                + "Everything that was acknowledged is stored on every replica."
                + (plan.workloads.contains(Workload.OPENMESSAGING)
                        ? " For openmessaging, this holds within the topic's retention."
                        : ""));
    }

    private boolean hasFloor(Workload workload) {
        return plan.floor
                && !plan.secure
                && workload.hasFloor()
                && (workload != Workload.OPENMESSAGING || !plan.systems.isEmpty());
    }

    private void attempt(String name, Runnable measurement) {
        try {
            measurement.run();
        } catch (CommandFailure | KafkaException e) {
            report.addFailure(name + ": " + e.getMessage());
            out.println("Failed: " + report.failures().getLast());
        }
    }

    private OwnCluster start(DrilledSystem system, Workload.Setup setup) {
        return start(system, setup, Map.of());
    }

    private OwnCluster start(DrilledSystem system, Workload.Setup setup, Map<String, String> furtherSettings) {
        Map<String, String> settings = new HashMap<>(plan.settings);
        settings.putAll(furtherSettings);
        OwnCluster cluster = system.start(
                new ClusterShape(setup.brokers(), 1, 1, false, false, setup.secure() || plan.secure, settings, false),
                out::println);
        out.println("The brokers of " + system.name() + " have the pids "
                + cluster.brokerPids().stream().map(String::valueOf).collect(Collectors.joining(" ")));
        return cluster;
    }

    private void measure(DrilledSystem system, Workload.Setup setup, List<Workload> chosen) {
        if (setup.secure() && system instanceof DrilledSystem.Quorum) {
            out.println(system.name() + " skips the workloads with TLS, because its local cluster cannot be secured");
            return;
        }
        try (OwnCluster cluster = start(system, setup)) {
            List<Workload> workloads = supported(system, cluster, chosen);
            Duration left = share(plan.warmUp, setup.brokers() == 1 ? WARM_UP_SHARE_OF_ONE_BROKER : 1);
            for (int i = 0; i < workloads.size(); i++) {
                Workload workload = workloads.get(i);
                int remaining = workloads.size() - i;
                Duration limit = share(left, i == 0 && remaining > 1 ? 1 - WARM_UP_SHARE_OF_OTHERS : 1.0 / remaining);
                Supplier<Load> loads = () -> workload.kind.isTool()
                        ? new ToolLoad(cluster, workload, plan.tools.get())
                        : BrokerLoad.open(cluster, workload);
                if (workload.disablesWait()) {
                    AcksOneWait.set(cluster, false);
                }
                try (WorkloadTrial trial = new WorkloadTrial(workload, new Servers(cluster.brokerPids()), loads)) {
                    left = left.minus(trial.warmUp(limit, i == 0));
                    addFigures(workload, system.name(), () -> trial.measure(plan.time));
                    if (remaining > 1) {
                        trial.delete();
                    }
                } catch (CommandFailure e) {
                    throw new CommandFailure(workload.label() + ": " + e.getMessage(), e);
                }
                // A failure needs no such reset, because it ends the cluster.
                if (workload.disablesWait()) {
                    AcksOneWait.set(cluster, true);
                }
            }
        }
    }

    /** Leaves out the workloads that set a key which the brokers do not have. */
    private List<Workload> supported(DrilledSystem system, OwnCluster cluster, List<Workload> workloads) {
        if (workloads.stream().noneMatch(Workload::disablesWait) || AcksOneWait.existsIn(cluster)) {
            return workloads;
        }
        out.println(system.name() + " skips the no-wait workloads, because it has no key " + AcksOneWait.KEY);
        return workloads.stream().filter(workload -> !workload.disablesWait()).toList();
    }

    private void addFigures(Workload workload, String system, Supplier<Map<Figure, Double>> measurement) {
        out.println(workload.label() + ", " + system + ": measuring");
        Map<Figure, Double> figures = measurement.get();
        report.add(workload, system, figures);
        out.println(WorkloadReport.line(workload, system, figures));
    }

    private void measureFloor(Workload workload) {
        try (Floor floor = new Floor(workload);
                WorkloadTrial trial = new WorkloadTrial(workload, floor.servers(), () -> floor.open(workload.writes))) {
            trial.warmUp(Collections.min(List.of(plan.warmUp, FLOOR_WARM_UP)), false);
            addFigures(
                    workload,
                    WorkloadReport.FLOOR,
                    () -> trial.measure(Collections.min(List.of(plan.time, FLOOR_TIME))));
        }
    }

    /** Each system gets a new cluster, which is the only one that runs. */
    private void compareMessaging() {
        Workload workload = Workload.OPENMESSAGING;
        if (plan.warmUp.isPositive()) {
            out.println("Warming up the Java clients on a cluster that is not measured");
            withMessaging(
                    plan.systems.getFirst(),
                    trial -> trial.warmUpClients(Collections.min(List.of(plan.warmUp, CLIENT_WARM_UP))));
        }
        for (DrilledSystem system : plan.systems) {
            withMessaging(system, trial -> {
                trial.warmUp(plan.warmUp);
                addFigures(workload, system.name(), () -> trial.measure(plan.time));
            });
        }
        if (hasFloor(workload)) {
            report.value(workload, plan.systems.getFirst().name(), Figure.BATCH_RECORDS)
                    .map(records -> Writes.messages(Math.toIntExact(Math.round(records))))
                    .ifPresent(writes -> attempt(
                            WorkloadReport.FLOOR,
                            () -> addFigures(workload, WorkloadReport.FLOOR, () -> messagingFloor(writes))));
        }
    }

    private void withMessaging(DrilledSystem system, Consumer<MessagingTrial> action) {
        attempt(system.name() + ": " + Workload.OPENMESSAGING.label(), () -> {
            try (OwnCluster cluster = start(system, Workload.OPENMESSAGING.setup, MessagingLoad.BROKER_SETTINGS);
                    MessagingTrial trial = new MessagingTrial(cluster)) {
                action.accept(trial);
            }
        });
    }

    private Map<Figure, Double> messagingFloor(Writes writes) {
        try (Floor floor = new Floor(Workload.OPENMESSAGING);
                Sampler sampler = new Sampler(floor.servers(), () -> floor.open(writes))) {
            sampler.repeatUntilCompiled(
                    Collections.min(List.of(plan.warmUp, FLOOR_WARM_UP)),
                    () -> sampler.sample(FLOOR_TIME, Driver.UNPACED));
            Optional<CoreSplit> split = CoreSplit.apply(floor.servers());
            Sample full;
            try {
                full = sampler.sample(FLOOR_TIME, Driver.UNPACED);
            } finally {
                split.ifPresent(CoreSplit::close);
            }
            return Map.of(
                    Figure.THROUGHPUT,
                    full.perSecond(),
                    Figure.CPU,
                    full.cpuMicros(),
                    Figure.BATCH_RECORDS,
                    (double) writes.records(),
                    Figure.STORED,
                    (double) sampler.check());
        }
    }

    /** In clusters of its own, since a broker keeps the memory that a load has made it use. */
    private void measureIdle() {
        List<OwnCluster> clusters = new ArrayList<>();
        try {
            IdleTrial trial = new IdleTrial();
            // Kafka starts first and so settles for longer, which is to its advantage.
            for (DrilledSystem system : plan.systems.reversed()) {
                clusters.add(start(system, Workload.IDLE.setup));
                trial.add(system.name(), clusters.getLast());
            }
            trial.measure(share(plan.warmUp, IDLE_SETTLING_SHARE), plan.time.multipliedBy(IDLE_FACTOR), out::println)
                    .forEach((system, figures) -> report.add(Workload.IDLE, system, figures));
        } finally {
            clusters.forEach(OwnCluster::close);
        }
    }

    private static Duration share(Duration time, double share) {
        return Duration.ofMillis(Math.round(time.toMillis() * share));
    }

    private void print(List<Workload> workloads) {
        out.println();
        TextRenderer.lines(Report.ofText(report.tables(workloads).toArray(Block[]::new)))
                .forEach(out::println);
        out.println();
    }
}
