package io.regent.broker.cluster.clock;

import io.regent.broker.cluster.clock.RemoteTime.Now;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Decides when a {@link ClockSource} is sampled. One thread calls it and completes the attempts. */
final class ClockSampler {
    /** A jump of this node's clock shows without a new sample, so samples only have to keep up with drift. */
    static final long INTERVAL_MS = 600_000;

    static final long RETRY_MS = 5_000;

    private volatile ClockSource state = new ClockSource.Unknown("another broker", 0);
    private CompletableFuture<?> attempt = CompletableFuture.completedFuture(null);
    private long earliestMs;
    private long dueMs;

    ClockSource state() {
        return state;
    }

    /** Changes the state, and moves the next sample to this elapsed time. */
    void reset(UnaryOperator<ClockSource> transition, long sampleAtMs) {
        state = transition.apply(state);
        earliestMs = dueMs = sampleAtMs;
    }

    CompletableFuture<?> poll(Now now, Supplier<CompletableFuture<UnaryOperator<ClockSource>>> sample) {
        long nowMs = now.minElapsedMs();
        if (attempt.isDone() && (state.isOvertaken(now) || nowMs >= (state.isInDoubt(now) ? earliestMs : dueMs))) {
            earliestMs = nowMs + RETRY_MS;
            dueMs = nowMs + INTERVAL_MS;
            attempt = sample.get().handle((transition, failure) -> {
                state = failure == null ? transition.apply(state) : state.failed();
                dueMs = failure != null && state.times().isEmpty() ? earliestMs : dueMs;
                return state;
            });
        }
        return attempt;
    }
}
