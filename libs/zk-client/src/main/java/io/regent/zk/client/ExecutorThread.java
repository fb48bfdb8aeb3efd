package io.regent.zk.client;

import io.regent.common.EssentialThreads;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@link SessionThread} over an executor with one thread.
 *
 * <p>This is not the event thread of ZooKeeper's client, which must never block. Tasks submitted after {@link #close}
 * are dropped. An exception in a task is logged and does not affect later tasks.
 */
final class ExecutorThread implements SessionThread, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SessionThread.class);

    private final ScheduledThreadPoolExecutor executor;

    ExecutorThread(String name) {
        executor = new ScheduledThreadPoolExecutor(
                1, Thread.ofPlatform().daemon().name(name).factory(), new ThreadPoolExecutor.DiscardPolicy());
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        executor.setRemoveOnCancelPolicy(true);
    }

    @Override
    public void execute(Runnable task) {
        executor.execute(() -> run(task));
    }

    @Override
    public void schedule(long delayMs, Runnable task) {
        var _ = executor.schedule(() -> run(task), delayMs, TimeUnit.MILLISECONDS);
    }

    @Override
    public long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public long timeOfDayMs() {
        return System.currentTimeMillis();
    }

    private static void run(Runnable task) {
        EssentialThreads.runTask(task, LOG, "Unexpected error on the ZooKeeper session's thread");
    }

    /**
     * Stops the thread once the tasks that are already due have run. Tasks that are scheduled for later are dropped.
     */
    @Override
    public void close() {
        executor.shutdown();
    }
}
