package io.regent.broker.cluster.insight;

import io.regent.broker.metrics.MetricGroup;
import io.regent.metadata.HealingReport;
import io.regent.metadata.HealingReport.Estimate;
import io.regent.metadata.HealingReport.Verdict;
import io.regent.metadata.PlanStatus;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * The gauges of the plan, the marks and healing. All nodes show the same values, and NaN until they are known.
 * Thread-safe.
 */
public final class OperationsMetrics implements AutoCloseable {
    private final MetricGroup group = new MetricGroup("kafka.controller", "Operations");
    private final Supplier<Optional<OperationsState>> state;

    public OperationsMetrics(OperationsMirror mirror) {
        this(mirror::last);
    }

    OperationsMetrics(Supplier<Optional<OperationsState>> state) {
        this.state = state;
        gauge("MaintenanceBrokers", now -> now.marks().maintenance().size());
        gauge("DrainedBrokers", now -> now.marks().drained().size());
        gauge(
                "PlanMovesRemaining",
                now -> now.openPlan()
                        .map(head -> now.status().pending(head) + now.status().runningCount())
                        .orElse(0));
        gauge("PlanMovesSkipped", now -> now.status().skipped());
        ofOpenPlan("PlanMovesRunning", PlanStatus::runningCount);
        ofOpenPlan(
                "PlanBytesRemaining",
                status -> Math.max(
                        0, status.transfer().bytesTotal() - status.transfer().bytesDone()));
        ofOpenPlan("PlanBytesPerSecond", status -> status.transfer().bytesPerSecond());
        ofOpenPlan("PlanStuck", status -> status.isStuck() ? 1 : 0);
        ofHealing("HealingEnabled", report -> report.enabled() ? 1 : 0);
        ofHealing("HealingDeadBrokers", report -> report.dead().size() - withFailedDirectory(report));
        ofHealing("HealingFailedDirectoryBrokers", OperationsMetrics::withFailedDirectory);
        ofHealing(
                "HealingActiveBrokers",
                report -> report.brokers(Verdict.HEALING).size());
        ofHealing(
                "HealingBlockedBrokers",
                report -> report.brokers(
                                Verdict.TOO_MANY_DEAD,
                                Verdict.POSTPONED,
                                Verdict.PLAN_OPEN,
                                Verdict.DISABLED,
                                Verdict.IMPOSSIBLE)
                        .size());
        ofEstimate("HealingPartitions", Estimate::partitions);
        ofEstimate("HealingCopies", Estimate::copies);
        ofEstimate("HealingBytes", Estimate::bytes);
    }

    private static int withFailedDirectory(HealingReport report) {
        return (int) report.dead().values().stream()
                .filter(HealingReport.DeadBroker::isDirectory)
                .count();
    }

    private void ofOpenPlan(String name, ToDoubleFunction<PlanStatus> value) {
        gauge(name, now -> now.openPlan().isPresent() ? value.applyAsDouble(now.status()) : 0);
    }

    private void ofEstimate(String name, ToDoubleFunction<Estimate> value) {
        ofHealing(name, report -> report.estimate().map(value::applyAsDouble).orElse(0.0));
    }

    private void ofHealing(String name, ToDoubleFunction<HealingReport> value) {
        gauge(name, now -> now.healing().map(value::applyAsDouble).orElse(Double.NaN));
    }

    private void gauge(String name, ToDoubleFunction<OperationsState> value) {
        group.gauge(
                name,
                () -> state.get()
                        .filter(now -> now.unreadable().isEmpty())
                        .map(value::applyAsDouble)
                        .orElse(Double.NaN));
    }

    @Override
    public void close() {
        group.close();
    }
}
