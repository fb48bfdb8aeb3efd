package io.regent.lab.drill.fault;

import io.regent.admin.common.CommandFailure;
import io.regent.metadata.PlanStatus;
import java.util.OptionalLong;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Notes when a plan ends, on a thread of its own until {@link #close}. Thread-safe. */
final class PlanEnd implements AutoCloseable {
    /** The resolution of the time that a plan takes. */
    private static final long INTERVAL_MS = 100;

    private final ScheduledExecutorService reader = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("plan-end").factory());
    private final Future<?> reading;
    private volatile OptionalLong nanos = OptionalLong.empty();

    PlanEnd(Supplier<PlanStatus> status) {
        Runnable read = () -> {
            if (nanos.isEmpty() && status.get().phase().hasEnded()) {
                nanos = OptionalLong.of(System.nanoTime());
            }
        };
        this.reading = reader.scheduleWithFixedDelay(read, 0, INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    /**
     * On {@link System#nanoTime()}; empty while the plan runs.
     *
     * @throws CommandFailure if the status could not be read
     */
    OptionalLong nanos() {
        if (reading.state() == Future.State.FAILED) {
            throw new CommandFailure(reading.exceptionNow().getMessage(), reading.exceptionNow());
        }
        return nanos;
    }

    @Override
    public void close() {
        reader.shutdownNow();
    }
}
