package io.regent.common;

import com.google.errorprone.annotations.concurrent.GuardedBy;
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
import org.slf4j.Logger;

/**
 * Groups the threads of one node, and watches the threads that the node cannot work without. Thread-safe.
 *
 * <p>A thread inherits its group from its creator, so each component finds its own node's group through
 * {@link #current}, even with several nodes in one JVM. The watch polls for threads that have ended, because the
 * threads of ZooKeeper, Netty and Kafka catch fatal exceptions themselves and never reach an uncaught exception
 * handler. The watch allocates nothing, so it also works when the heap is full.
 *
 * <p>The essential threads are those of the network layer, the ZooKeeper client, the controller, the failure detector,
 * the coordinators and the timers. The replica fetchers and the log cleaner are essential too, since without them
 * replicas would fall behind or the disk would fill. A request handler thread that dies is replaced. A broker that is
 * embedded in an application stops without ending the JVM, and {@code BrokerServer.failure()} returns the reason.
 */
public final class EssentialThreads extends ThreadGroup {
    /** The reason that is reported for an {@link OutOfMemoryError}. */
    public static final String OUT_OF_MEMORY = "it has run out of memory";

    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(250);

    /** Room for threads that start while the group is listed. */
    private static final int SPARE_THREADS = 64;

    /** A group that watches nothing, for components that run outside a node, as in tests and tools. */
    private static final EssentialThreads NONE = new EssentialThreads("no node");

    static {
        var _ = NONE.stopWatching();
    }

    /** @param failure the reason to report. It is allocated in advance, because the heap may be full later */
    private record Watched(Object subject, Optional<String> failure, BooleanSupplier ended, BooleanSupplier needed) {}

    private final Optional<String> outOfMemory = Optional.of(OUT_OF_MEMORY);

    @GuardedBy("this")
    private final List<Watched> watched = new ArrayList<>();

    @GuardedBy("this")
    private Optional<String> failure = Optional.empty();

    private volatile boolean stopped;

    public EssentialThreads(String name) {
        super(name);
    }

    /** Returns the group of the node that the calling thread belongs to. */
    public static EssentialThreads current() {
        return Thread.currentThread().getThreadGroup() instanceof EssentialThreads node ? node : NONE;
    }

    /**
     * Starts the node on a thread of this group, and waits until {@code start} returns. An interrupt of the caller is
     * passed on to that thread, and an exception of {@code start} is rethrown.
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

    /** Watches a thread that the node needs until its shutdown. The thread need not have started yet. */
    public void watch(Thread thread) {
        watch(thread, () -> true);
    }

    /**
     * @param needed whether the node still needs the thread. It must return false before the thread ends on purpose,
     *     and must neither block nor allocate
     */
    public void watch(Thread thread, BooleanSupplier needed) {
        add(new Watched(
                thread,
                Optional.of("its thread " + thread.getName() + " has died"),
                () -> thread.getState() == Thread.State.TERMINATED,
                needed));
    }

    /** Watches a periodic task until it is cancelled. An executor silently stops repeating a task that throws. */
    public void watchPeriodic(String name, Future<?> task) {
        add(new Watched(
                task, Optional.of("its periodic task " + name + " has died"), task::isDone, () -> !task.isCancelled()));
    }

    /**
     * Watches the threads with this name prefix, which a library has just started. Threads that are already watched are
     * not affected.
     */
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

    /** Stops watching a thread that is about to end on purpose. */
    public synchronized void release(Thread thread) {
        watched.removeIf(each -> each.subject == thread);
    }

    /** Whether this thread or task is watched. */
    @SuppressWarnings("ReferenceEquality") // Equal subjects are still watched separately.
    public synchronized boolean isWatched(Object subject) {
        return watched.stream().anyMatch(each -> each.subject == subject);
    }

    private synchronized void add(Watched more) {
        if (!stopped && !isWatched(more.subject)) {
            watched.add(more);
        }
    }

    /**
     * Reports a failed task on a thread that owns state and keeps running. A task that ran out of memory may have
     * stopped at any line and lost an event for good, so the node then fails as if the thread had died. Call this
     * method before allocating anything.
     */
    public static void taskFailed(Throwable cause) {
        current().failIfOutOfMemory(cause);
    }

    /**
     * Runs a task on a thread that must outlive it. A failure goes to {@link #taskFailed}, and is logged as an error.
     */
    public static void runTask(Runnable task, Logger log, String failureMessage) {
        try {
            task.run();
        } catch (Throwable e) {
            taskFailed(e);
            log.error(failureMessage, e);
        }
    }

    /**
     * Fails the node only if it is out of memory. Other exceptions do not count here, because pools replace their
     * threads and the threads of plug-ins are not essential.
     */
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
