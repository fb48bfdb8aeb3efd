package io.regent.common;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The threads of one node, and a watch over those that it cannot work without. Thread-safe.
 *
 * <p>It is a thread group, which threads inherit from their creators: each part finds its own node's by {@link #current}, also with
 * several nodes in one JVM. The watch polls whether threads have ended, since ZooKeeper's, Netty's and Kafka's threads catch what ends
 * them, and no handler of uncaught exceptions is called. It allocates nothing, so that it works when the heap is full.
 */
public final class EssentialThreads extends ThreadGroup {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(250);

    /** Room for threads that start while the group is listed. */
    private static final int SPARE_THREADS = 64;

    /** For parts that run outside a node, as in tests and tools. It watches nothing. */
    private static final EssentialThreads NONE = new EssentialThreads("no node");

    static {
        var unused = NONE.stopWatching();
    }

    /** @param failure made in advance, since there may be no memory later */
    private record Watched(Object subject, Optional<String> failure, BooleanSupplier ended, BooleanSupplier needed) {}

    private final Optional<String> outOfMemory = Optional.of("it has run out of memory");
    private final List<Watched> watched = new ArrayList<>();
    private Optional<String> failure = Optional.empty();
    private volatile boolean stopped;

    public EssentialThreads(String name) {
        super(name);
    }

    /** Those of the node that the calling thread belongs to. */
    public static EssentialThreads current() {
        return Thread.currentThread().getThreadGroup() instanceof EssentialThreads node ? node : NONE;
    }

    /**
     * Runs the start of the node on a thread of this group, and waits for it. It passes an interrupt on, and throws what the start
     * throws.
     */
    public void runInside(Runnable start) {
        CompletableFuture<Throwable> thrown = new CompletableFuture<>();
        Thread thread = Thread.ofPlatform()
                .group(this)
                .name(getName() + "-start")
                .start(() -> {
                    try {
                        start.run();
                    } catch (RuntimeException | Error e) {
                        thrown.complete(e);
                    }
                });
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                interrupted = true;
                thread.interrupt();
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        switch (thrown.getNow(null)) {
            case RuntimeException e -> throw e;
            case Error e -> throw e;
            case null, default -> {}
        }
    }

    /** The node needs this thread until it shuts down. The thread need not have started yet. */
    public void watch(Thread thread) {
        watch(thread, () -> true);
    }

    /** @param needed must be false before the thread ends on purpose; it must neither block nor allocate */
    public void watch(Thread thread, BooleanSupplier needed) {
        add(new Watched(
                thread,
                Optional.of("its thread " + thread.getName() + " has died"),
                () -> thread.getState() == Thread.State.TERMINATED,
                needed));
    }

    /** Watches a periodic task until it is cancelled. An executor silently stops repeating one that throws. */
    public void watchPeriodic(String name, Future<?> task) {
        add(new Watched(
                task, Optional.of("its periodic task " + name + " has died"), task::isDone, () -> !task.isCancelled()));
    }

    /** Watches the threads that a library has just started, by the beginning of their names. Those already watched stay as they are. */
    public void watchStarted(String namePrefix, BooleanSupplier needed) {
        Thread[] all = new Thread[activeCount() + SPARE_THREADS];
        Arrays.stream(all, 0, enumerate(all))
                .filter(thread -> thread.getName().startsWith(namePrefix))
                .forEach(thread -> watch(thread, needed));
    }

    /** A factory whose threads are all watched. Not for pools whose idle threads end. */
    public ThreadFactory watching(ThreadFactory factory) {
        return task -> {
            Thread thread = factory.newThread(task);
            watch(thread);
            return thread;
        };
    }

    /** The thread is about to end on purpose. */
    public synchronized void release(Thread thread) {
        watched.removeIf(each -> each.subject == thread);
    }

    /** Whether this thread or task is watched. */
    public synchronized boolean isWatched(Object subject) {
        return watched.stream().anyMatch(each -> each.subject == subject);
    }

    private synchronized void add(Watched more) {
        if (!stopped && !isWatched(more.subject)) {
            watched.add(more);
        }
    }

    /**
     * For a thread that owns state and survives a failed task. If the task had no memory, it may have ended at any line, and an event
     * is lost that does not come again: the node fails as if the thread had died. Call it before anything that allocates.
     */
    public static void taskFailed(Throwable cause) {
        current().failIfOutOfMemory(cause);
    }

    /** Pools replace their threads, and those of plug-ins are not essential. So only a lack of memory counts here. */
    @Override
    public void uncaughtException(Thread thread, Throwable cause) {
        failIfOutOfMemory(cause);
        super.uncaughtException(thread, cause);
    }

    private synchronized void failIfOutOfMemory(Throwable cause) {
        if (cause instanceof OutOfMemoryError && failure.isEmpty() && !stopped) {
            failure = outOfMemory;
        }
    }

    /** @param onFailure is called at most once, on the watch's thread, with the reason; the heap may be full then */
    public void startWatching(Consumer<String> onFailure) {
        // Loads the classes that reporting a failure needs, while there is memory for that.
        failIfOutOfMemory(new IllegalStateException());
        Thread.ofPlatform().group(this).daemon().name("thread-watch").start(() -> {
            while (!stopped) {
                Optional<String> found = check();
                if (found.isPresent()) {
                    onFailure.accept(found.get());
                    return;
                }
                LockSupport.parkNanos(POLL_NS);
            }
        });
    }

    /** Ends the watch before the node's parts are closed, and returns why the node has failed, if it has. */
    public synchronized Optional<String> stopWatching() {
        Optional<String> found = check();
        stopped = true;
        watched.clear();
        return found;
    }

    private synchronized Optional<String> check() {
        try {
            for (int i = watched.size() - 1; i >= 0 && failure.isEmpty(); i--) {
                if (watched.get(i).ended.getAsBoolean()) {
                    Watched ended = watched.remove(i);
                    failure = ended.needed.getAsBoolean() ? ended.failure : failure;
                }
            }
        } catch (OutOfMemoryError e) {
            failure = outOfMemory;
        }
        return failure;
    }
}
