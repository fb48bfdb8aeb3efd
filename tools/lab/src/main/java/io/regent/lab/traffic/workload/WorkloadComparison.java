package io.regent.lab.traffic.workload;

import io.regent.admin.common.CommandFailure;
import io.regent.lab.drill.system.ClusterShape;
import io.regent.lab.drill.system.DrilledSystem;
import io.regent.lab.drill.system.OwnCluster;
import io.regent.lab.node.KafkaLauncher;
import io.regent.lab.paired.Servers;
import io.regent.lab.report.Block;
import io.regent.lab.report.Invocation;
import io.regent.lab.report.Report;
import io.regent.lab.report.ReportFiles;
import io.regent.lab.report.TextRenderer;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;

/**
 * Runs each workload on all systems, whose clusters run side by side, and prints the results as they come. Workloads
 * with the same setup share the clusters, and so their warm-up. A failure ends the workloads of that cluster only. One
 * thread.
 */
public final class WorkloadComparison {
    /** One broker has the cores to itself, and less code to compile. */
    private static final double WARM_UP_SHARE_OF_ONE_BROKER = 1.0 / 3;

    /** The share of a cluster's warm-up that its first workload leaves for the others. */
    private static final double WARM_UP_SHARE_OF_OTHERS = 0.4;

    /** The share of the warm-up for which an idle cluster is left alone before it is measured. */
    private static final double IDLE_SETTLING_SHARE = 0.2;

    /**
     * @param systems Regents, and then the Kafkas that are measured
     * @param kafka the name of the Kafka that the JSON field {@code ratios} compares Regent with
     * @param tools finds Kafka's jars; called only for a workload that needs them
     * @param secure whether all clusters are secured
     * @param settings of each broker
     * @param warmUp what each cluster of three brokers adds to the limit of the warm-up, for all workloads together
     * @param time for how long each figure of each system is measured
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

    /** The systems whose present cluster has failed. */
    private final Set<String> failed = new HashSet<>();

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
            withClusters(setup, Map.of(), clusters -> compare(workloads, clusters));
            files.write(report.whole(invocation), invocation);
        });
        if (plan.workloads.contains(Workload.OPENMESSAGING)) {
            withClusters(Workload.OPENMESSAGING.setup, MessagingLoad.BROKER_SETTINGS, this::compareMessaging);
            files.write(report.whole(invocation), invocation);
        }
        if (plan.workloads.contains(Workload.IDLE)) {
            // These are new clusters, since a broker keeps the memory that a load has made it use.
            withClusters(Workload.IDLE.setup, Map.of(), this::compareIdle);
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

    /** Does something with a system, unless its cluster has failed. */
    private void attempt(String system, String activity, Runnable action) {
        try {
            if (!failed.contains(system)) {
                action.run();
            }
        } catch (CommandFailure | KafkaException e) {
            failures(system, activity).accept(e);
        }
    }

    private Consumer<RuntimeException> failures(String system, String activity) {
        return failure -> {
            failed.add(system);
            report.addFailure(system + ": " + activity + ": " + failure.getMessage());
            out.println("Failed: " + report.failures().getLast());
        };
    }

    /** Starts a cluster of each system, passes them on by name, and stops them. */
    private void withClusters(
            Workload.Setup setup, Map<String, String> further, Consumer<SequencedMap<String, OwnCluster>> action) {
        Map<String, String> settings = new HashMap<>(plan.settings);
        settings.putAll(further);
        var shape =
                new ClusterShape(setup.brokers(), 1, 1, false, false, setup.secure() || plan.secure, settings, false);
        SequencedMap<String, OwnCluster> clusters = new LinkedHashMap<>();
        failed.clear();
        try {
            // Kafka starts first and so settles for longer, which is to its advantage.
            for (DrilledSystem system : plan.systems.reversed()) {
                if (setup.secure() && system instanceof DrilledSystem.Quorum) {
                    out.println(system.name()
                            + " skips the workloads with TLS, because its local cluster cannot be secured");
                } else {
                    attempt(system.name(), "start", () -> clusters.putFirst(system.name(), start(system, shape)));
                }
            }
            action.accept(clusters);
        } finally {
            clusters.values().forEach(OwnCluster::close);
        }
    }

    private OwnCluster start(DrilledSystem system, ClusterShape shape) {
        OwnCluster cluster = system.start(shape, out::println);
        out.println("The brokers of " + system.name() + " have the pids "
                + cluster.brokerPids().stream().map(String::valueOf).collect(Collectors.joining(" ")));
        return cluster;
    }

    /** Starts the floor if one of these workloads has one, passes it on, and stops it. */
    private void withFloor(List<Workload> workloads, Consumer<Optional<Floor>> action) {
        List<Floor> started = new ArrayList<>();
        workloads.stream()
                .filter(this::hasFloor)
                .findFirst()
                .ifPresent(workload -> attempt(WorkloadReport.FLOOR, "start", () -> started.add(new Floor(workload))));
        try {
            action.accept(started.stream().findFirst());
        } finally {
            started.forEach(Floor::close);
        }
    }

    private void compare(List<Workload> workloads, Map<String, OwnCluster> clusters) {
        withFloor(workloads, floor -> {
            double size = workloads.getFirst().setup.brokers() == 1 ? WARM_UP_SHARE_OF_ONE_BROKER : 1;
            Duration left = share(plan.warmUp, size * Math.max(1, clusters.size()));
            for (int i = 0; i < workloads.size(); i++) {
                Workload workload = workloads.get(i);
                int remaining = workloads.size() - i;
                Duration limit = share(left, i == 0 && remaining > 1 ? 1 - WARM_UP_SHARE_OF_OTHERS : 1.0 / remaining);
                List<Contestant> contestants = new ArrayList<>();
                try {
                    enter(workload, clusters, floor, contestants);
                    WorkloadTrial trial = new WorkloadTrial(workload, new Contest(contestants));
                    out.println(workload.label() + ": warming up");
                    left = left.minus(trial.warmUp(limit, i == 0));
                    out.println(workload.label() + ": measuring");
                    trial.measure(plan.time);
                    addFigures(workload, contestants);
                    if (remaining > 1) {
                        contestants.forEach(Contestant::delete);
                    }
                } finally {
                    contestants.forEach(Contestant::close);
                }
                if (workload.disablesWait()) {
                    clusters.forEach((system, cluster) ->
                            attempt(system, workload.label(), () -> setWait(system, cluster, true)));
                }
            }
        });
    }

    /** Opens the workload's load on each system that can run it, and adds that system to the contestants. */
    private void enter(
            Workload workload, Map<String, OwnCluster> clusters, Optional<Floor> floor, List<Contestant> contestants) {
        String label = workload.label();
        clusters.forEach((system, cluster) -> attempt(system, label, () -> {
            if (workload.disablesWait() && !setWait(system, cluster, false)) {
                out.println(system + " skips " + label + ", because it has no key " + AcksOneWait.KEY);
                return;
            }
            Supplier<Load> loads = () -> workload.kind.isTool()
                    ? new ToolLoad(cluster, workload, plan.tools.get())
                    : BrokerLoad.open(cluster, workload);
            contestants.add(new Contestant(system, new Servers(cluster.brokerPids()), loads, failures(system, label)));
        }));
        String name = WorkloadReport.FLOOR;
        floor.filter(_ -> hasFloor(workload))
                .ifPresent(started -> attempt(
                        name,
                        label,
                        () -> contestants.add(new Contestant(
                                name, started.servers(), () -> started.open(workload.writes), failures(name, label)))));
    }

    /** Returns false for a Regent that is too old to have the key. Kafka needs none, because it never waits. */
    private static boolean setWait(String system, OwnCluster cluster, boolean waits) {
        if (!AcksOneWait.existsIn(cluster)) {
            return !system.startsWith(WorkloadReport.REGENT);
        }
        AcksOneWait.set(cluster, waits);
        return true;
    }

    private void compareMessaging(Map<String, OwnCluster> clusters) {
        Workload workload = Workload.OPENMESSAGING;
        String label = workload.label();
        try (MessagingTrial trial = new MessagingTrial()) {
            clusters.forEach((system, cluster) ->
                    attempt(system, label, () -> trial.add(system, cluster, failures(system, label))));
            if (trial.contestants().isEmpty()) {
                return;
            }
            out.println(label + ": warming up");
            trial.warmUp(plan.warmUp);
            out.println(label + ": measuring");
            withFloor(
                    List.of(workload), floor -> trial.measure(plan.time, floor, failures(WorkloadReport.FLOOR, label)));
            addFigures(workload, trial.contestants());
        }
    }

    private void compareIdle(SequencedMap<String, OwnCluster> clusters) {
        IdleTrial trial = new IdleTrial();
        clusters.reversed()
                .forEach((system, cluster) -> attempt(system, Workload.IDLE.label(), () -> trial.add(system, cluster)));
        if (!failed.containsAll(clusters.keySet())) {
            trial.measure(share(plan.warmUp, IDLE_SETTLING_SHARE), plan.time, out::println)
                    .forEach((system, figures) -> report.add(Workload.IDLE, system, figures));
            print(Workload.IDLE);
        }
    }

    private void addFigures(Workload workload, List<Contestant> contestants) {
        contestants.stream()
                .filter(contestant -> !contestant.hasFailed())
                .forEach(contestant -> report.add(workload, contestant.name(), contestant.figures()));
        print(workload);
    }

    private static Duration share(Duration time, double share) {
        return Duration.ofMillis(Math.round(time.toMillis() * share));
    }

    private void print(Workload workload) {
        out.println();
        TextRenderer.lines(Report.ofText(report.tables(List.of(workload)).toArray(Block[]::new)))
                .forEach(out::println);
        out.println();
    }
}
