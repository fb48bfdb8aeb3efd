package io.regent.view.cluster;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Caches a value that is expensive for the broker to compute. It is refreshed only when read, at most every two seconds. Any
 * thread.
 */
final class Latest<T> {
    static final long INTERVAL_MS = 2_000;

    /** Long enough for a healthy broker, so that a single request gets the current value. The page polls every 250 ms. */
    private static final long WAIT_MS = 100;

    private final Supplier<CompletableFuture<T>> source;
    private final LongSupplier clockMs;
    private final AtomicLong requestedMs;
    private volatile T latest;

    Latest(T initial, Supplier<CompletableFuture<T>> source) {
        this(initial, source, () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    }

    /** @param clockMs a monotonic clock, with any origin */
    Latest(T initial, Supplier<CompletableFuture<T>> source, LongSupplier clockMs) {
        this.latest = initial;
        this.source = source;
        this.clockMs = clockMs;
        this.requestedMs = new AtomicLong(clockMs.getAsLong() - INTERVAL_MS);
    }

    T get() {
        long before = requestedMs.get();
        long nowMs = clockMs.getAsLong();
        if (nowMs - before >= INTERVAL_MS && requestedMs.compareAndSet(before, nowMs)) {
            // If the refresh fails, as when there is no controller, the last value stays.
            source.get()
                    .thenAccept(found -> latest = found)
                    .exceptionally(error -> null)
                    .completeOnTimeout(null, WAIT_MS, TimeUnit.MILLISECONDS)
                    .join();
        }
        return latest;
    }
}
