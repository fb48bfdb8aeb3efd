package io.regent.admin.reading;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Caches a value that is expensive to compute. The value is refreshed only when it is requested, one refresh serves all
 * requests, and they wait for it only briefly. Any thread.
 */
public final class Latest<T> {
    /**
     * @param intervalMs the least time between the starts of two refreshes
     * @param freshMs up to this age of the value, requests wait only {@link #SHORT_WAIT_MS} for a refresh
     * @param maxAgeMs beyond this age the value counts as not known
     * @param longWaitMs how long requests wait for a refresh if there is no fresh value
     */
    record Pace(long intervalMs, long freshMs, long maxAgeMs, long longWaitMs) {}

    /**
     * The default pace. Its maximum age keeps the value available while a refresh fails during a failover or waits for
     * a hung broker. Its long wait is enough to open connections, and leaves time to respond within a second.
     */
    static final Pace STEADY = new Pace(2_000, 6_000, 6_000, 800);

    /**
     * How long a request waits for a refresh if the cached value is fresh. Healthy brokers respond within this time,
     * and it is shorter than the 250 ms at which the web page polls.
     */
    private static final long SHORT_WAIT_MS = 100;

    private record Stored<T>(long atMs, T value) {}

    private final Supplier<CompletableFuture<Optional<T>>> source;
    private final Supplier<Pace> pace;
    private final LongSupplier clockMs;
    private volatile Optional<Stored<T>> stored = Optional.empty();

    // Guarded by this.
    private CompletableFuture<Void> refresh = CompletableFuture.completedFuture(null);
    private long startedMs;
    private long waitMs;

    /** Refreshes the value at most every two seconds, and ignores a refresh that fails. */
    public Latest(Supplier<CompletableFuture<T>> source) {
        this(source, () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    }

    /** @param clockMs a monotonic clock, with any origin */
    public Latest(Supplier<CompletableFuture<T>> source, LongSupplier clockMs) {
        this(() -> source.get().handle((found, failure) -> Optional.ofNullable(found)), () -> STEADY, clockMs);
    }

    /** @param source starts a refresh under this object's lock. An empty result leaves the value as it is */
    Latest(Supplier<CompletableFuture<Optional<T>>> source, Supplier<Pace> pace, LongSupplier clockMs) {
        this.source = source;
        this.pace = pace;
        this.clockMs = clockMs;
        this.startedMs = clockMs.getAsLong() - pace.get().intervalMs();
    }

    /** Starts a refresh if one is due. */
    synchronized void refresh() {
        long nowMs = clockMs.getAsLong();
        if (refresh.isDone() && nowMs - startedMs >= pace.get().intervalMs()) {
            startedMs = nowMs;
            waitMs = notOlderThan(pace.get().freshMs()).isPresent()
                    ? SHORT_WAIT_MS
                    : pace.get().longWaitMs();
            refresh = source.get().thenAccept(found -> found.ifPresent(this::store));
        }
    }

    /** Completes within a second. The result is empty if the value is not known, as when there is no controller. */
    public synchronized CompletableFuture<Optional<T>> read() {
        refresh();
        return refresh.copy()
                .completeOnTimeout(null, startedMs + waitMs - clockMs.getAsLong(), TimeUnit.MILLISECONDS)
                .thenApply(done -> recent());
    }

    /** Returns the value as it is known now, without a refresh. */
    public Optional<T> recent() {
        return notOlderThan(pace.get().maxAgeMs());
    }

    Optional<T> notOlderThan(long ageMs) {
        return stored.filter(last -> clockMs.getAsLong() - last.atMs() <= ageMs).map(Stored::value);
    }

    private void store(T value) {
        stored = Optional.of(new Stored<>(clockMs.getAsLong(), value));
    }

    void forget() {
        stored = Optional.empty();
    }
}
