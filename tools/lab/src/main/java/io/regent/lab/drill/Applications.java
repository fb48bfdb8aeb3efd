package io.regent.lab.drill;

import io.regent.admin.common.CommandFailure;
import io.regent.lab.drill.application.Application;
import io.regent.lab.drill.application.ApplicationResult;
import io.regent.lab.drill.application.ClientProfile;
import io.regent.lab.drill.application.Past;
import io.regent.lab.drill.application.PastWriter;
import io.regent.lab.drill.application.Phase;
import io.regent.lab.drill.fault.Fault;
import io.regent.lab.drill.load.DrillWorkload;
import io.regent.lab.drill.observe.AllPartitions;
import io.regent.lab.drill.report.ApplicationReport;
import io.regent.lab.drill.report.RoundResult;
import io.regent.lab.drill.system.BrokerAddress;
import io.regent.lab.drill.system.ClusterUnderTest;
import io.regent.lab.drill.system.OwnCluster;
import io.regent.lab.report.Numbers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Takes the applications of a drill, if it has any, through the phases of each round. Used by the drill's thread. */
final class Applications implements AutoCloseable {
    /** A client may need the victim itself, so the repair of a fault that clients can notice waits only so long. */
    private static final long HOLD_MS = 10_000;

    /** In a shorter time, the clients take too few steps to show their usual pauses. */
    private static final long MIN_BASELINE_MS = 1_000;

    private final ClusterUnderTest cluster;
    private final DrillWorkload workload;
    private final Optional<Past> past;
    private final ConditionWaiter waiter;
    private final DrillView view;
    private final List<Application> all;

    Applications(
            ClusterUnderTest cluster,
            DrillWorkload workload,
            ApplicationPlan plan,
            ConditionWaiter waiter,
            DrillView view) {
        this.cluster = cluster;
        this.workload = workload;
        this.past = plan.past();
        this.waiter = waiter;
        this.view = view;
        this.all = plan.profiles().stream().map(this::application).toList();
    }

    /** Each commit stores its group's id, so it is short, unless it must be unique and match the user's ACLs. */
    private Application application(ClientProfile profile) {
        return new Application(workload, profile, cluster instanceof OwnCluster ? "app" : workload.topic());
    }

    Map<String, Integer> topics() {
        Map<String, Integer> topics = new HashMap<>();
        all.forEach(application -> topics.putAll(application.topics()));
        return topics;
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    Optional<Past> past() {
        return past;
    }

    void writePast() {
        if (past.isEmpty()) {
            return;
        }
        view.println("Writing " + past.get().description());
        PastWriter writer = new PastWriter(cluster.clients(), past.get());
        timed("partitions and records", () -> writer.writeTopics(workload.replicationFactor()));
        timed(
                "offsets",
                () -> writer.writeCommits(application(ClientProfile.DEFAULT).groups()));
    }

    private void timed(String what, Runnable task) {
        long start = System.nanoTime();
        task.run();
        view.println("  The " + what + " took "
                + Numbers.duration(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start)));
    }

    void start() {
        for (Application application : all) {
            view.paragraph("Application: " + application.description());
            application.start(cluster.clients());
        }
        if (!awaitWorkAfter(System.nanoTime(), waiter.timeoutMs())) {
            throw new CommandFailure("the application's clients do not work, even before the first fault"
                    + all.stream()
                            .map(Application::lastError)
                            .filter(error -> !error.isEmpty())
                            .findFirst()
                            .map(": "::concat)
                            .orElse(""));
        }
    }

    /** Gives earlier victims their coordinators and other partitions back. A user's cluster is left as it is. */
    void balance(BrokerAddress source) {
        if (cluster instanceof OwnCluster && (!all.isEmpty() || past.isPresent())) {
            AllPartitions partitions = new AllPartitions(cluster.clients());
            if (!waiter.await(() -> partitions.balance(source))) {
                view.println("Some partitions of other topics are not led by their preferred replicas");
            }
        }
    }

    /** Waits for this time before a fault, and measures the pauses meanwhile. */
    void runWithoutFault(long ms) {
        awaitWorkAfter(System.nanoTime(), waiter.timeoutMs());
        all.forEach(Application::beginRound);
        waiter.sleep(ms);
        if (ms >= MIN_BASELINE_MS) {
            all.forEach(application -> application.endPhase(Phase.WITHOUT_FAULT));
        }
    }

    /** Waits, with the fault in place, until the clients work again. A silent victim's return would end their wait. */
    void awaitFailover(Fault fault, long recoveredNanos) {
        boolean silent = fault.effect() == Fault.Effect.SILENCE;
        awaitWorkAfter(recoveredNanos, silent ? waiter.timeoutMs() : Math.min(HOLD_MS, waiter.timeoutMs()));
        all.stream()
                .filter(application -> application.workedAfter(recoveredNanos))
                .forEach(application -> application.endPhase(Phase.FAILOVER));
    }

    /** Returns a sentence with the pauses of each application. */
    List<String> endRound(RoundResult result) {
        long now = System.nanoTime();
        all.forEach(Application::requestOffsetCheck);
        awaitWorkAfter(now, result.recovered() ? waiter.timeoutMs() : Math.min(HOLD_MS, waiter.timeoutMs()));
        List<String> pauses = new ArrayList<>();
        for (Application application : all) {
            ApplicationResult.Round round = application.endRound(result.fault(), application.workedAfter(now));
            pauses.add(ApplicationReport.line(application.profile(), round));
        }
        return pauses;
    }

    private boolean awaitWorkAfter(long nanos, long timeoutMs) {
        return waiter.await(() -> all.stream().allMatch(application -> application.workedAfter(nanos)), timeoutMs);
    }

    List<ApplicationResult> results() {
        return all.stream().map(Application::result).toList();
    }

    @Override
    public void close() {
        all.forEach(Application::close);
    }
}
