package io.regent.broker.txn;

import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/** What the coordinator's thread does later: at a time, or when a future is done. Confined to that thread. */
final class TaskQueue {
    private record Task(long atMs, long order, Runnable work) implements Comparable<Task> {
        @Override
        public int compareTo(Task other) {
            return atMs == other.atMs ? Long.compare(order, other.order) : Long.compare(atMs, other.atMs);
        }
    }

    private final LongSupplier nowMs;
    private final Executor thread;
    private final PriorityQueue<Task> tasks = new PriorityQueue<>();
    private long scheduled;

    /**
     * @param nowMs a clock that does not jump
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
        var unused = awaited.whenComplete((result, failure) -> thread.execute(() -> next.accept(
                result,
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure)));
    }

    void runDue() {
        long now = nowMs();
        while (!tasks.isEmpty() && tasks.peek().atMs() <= now) {
            tasks.poll().work().run();
        }
    }

    /** How long nothing is due; 0 if something is. */
    long pauseMs() {
        return tasks.isEmpty() ? Long.MAX_VALUE : Math.max(0, tasks.peek().atMs() - nowMs());
    }
}
