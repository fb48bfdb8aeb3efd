package io.regent.lab.bench;

import io.regent.admin.common.CommandFailure;
import io.regent.lab.bench.broker.ExpectedStates;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Waits until several events have all happened, and returns the time of the last one.
 *
 * <p>One thread. Waits no longer than the timeout, and stops as soon as the caller reports that an event can no longer
 * happen.
 */
final class AwaitedEvents {
    private static final long CHECK_MS = 500;

    private final List<Item> items = new ArrayList<>();

    private record Item(String name, CompletableFuture<Long> atNanos, Supplier<String> progress) {}

    AwaitedEvents add(String name, CompletableFuture<Long> atNanos) {
        items.add(new Item(name, atNanos, () -> "not yet"));
        return this;
    }

    AwaitedEvents add(String name, ExpectedStates expected) {
        items.add(new Item(name, expected.completed(), expected::progress));
        return this;
    }

    /**
     * Waits for all events.
     *
     * @param stillPossible called regularly; throws to end the wait
     * @return the time of the last event, on {@link System#nanoTime()}
     * @throws CommandFailure naming the events that did not happen in time
     */
    long lastNanos(long timeoutMs, Runnable stillPossible) {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        long last = Long.MIN_VALUE;
        for (Item item : items) {
            last = Math.max(last, await(item, deadline, timeoutMs, stillPossible));
        }
        return last;
    }

    private long await(Item item, long deadline, long timeoutMs, Runnable stillPossible) {
        while (true) {
            try {
                return item.atNanos().get(CHECK_MS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                stillPossible.run();
                if (System.nanoTime() > deadline) {
                    throw new CommandFailure("timed out after " + timeoutMs / 1000 + " s: " + missing(), e);
                }
            } catch (ExecutionException e) {
                throw new IllegalStateException(item.name(), e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CommandFailure("interrupted", e);
            }
        }
    }

    private String missing() {
        return String.join(
                "; ",
                items.stream()
                        .filter(item -> !item.atNanos().isDone())
                        .map(item -> item.name() + " " + item.progress().get())
                        .toList());
    }
}
