package io.regent.view.cluster;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Caches a value that is expensive for the broker to compute. It is refreshed only when read, at most every two
 * seconds, and one refresh at a time. Any thread.
 */
final class Latest<T> {
    static final long INTERVAL_MS = 2_000;

    /**
     * An older value counts as not known. This bridges a refresh that fails during a failover, or waits for a broker
     * that hangs.
     */
    static final long MAX_AGE_MS = 6_000;

    /**
     * Long enough for a healthy broker, so that a single request gets the current value. The page polls every 250 ms.
     */
    private static final long WAIT_MS = 100;

    /** Without a value, a request waits until connections are open too, but still gets its response within a second. */
    private static final long FIRST_WAIT_MS = 800;

    private record Reading<T>(long atMs, T value) {}

    private final Supplier<CompletableFuture<T>> source;
    private final LongSupplier clockMs;
    private volatile Optional<Reading<T>> latest = Optional.empty();

    @GuardedBy("this")
    private CompletableFuture<Void> refresh = CompletableFuture.completedFuture(null);

    @GuardedBy("this")
    private long requestedMs;

    Latest(Supplier<CompletableFuture<T>> source) {
        this(source, () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    }

    /** @param clockMs a monotonic clock, with any origin */
    Latest(Supplier<CompletableFuture<T>> source, LongSupplier clockMs) {
        this.source = source;
        this.clockMs = clockMs;
        this.requestedMs = clockMs.getAsLong() - INTERVAL_MS;
    }

    /** Completes within a second and never fails. Empty if the value is not known, as when there is no controller. */
    synchronized CompletableFuture<Optional<T>> read() {
        long nowMs = clockMs.getAsLong();
        if (refresh.isDone() && nowMs - requestedMs >= INTERVAL_MS) {
            requestedMs = nowMs;
            refresh = source.get()
                    .thenAccept(found -> latest = Optional.of(new Reading<>(clockMs.getAsLong(), found)))
                    .exceptionally(failure -> null);
        }
        long deadlineMs = requestedMs + (recent().isPresent() ? WAIT_MS : FIRST_WAIT_MS);
        return refresh.copy()
                .completeOnTimeout(null, Math.max(0, deadlineMs - nowMs), TimeUnit.MILLISECONDS)
                .thenApply(done -> recent());
    }

    /** The value as it is known now, without a refresh. */
    Optional<T> recent() {
        return latest.filter(reading -> clockMs.getAsLong() - reading.atMs() <= MAX_AGE_MS)
                .map(Reading::value);
    }
}
