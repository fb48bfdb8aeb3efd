package io.regent.broker.cluster.feature;

import io.regent.broker.group.GroupRetirement;
import io.regent.broker.group.LocalGroupCoordinator;
import io.regent.metadata.Feature;
import io.regent.zk.client.ZkSession;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Makes this broker convert its groups while a feature is being disabled, and reports the result to the controller.
 * Runs on the session's thread.
 */
public final class RetirementReporter implements AutoCloseable {
    private final int brokerId;
    private final FeatureMirror mirror;
    private final LocalGroupCoordinator groups;
    private final RetirementReports reports;
    private final RepeatedStep steps;

    /** The conversion in progress, which is kept until this broker's report has been removed. */
    private Optional<GroupRetirement> retirement = Optional.empty();

    public RetirementReporter(int brokerId, ZkSession session, FeatureMirror mirror, LocalGroupCoordinator groups) {
        this.brokerId = brokerId;
        this.mirror = mirror;
        this.groups = groups;
        this.reports = new RetirementReports(session);
        this.steps = new RepeatedStep(
                "report the conversion of groups",
                session.thread(),
                () -> retirement.isPresent() || !mirror.features().disabling().isEmpty(),
                this::step);
        mirror.onChange(steps::wake);
        steps.wake();
    }

    private CompletableFuture<Void> step() {
        Set<Feature> disabling = mirror.features().disabling();
        if (disabling.isEmpty()) {
            return reports.remove(brokerId).thenRun(() -> retirement = Optional.empty());
        }
        int version = mirror.copy().version();
        GroupRetirement current = retirement
                .filter(last -> last.featuresVersion() == version)
                .orElseGet(() -> groups.retirement(version, disabling));
        retirement = Optional.of(current);
        return current.step().thenCompose(report -> reports.write(brokerId, report));
    }

    @Override
    public void close() {
        steps.stop();
    }
}
