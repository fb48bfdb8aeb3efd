package io.regent.broker.network;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the handler for one {@link TrafficClass}, on threads that exist only while they are needed.
 *
 * <p>At most {@code queued.max.requests} requests wait for a thread. A connection that finds the queue full is parked,
 * and resumed when a thread has taken a request. Each connection is parked at most once at a time. Any thread may call
 * it; it never blocks.
 */
final class RequestDispatcher {
    private static final Logger LOG = LoggerFactory.getLogger(RequestDispatcher.class);
    private static final long IDLE_THREAD_SECONDS = 60;
    private static final long CLOSE_TIMEOUT_MS = 5_000;

    private final TrafficClass traffic;
    private final RequestHandler handler;
    private final int maxQueued;
    private final ThreadPoolExecutor threads;
    private final AtomicInteger queued = new AtomicInteger();
    private final LongAdder busyNanos = new LongAdder();
    private final Queue<Connection> parked = new ConcurrentLinkedQueue<>();

    RequestDispatcher(TrafficClass traffic, RequestHandler handler, int maxQueued) {
        this.traffic = traffic;
        this.handler = handler;
        this.maxQueued = maxQueued;
        this.threads = new ThreadPoolExecutor(
                1,
                1,
                IDLE_THREAD_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                new DefaultThreadFactory("request-handler-" + traffic.name().toLowerCase(Locale.ROOT), true));
        threads.allowCoreThreadTimeOut(true);
    }

    /** Changes the number of handler threads; surplus threads end after their current request. */
    synchronized void resize(int ioThreads) {
        if (ioThreads > threads.getMaximumPoolSize()) {
            threads.setMaximumPoolSize(ioThreads);
            threads.setCorePoolSize(ioThreads);
        } else {
            threads.setCorePoolSize(ioThreads);
            threads.setMaximumPoolSize(ioThreads);
        }
    }

    /** False when the queue is full; the connection's {@code resume} is then called once there is room. */
    boolean submit(Exchange exchange) {
        if (queued.incrementAndGet() > maxQueued) {
            queued.decrementAndGet();
            parked.add(exchange.connection());
            // If the queue got room between the check and the parking, nobody else would resume the connection.
            if (queued.get() < maxQueued) {
                resumeOne();
            }
            return false;
        }
        try {
            threads.execute(() -> run(exchange));
        } catch (RejectedExecutionException closed) {
            queued.decrementAndGet();
        }
        return true;
    }

    /** Resumes the connection that has been parked longest, if any. */
    void resumeOne() {
        Connection connection = parked.poll();
        while (connection != null && !connection.resume(this)) {
            connection = parked.poll();
        }
    }

    int queued() {
        return queued.get();
    }

    /** How long all threads together have been busy since the start. */
    long busyNanos() {
        return busyNanos.sum();
    }

    private void run(Exchange exchange) {
        queued.decrementAndGet();
        resumeOne();
        run(exchange, () -> handle(exchange));
        LockSupport.parkNanos(traffic.pauseNs(exchange.handledNanos(), queued.get()));
    }

    /** A request stays in progress until its continuation returns. */
    private void run(Exchange exchange, Runnable step) {
        exchange.handlingStarted();
        try {
            step.run();
        } finally {
            busyNanos.add(exchange.handlingEnded());
            exchange.takeContinuation().ifPresentOrElse(continuation -> continueLater(exchange, continuation), () -> {
                exchange.releaseMemory();
                exchange.connection().handlerReturned(exchange);
            });
        }
    }

    private void continueLater(Exchange exchange, Exchange.Continuation continuation) {
        var unused = continuation.awaited().whenComplete((done, failure) -> {
            try {
                threads.execute(() -> run(exchange, continuation.work()));
            } catch (RejectedExecutionException closed) {
                LOG.debug("Dropped the continuation of a request: the server is closed");
            }
        });
    }

    private void handle(Exchange exchange) {
        Request request;
        try {
            request = exchange.parse();
        } catch (Throwable unreadable) {
            exchange.disconnect(unreadable.getMessage());
            return;
        }
        try {
            handler.handle(request);
        } catch (Throwable e) {
            // Errors need a response too, or this connection would hang forever.
            request.fail(e);
        }
    }

    /**
     * Drops queued requests and takes no more. It interrupts no thread: an interrupt
     * closes the file channel of a thread that reads or writes a log.
     */
    void stop() {
        threads.getQueue().clear();
        threads.shutdown();
    }

    /** Waits a bounded time for the requests being handled. */
    void awaitStopped() {
        try {
            if (!threads.awaitTermination(CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
                LOG.warn(
                        "Requests are still in progress after {} ms; continuing the shutdown without waiting for them",
                        CLOSE_TIMEOUT_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
