package io.regent.broker.cluster.feature;

import io.regent.zk.client.SessionThread;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats an asynchronous step on the session's thread for as long as the step is needed. Runs never overlap.
 * Thread-safe.
 */
final class RepeatedStep {
    private static final Logger LOG = LoggerFactory.getLogger(RepeatedStep.class);

    /** The pause between runs: short enough for a waiting operator, and long enough not to burden ZooKeeper. */
    private static final long PAUSE_MS = 200;

    private final String action;
    private final SessionThread thread;
    private final BooleanSupplier isNeeded;
    private final Supplier<CompletableFuture<Void>> step;

    private boolean running;
    private boolean failing;
    private volatile boolean stopped;

    /** @param action what the step does, as a phrase that follows "Cannot" in the log */
    RepeatedStep(
            String action, SessionThread thread, BooleanSupplier isNeeded, Supplier<CompletableFuture<Void>> step) {
        this.action = action;
        this.thread = thread;
        this.isNeeded = isNeeded;
        this.step = step;
    }

    /** Called when the step may have become needed. */
    void wake() {
        thread.execute(() -> {
            if (!running) {
                run();
            }
        });
    }

    void stop() {
        stopped = true;
    }

    private void run() {
        running = !stopped && isNeeded.getAsBoolean();
        if (running) {
            var _ = step.get().whenCompleteAsync((done, failure) -> ended(failure), thread);
        }
    }

    private void ended(Throwable failure) {
        if (failure != null && !failing && !stopped) {
            LOG.warn(
                    "Cannot {}; retrying: {}",
                    action,
                    Errors.maybeUnwrapException(failure).toString());
        }
        failing = failure != null;
        thread.schedule(PAUSE_MS, this::run);
    }
}
