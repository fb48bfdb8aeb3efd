package io.regent.broker.assembly;

import io.regent.broker.api.report.HealthReport;
import io.regent.broker.health.MissingBrokers;
import io.regent.broker.health.StorageWaits;
import io.regent.common.HealthFinding;
import io.regent.metadata.ClusterImage;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/**
 * Collects what the parts of a node find wrong, for {@code regent health}, the live page and the metric that counts the
 * findings. Thread-safe.
 *
 * <p>A source is asked only when somebody wants a report. Any thread may ask, even an event loop, so a source must not
 * wait for a disk or the network. Each finding names the node and says what to do. Every client that has logged in can
 * read it, so it names no path and no topic of a user.
 */
final class HealthFindings {
    private final List<Supplier<List<HealthFinding>>> problems = new CopyOnWriteArrayList<>();
    private final List<Supplier<List<HealthFinding>>> warnings = new CopyOnWriteArrayList<>();
    private volatile Supplier<HealthReport> replicas = () -> HealthReport.NONE;
    private volatile Supplier<ClusterImage> controllerImage = () -> ClusterImage.EMPTY;

    /** Sets the source of the report on this node's replicas, to which all other findings are added. */
    void replicasFrom(Supplier<HealthReport> source) {
        replicas = source;
    }

    /** Sets the source of the {@link StorageWaits} and the {@link MissingBrokers}. */
    void waitsFrom(Supplier<ClusterImage> source) {
        controllerImage = source;
    }

    /** A problem makes {@code regent health} exit with 1. It changes no probe. */
    void problemsFrom(Supplier<List<HealthFinding>> source) {
        problems.add(source);
    }

    /** A warning changes no exit code and no probe. */
    void warningsFrom(Supplier<List<HealthFinding>> source) {
        warnings.add(source);
    }

    /** The report of a stalled disk replaces that on the replicas. */
    HealthReport report(int nodeId, boolean isStalled) {
        HealthReport report = isStalled ? HealthReport.ofStall(nodeId) : replicas.get();
        ClusterImage image = controllerImage.get();
        StorageWaits waits = StorageWaits.in(image);
        return report.withWaiting(waits.partitions())
                .with(waits.problems(), List.of())
                .with(MissingBrokers.problems(image), MissingBrokers.warnings(image))
                .with(ask(problems), ask(warnings));
    }

    private static List<HealthFinding> ask(List<Supplier<List<HealthFinding>>> sources) {
        return sources.stream().flatMap(source -> source.get().stream()).toList();
    }
}
