package io.regent.it.random;

import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** The history of a run and its first violation, which ends every wait of the run's thread. Any thread may report. */
public final class Journal {
    /**
     * The bound for what a healthy cluster does in seconds. It is long enough for a machine that is overloaded many
     * times.
     */
    static final Duration PROGRESS_TIMEOUT = Duration.ofMinutes(4);

    /** A longer wait gets a line in the history. */
    private static final Duration USUAL_WAIT = Duration.ofSeconds(15);

    private static final int POLL_MS = 200;

    private final List<String> history = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Throwable> violation = new CompletableFuture<>();

    /** Lines have the time of day, as the brokers' logs do. */
    void note(String event) {
        String line = LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.MILLIS) + " " + event;
        history.add(line);
        System.out.println(line);
    }

    void fail(Throwable cause) {
        if (violation.complete(cause)) {
            note("VIOLATION: " + cause.getMessage());
        }
    }

    /** Begins with the end, since a CI server may show only the first lines of a failure. */
    public String history() {
        return "History, newest first:\n"
                + String.join("\n", List.copyOf(history).reversed());
    }

    /** Throws the first violation, if there is one. */
    void check() {
        if (violation.isDone()) {
            throw new AssertionError(violation.join().getMessage(), violation.join());
        }
    }

    /** Lets the clients and the active faults work for a time. */
    void pass(int durationMs) throws InterruptedException {
        Thread.sleep(durationMs);
        check();
    }

    /** Waits until there is no obstacle. One that lasts is a violation. */
    void require(Callable<Optional<String>> obstacle) throws InterruptedException {
        Optional<String> lasting = await(USUAL_WAIT, obstacle);
        if (lasting.isPresent()) {
            note("    Still waiting: " + lasting.get());
            lasting = await(PROGRESS_TIMEOUT.minus(USUAL_WAIT), obstacle);
        }
        if (lasting.isPresent()) {
            fail(new AssertionError(
                    "After " + PROGRESS_TIMEOUT.toMinutes() + " minutes without faults, " + lasting.get()));
        }
        check();
    }

    /** Waits until there is no obstacle, or returns the one that remains. An exception counts as an obstacle. */
    Optional<String> await(Duration timeout, Callable<Optional<String>> obstacle) throws InterruptedException {
        long startNs = System.nanoTime();
        Optional<String> found = find(obstacle);
        while (found.isPresent() && System.nanoTime() - startNs < timeout.toNanos()) {
            pass(POLL_MS);
            found = find(obstacle);
        }
        return found;
    }

    private static Optional<String> find(Callable<Optional<String>> obstacle) throws InterruptedException {
        try {
            return obstacle.call();
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            return Optional.of("a request fails with " + e);
        }
    }
}
