package io.regent.broker.assembly;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.metadata.BrokerState;
import org.apache.kafka.server.util.Scheduler;

/**
 * Says whether a node has been in sync since its start. It then passes until the shutdown, so that the failure of a
 * neighbour makes no healthy node unready. Thread-safe.
 *
 * <p>A broker is in sync once it has caught up with its leaders and rejoined its ISRs. Partitions without a leader and
 * replicas that a reassignment is adding do not count, but replicas in a failed log directory do. A broker without
 * replicas is in sync even before the controller has reached it. A controller-only node is in sync once it has
 * registered in ZooKeeper and knows the active controller.
 */
final class InSyncProbe {
    static final long CHECK_MS = 500;

    /** A standby only shortens a pause, so one that never catches up must not stop a rollout. */
    static final long STANDBY_TIMEOUT_MS = 120_000;

    private final Supplier<BrokerState> state;
    private final AtomicLong standbyWaitMs = new AtomicLong();
    private volatile Optional<String> awaited = Optional.of("The node is starting");

    InSyncProbe(Supplier<BrokerState> state) {
        this.state = state;
    }

    /** Repeats the check until it finds nothing to wait for, or the result is closed. */
    AutoCloseable start(Scheduler scheduler, Supplier<Optional<String>> check, BooleanSupplier isStandbyBehind) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        Runnable step = () -> {
            awaited = awaited.flatMap(before -> check.get().or(() -> awaitedStandby(isStandbyBehind)));
            if (awaited.isEmpty()) {
                done.complete(null);
            }
        };
        Future<?> checks = scheduler.schedule("in-sync-probe", step, CHECK_MS, CHECK_MS);
        var _ = done.thenRun(() -> checks.cancel(false));
        return () -> done.complete(null);
    }

    private Optional<String> awaitedStandby(BooleanSupplier isBehind) {
        return isBehind.getAsBoolean() && standbyWaitMs.addAndGet(CHECK_MS) <= STANDBY_TIMEOUT_MS
                ? Optional.of("The broker is reading the coordinators' logs")
                : Optional.empty();
    }

    /** Why the probe fails; empty if it passes. */
    Optional<String> obstacle() {
        return switch (state.get()) {
            case RECOVERY -> Optional.of("The node is loading its logs or registering in ZooKeeper");
            case PENDING_CONTROLLED_SHUTDOWN, SHUTTING_DOWN -> Optional.of("The node is shutting down");
            default -> awaited;
        };
    }
}
