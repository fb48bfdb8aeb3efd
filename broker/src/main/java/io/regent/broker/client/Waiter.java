package io.regent.broker.client;

import io.regent.broker.client.BlockingSender.AbandonedException;
import io.regent.broker.client.BlockingSender.Interruption;
import io.regent.common.net.Route;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;

/**
 * Waits for the sockets of one sender, within the limits of its present request. Other threads may only call
 * {@link #wakeup}.
 */
final class Waiter implements AutoCloseable {
    /**
     * How long a connection may be silent before its host's name is looked up again. A host that vanishes closes no
     * connection, and its broker may be back at another address.
     */
    private static final long SILENCE_MS = 2_000;

    private final Selector selector;
    private final Time time;
    private final int timeoutMs;

    private Node node = Node.noNode();
    private Interruption interruption = Interruption.NONE;
    private long deadlineMs;

    /** Whether bytes have moved since the last wait, which starts the timeout again. */
    private boolean progressed;

    private boolean receiving;

    /** The only key with an interest. It keeps it between requests, since a change costs a system call. */
    private SelectionKey watched;

    Waiter(Time time, int timeoutMs) {
        this.time = time;
        this.timeoutMs = timeoutMs;
        try {
            this.selector = Selector.open();
        } catch (IOException e) {
            throw new KafkaException("Cannot open a selector", e);
        }
    }

    /** Starts the timeout of a request. */
    void begin(Node to, Interruption until, long nowMs) {
        node = to;
        interruption = until;
        deadlineMs = nowMs + timeoutMs;
        progressed = false;
        receiving = false;
    }

    void onSent() {
        progressed = true;
        receiving = false;
    }

    void onReceived() {
        progressed = true;
        receiving = true;
    }

    /** Whether bytes have arrived since the last ones were sent. */
    boolean isReceiving() {
        return receiving;
    }

    SelectionKey register(SocketChannel channel, Route route) throws IOException {
        return channel.register(selector, 0, route);
    }

    /** Waits for the look-up of a host name. */
    Route await(CompletableFuture<Route> lookUp) throws IOException {
        if (!lookUp.isDone()) {
            unwatch();
            var _ = lookUp.whenComplete((route, failure) -> wakeup());
        }
        while (!lookUp.isDone()) {
            selector.select(ready -> {}, remainingMs(time.milliseconds()));
        }
        try {
            return lookUp.join();
        } catch (CompletionException e) {
            throw new IOException(e.getCause());
        }
    }

    void await(SelectionKey key, int operation) throws IOException {
        while (!await(key, operation, SILENCE_MS)) {
            requireCurrent((Route) key.attachment());
        }
    }

    static void requireCurrent(Route route) throws SocketTimeoutException {
        if (route.isObsolete()) {
            throw new SocketTimeoutException("no response, and the host has another address now");
        }
    }

    private void unwatch() {
        if (watched != null && watched.isValid()) {
            watched.interestOps(0);
        }
    }

    /**
     * @return false if the socket is not ready after {@code maxWaitMs}
     * @throws IOException when the request has timed out or is abandoned
     */
    boolean await(SelectionKey key, int operation, long maxWaitMs) throws IOException {
        if (!key.equals(watched)) {
            unwatch();
        }
        watched = key.interestOps(operation);
        long startMs = time.milliseconds();
        if (progressed) {
            progressed = false;
            deadlineMs = startMs + timeoutMs;
        }
        for (long nowMs = startMs; nowMs - startMs < maxWaitMs; nowMs = time.milliseconds()) {
            if (selector.select(ready -> {}, Math.min(remainingMs(nowMs), maxWaitMs - (nowMs - startMs))) > 0) {
                return true;
            }
        }
        return false;
    }

    private long remainingMs(long nowMs) throws IOException {
        if (nowMs >= deadlineMs) {
            throw new SocketTimeoutException("no response within " + timeoutMs + " ms");
        }
        long allowedMs = interruption.remainingMs();
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("the thread was interrupted");
        }
        if (allowedMs <= 0) {
            throw new AbandonedException(node);
        }
        return Math.min(deadlineMs - nowMs, allowedMs);
    }

    /** Closes the socket at once: a registered one stays open until the next selection. */
    void release(SocketChannel channel) {
        Utils.closeQuietly(channel, "connection to a broker");
        Utils.closeQuietly(() -> selector.selectNow(ready -> {}), "key of a connection to a broker");
    }

    /** Does nothing after {@link #close}. */
    synchronized void wakeup() {
        if (selector.isOpen()) {
            selector.wakeup();
        }
    }

    @Override
    public synchronized void close() {
        Utils.closeQuietly(selector, "selector");
    }
}
