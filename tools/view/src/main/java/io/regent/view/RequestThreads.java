package io.regent.view;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.sun.net.httpserver.Filter;
import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads of the admin endpoint. The JDK's server reads each request on the thread that will serve it, so a client
 * that pauses holds one. When too many do, the oldest loses its connection. As a filter, this class learns when a
 * request is complete.
 *
 * <p>Thread-safe.
 */
final class RequestThreads extends Filter implements Executor, AutoCloseable {
    /** A healthy client's request is complete within a round trip or two, so it is never the oldest of so many. */
    static final int MAX_READING = 100;

    /** The server closes a connection whose request finds no thread. */
    static final int MAX_THREADS = 2 * MAX_READING;

    private static final int THREAD_IDLE_SECONDS = 30;

    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            0,
            MAX_THREADS,
            THREAD_IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            Thread.ofPlatform().daemon().name("admin-", 0).factory());

    /** The threads whose requests are incomplete, oldest first. */
    @GuardedBy("this")
    private final SequencedSet<Thread> reading = new LinkedHashSet<>();

    @Override
    public void execute(Runnable exchange) {
        threads.execute(() -> {
            beginReading();
            try {
                exchange.run();
            } finally {
                endReading();
            }
        });
    }

    private synchronized void beginReading() {
        reading.add(Thread.currentThread());
        if (reading.size() > MAX_READING) {
            // The interrupt closes the socket that the thread reads.
            reading.removeFirst().interrupt();
        }
    }

    /** Returns false if the thread was displaced. */
    private synchronized boolean endReading() {
        return reading.remove(Thread.currentThread());
    }

    @Override
    public void doFilter(HttpExchange exchange, Chain chain) throws IOException {
        // No page takes a body. Closing the stream skips it, for which the server would otherwise wait after the
        // response.
        exchange.getRequestBody().close();
        if (!endReading()) {
            throw new IOException("more than " + MAX_READING + " requests are incomplete");
        }
        chain.doFilter(exchange);
    }

    @Override
    public String description() {
        return "Limits the incomplete requests";
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
