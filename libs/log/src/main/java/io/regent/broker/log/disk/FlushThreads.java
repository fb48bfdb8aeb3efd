package io.regent.broker.log.disk;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Creates threads for flushes, which may take long and so must not use the broker's scheduler. */
public final class FlushThreads {
    private static final long IDLE_SECONDS = 10;

    private FlushThreads() {}

    /**
     * Returns an executor whose threads exist only while there is work, so it needs no shutdown. Its queue has no
     * limit: a caller submits at most one task for each log.
     */
    public static Executor create(String name, int maxThreads) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                maxThreads,
                maxThreads,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform().daemon().name(name + "-", 0).factory());
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }
}
