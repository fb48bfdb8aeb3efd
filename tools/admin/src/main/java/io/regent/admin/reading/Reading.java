package io.regent.admin.reading;

import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link Latest} value of a source that blocks, and that costs the brokers some work. The interval between
 * readings grows with their duration, and a source that nobody needs is released. Any thread.
 */
public final class Reading<T> {
    private static final Logger LOG = LoggerFactory.getLogger(Reading.class);

    static final long MIN_INTERVAL_MS = 1_000;

    /** The interval is this multiple of a reading's duration, so that readings run for only 5 % of the time. */
    static final int INTERVAL_PER_DURATION = 20;

    private static final long MAX_INTERVAL_MS = 60_000;

    /** A value is outdated after two intervals plus this time, in which a reading can wait for a hung broker. */
    static final long GRACE_MS = 3_000;

    /** The value and the connections are released after this idle time, which exceeds the usual scrape intervals. */
    private static final long KEEP_MS = 120_000;

    /** If no recent value exists, a request waits this much longer than a reading waits for a hung broker. */
    private static final long WAIT_MARGIN_MS = 200;

    /** Takes the readings, one at a time. */
    interface Source<T> {
        /** Takes a reading, blocking until it is done. Returns empty if nothing can be read at present. */
        Optional<T> read() throws InterruptedException;

        /** Closes the connections and drops what it remembers; a later reading begins anew. Any thread. */
        void release();
    }

    /** @param atMs when the reading began, in milliseconds since 1970 */
    public record Sample<T>(T value, long atMs) {}

    private final Source<T> source;
    private final Executor threads;
    private final LongSupplier clockMs;
    private final long brokerTimeoutMs;
    private final Latest<Sample<T>> latest;
    private volatile long intervalMs = MIN_INTERVAL_MS;

    // Guarded by this.
    private long startedMs;
    private long lastDurationMs;

    /** @param clockMs a monotonic clock, with any origin */
    Reading(Source<T> source, Executor threads, LongSupplier clockMs, long brokerTimeoutMs) {
        this.source = source;
        this.threads = threads;
        this.clockMs = clockMs;
        this.brokerTimeoutMs = brokerTimeoutMs;
        this.latest = new Latest<>(this::start, this::pace, clockMs);
    }

    /** Starts a reading if one is due, so that it runs while the caller does other work before {@link #get}. */
    public void refresh() {
        latest.refresh();
    }

    /**
     * Returns the current value, possibly after a short wait. The result is empty if the value is missing or outdated.
     */
    public Optional<Sample<T>> get() {
        return latest.read().join();
    }

    /**
     * Like {@link #get}, but also returns an outdated value. Otherwise a scraper would never see a reading that takes
     * longer than the wait.
     */
    public Optional<Sample<T>> getOrLast() {
        return get().or(() -> latest.notOlderThan(Long.MAX_VALUE));
    }

    private Latest.Pace pace() {
        return new Latest.Pace(intervalMs, 2 * intervalMs, 2 * intervalMs + GRACE_MS, brokerTimeoutMs + WAIT_MARGIN_MS);
    }

    private synchronized CompletableFuture<Optional<Sample<T>>> start() {
        long nowMs = clockMs.getAsLong();
        startedMs = nowMs;
        try {
            return CompletableFuture.supplyAsync(() -> read(nowMs), threads);
        } catch (RejectedExecutionException e) {
            LOG.debug("Did not start a reading of the brokers, since the admin endpoint is closing", e);
            return CompletableFuture.completedFuture(Optional.empty());
        }
    }

    private Optional<Sample<T>> read(long startMs) {
        long atMs = System.currentTimeMillis();
        Optional<T> value = Optional.empty();
        try {
            value = source.read();
        } catch (InterruptedException | CancellationException | RejectedExecutionException e) {
            LOG.debug("Abandoned a reading of the brokers, since the admin endpoint is closing", e);
            source.release();
        } catch (RuntimeException e) {
            LOG.error("A reading of the brokers failed unexpectedly; its values are shown as not known", e);
        }
        if (value.isPresent()) {
            adaptInterval(clockMs.getAsLong() - startMs);
        } else if (latest.notOlderThan(KEEP_MS).isEmpty()) {
            latest.forget();
        }
        CompletableFuture.delayedExecutor(KEEP_MS, TimeUnit.MILLISECONDS, Runnable::run)
                .execute(() -> releaseIfLast(startMs));
        return value.map(found -> new Sample<>(found, atMs));
    }

    private synchronized void adaptInterval(long durationMs) {
        // One slow reading says little: it may have loaded classes, logged in, or met a hung broker.
        long usualMs = Math.min(lastDurationMs, durationMs);
        intervalMs = Math.clamp(usualMs * INTERVAL_PER_DURATION, MIN_INTERVAL_MS, MAX_INTERVAL_MS);
        lastDurationMs = durationMs;
        LOG.debug(
                "{} took {} ms; the next one is due after {} ms",
                source.getClass().getSimpleName(),
                durationMs,
                intervalMs);
    }

    private synchronized void releaseIfLast(long startMs) {
        if (startedMs == startMs) {
            release();
        }
    }

    synchronized void release() {
        latest.forget();
        source.release();
    }
}
