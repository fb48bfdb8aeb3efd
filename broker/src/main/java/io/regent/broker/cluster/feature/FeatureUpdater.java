package io.regent.broker.cluster.feature;

import io.regent.broker.api.controller.LocalController;
import io.regent.broker.api.controller.UpdateFeaturesHandler;
import io.regent.broker.cluster.ClusterConnection;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerRequests.FeatureUpdate;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.ControllerResponse.DisablingProgress;
import io.regent.controller.core.event.ErrorCode;
import io.regent.controller.core.event.Outcome;
import io.regent.metadata.Feature;
import io.regent.metadata.FinalizedFeatures;
import io.regent.zk.client.ZkUnreachableException;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.common.errors.NotControllerException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Gives this node's controller what it needs to decide on features. While a feature is being disabled and the
 * controller is active, this class forwards the brokers' reports, whether or not a client waits. Thread-safe; no call
 * blocks.
 */
public final class FeatureUpdater implements UpdateFeaturesHandler.Updater, AutoCloseable {
    private static final Outcome CANCELLED = Outcome.refused(
            ErrorCode.FEATURE_UPDATE_FAILED, "The feature was enabled again while it was being disabled.");

    private record Waiter(Feature feature, long deadlineMs, CompletableFuture<Outcome> result) {}

    private final ClusterConnection cluster;
    private final LocalController controller;
    private final GroupsWithMembers groups;
    private final RepeatedStep finishing;

    /** There is one waiter for each feature of a request in progress, so the connection limit bounds this queue. */
    private final Queue<Waiter> waiters = new ConcurrentLinkedQueue<>();

    public FeatureUpdater(
            ClusterConnection cluster, FeatureMirror mirror, LocalController controller, GroupsWithMembers groups) {
        this.cluster = cluster;
        this.controller = controller;
        this.groups = groups;
        this.finishing = new RepeatedStep(
                "finish disabling a feature",
                cluster.session().thread(),
                () -> !waiters.isEmpty() || !mirror.features().disabling().isEmpty(),
                this::finish);
        mirror.onChange(finishing::wake);
        finishing.wake();
    }

    @Override
    public CompletableFuture<Map<String, Outcome>> update(
            List<FeatureUpdate> updates, boolean validateOnly, long waitMs) {
        long deadlineMs = nowMs() + waitMs;
        List<Feature> disabled = updates.stream()
                .filter(update -> update.level() == 0)
                .flatMap(update -> Feature.byKey(update.name()).stream())
                .distinct()
                .toList();
        return cluster.znodes()
                .controllerOnlyNodes()
                .thenCombine(
                        groups.of(disabled),
                        (nodes, used) -> new ControllerRequests.UpdateFeatures(updates, validateOnly, nodes, used))
                .thenCompose(request -> controller.request(request, ControllerResponse.FeaturesUpdated.class))
                .thenCompose(
                        updated -> awaitDisabled(updated.features(), validateOnly ? List.of() : disabled, deadlineMs))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        Errors.maybeUnwrapException(failure) instanceof ZkUnreachableException cause
                                ? new TimeoutException(cause.getMessage())
                                : failure));
    }

    private CompletableFuture<Map<String, Outcome>> awaitDisabled(
            Map<String, Outcome> accepted, List<Feature> disabled, long deadlineMs) {
        List<Waiter> added = disabled.stream()
                .filter(feature -> accepted.get(feature.key()).isOk())
                .map(feature -> new Waiter(feature, deadlineMs, new CompletableFuture<>()))
                .toList();
        waiters.addAll(added);
        finishing.wake();
        return CompletableFuture.allOf(added.stream().map(Waiter::result).toArray(CompletableFuture[]::new))
                .thenApply(done -> {
                    Map<String, Outcome> outcomes = new TreeMap<>(accepted);
                    added.forEach(waiter ->
                            outcomes.put(waiter.feature().key(), waiter.result().join()));
                    return outcomes;
                });
    }

    private CompletableFuture<Void> finish() {
        if (!controller.isActive()) {
            failWaiters(new NotControllerException("This broker is no longer the active controller"));
            return CompletableFuture.completedFuture(null);
        }
        return new RetirementReports(cluster.session())
                .read()
                .thenCompose(reports -> {
                    // Copy the waiters now. A later waiter may belong to a request that the controller handles only
                    // after this FinishDisabling.
                    List<Waiter> earlier = List.copyOf(waiters);
                    return controller
                            .request(new ControllerRequests.FinishDisabling(reports), DisablingProgress.class)
                            .thenAccept(progress -> earlier.forEach(waiter -> settle(waiter, progress)));
                })
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        failWaiters(failure);
                    }
                });
    }

    private void settle(Waiter waiter, DisablingProgress progress) {
        FinalizedFeatures features = progress.features();
        if (!features.disabling().isEmpty() && nowMs() < waiter.deadlineMs()) {
            return;
        }
        waiters.remove(waiter);
        waiter.result()
                .complete(
                        progress.obstacle().isOk() && features.has(waiter.feature()) ? CANCELLED : progress.obstacle());
    }

    private void failWaiters(Throwable failure) {
        for (Waiter waiter = waiters.poll(); waiter != null; waiter = waiters.poll()) {
            waiter.result().completeExceptionally(failure);
        }
    }

    private long nowMs() {
        return cluster.session().thread().nowMs();
    }

    @Override
    public void close() {
        finishing.stop();
    }
}
