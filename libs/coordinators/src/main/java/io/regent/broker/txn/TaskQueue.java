package io.regent.broker.txn;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.apache.kafka.common.protocol.Errors;

/**
 * Tasks that the coordinator's thread runs later: after a delay, or when a future completes. Confined to that thread.
 */
final class TaskQueue {
    private record Task(long atMs, long sequence, Runnable work) {}

    private final LongSupplier nowMs;
    private final Executor thread;
    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::atMs).thenComparingLong(Task::sequence));
    private long scheduled;

    /**
     * @param nowMs a monotonic clock
     * @param thread runs a task in the coordinator's thread
     */
    TaskQueue(LongSupplier nowMs, Executor thread) {
        this.nowMs = nowMs;
        this.thread = thread;
    }

    long nowMs() {
        return nowMs.getAsLong();
    }

    void after(long delayMs, Runnable work) {
        tasks.add(new Task(nowMs() + delayMs, scheduled++, work));
    }

    /** @param next gets the result or the failure */
    <T> void when(CompletableFuture<T> awaited, BiConsumer<T, Throwable> next) {
        var _ = awaited.whenComplete(
                (result, failure) -> thread.execute(() -> next.accept(result, Errors.maybeUnwrapException(failure))));
    }

    void runDue() {
        long now = nowMs();
        while (!tasks.isEmpty() && tasks.peek().atMs() <= now) {
            tasks.poll().work().run();
        }
    }

    /** The time until the next task is due; 0 if one is due now. */
    long delayMs() {
        return tasks.isEmpty() ? Long.MAX_VALUE : Math.max(0, tasks.peek().atMs() - nowMs());
    }
}
