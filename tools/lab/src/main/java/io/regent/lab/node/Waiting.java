package io.regent.lab.node;

import io.regent.admin.common.CommandFailure;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Waits for what brokers do in the background. Any thread. */
public final class Waiting {
    /** Kafka may need minutes to create or delete thousands of replicas on a busy machine. */
    public static final Duration FOR_TOPICS = Duration.ofMinutes(5);

    private static final Duration POLL = Duration.ofMillis(50);

    private Waiting() {}

    /** @throws CommandFailure with the obstacle, if there is still one after the timeout */
    public static void untilNo(Duration timeout, Supplier<Optional<String>> obstacle) {
        untilNo(timeout, POLL, obstacle);
    }

    /** The same with a given pause between two checks, for a check that burdens the brokers. */
    public static void untilNo(Duration timeout, Duration poll, Supplier<Optional<String>> obstacle) {
        long startNanos = System.nanoTime();
        for (Optional<String> found = obstacle.get(); found.isPresent(); found = obstacle.get()) {
            if (System.nanoTime() - startNanos >= timeout.toNanos()) {
                throw new CommandFailure(found.get());
            }
            pause(poll);
        }
    }

    public static void pause(Duration time) {
        try {
            Thread.sleep(time);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure("interrupted", e);
        }
    }

    /** Interrupts the threads, and waits for each at most this long. An interrupt of the caller ends the wait. */
    public static void stop(List<Thread> threads, long timeoutMs) {
        threads.forEach(Thread::interrupt);
        try {
            for (Thread thread : threads) {
                thread.join(timeoutMs);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
