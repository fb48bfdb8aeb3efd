package io.regent.broker.client;

import io.regent.broker.time.MonotonicTime;
import io.regent.controller.threads.EssentialThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.utils.Time;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection of a {@link AsyncSender} to one broker, and the thread that sends its requests one at a time.
 *
 * <p>Any thread may send, until {@link #stop} is called.
 */
final class SenderThread {
    private static final Logger LOG = LoggerFactory.getLogger(SenderThread.class);
    private static final Time TIME = new MonotonicTime(Time.SYSTEM);
    private static final long RECONNECT_BACKOFF_MS = 50;

    private record Outgoing(
            Node to,
            AbstractRequest.Builder<? extends AbstractRequest> request,
            long deadlineMs,
            CompletableFuture<AbstractResponse> response) {}

    private final int timeoutMs;
    private final Metrics metrics = new Metrics(TIME);
    private final NetworkClient client;
    private final Thread thread;
    /** Short, since callers wait for a response before they send the next request. */
    private final Queue<Outgoing> queue = new ConcurrentLinkedQueue<>();

    private volatile boolean stopped;

    private SenderThread(String name, int broker, ListenerName listener, int timeoutMs) {
        this.timeoutMs = timeoutMs;
        this.client = NetworkClients.create(name, listener, timeoutMs, RECONNECT_BACKOFF_MS, TIME, metrics);
        this.thread = Thread.ofPlatform().daemon().name(name + "-to-" + broker).unstarted(this::run);
    }

    static SenderThread start(String name, int broker, ListenerName listener, int timeoutMs) {
        SenderThread connection = new SenderThread(name, broker, listener, timeoutMs);
        EssentialThreads.current().watch(connection.thread, () -> !connection.stopped);
        connection.thread.start();
        return connection;
    }

    /** As {@link AsyncSender#send}. */
    CompletableFuture<AbstractResponse> send(Node to, AbstractRequest.Builder<? extends AbstractRequest> request) {
        CompletableFuture<AbstractResponse> response = new CompletableFuture<>();
        var unused = response.whenComplete((body, failure) -> {
            if (response.isCancelled()) {
                wakeUp();
            }
        });
        queue.add(new Outgoing(to, request, TIME.milliseconds() + timeoutMs, response));
        wakeUp();
        return response;
    }

    /** The client is closed after {@link #stopped} is set, and must not be called then. */
    private synchronized void wakeUp() {
        if (!stopped) {
            client.wakeup();
        }
    }

    private void run() {
        while (!stopped) {
            Outgoing next = queue.poll();
            try {
                if (next == null) {
                    poll(timeoutMs);
                } else {
                    exchange(next);
                }
            } catch (Throwable e) {
                // Without this thread no transaction would end any more.
                LOG.error("A request to another broker failed unexpectedly; its sender retries it", e);
                if (next != null) {
                    next.response.completeExceptionally(e);
                }
            }
        }
        synchronized (this) {
            client.close();
        }
        metrics.close();
        queue.forEach(outgoing -> outgoing.response.completeExceptionally(shuttingDown()));
    }

    private void exchange(Outgoing outgoing) {
        boolean sent = false;
        while (!outgoing.response.isDone()) {
            long nowMs = TIME.milliseconds();
            if (stopped) {
                outgoing.response.completeExceptionally(shuttingDown());
            } else if (sent) {
                // The client ends the request after the timeout.
                poll(timeoutMs);
            } else if (client.ready(outgoing.to, nowMs)) {
                transmit(outgoing, nowMs);
                sent = true;
            } else if (client.connectionFailed(outgoing.to) || outgoing.deadlineMs <= nowMs) {
                outgoing.response.completeExceptionally(new IOException("Cannot connect to " + outgoing.to));
            } else {
                poll(RECONNECT_BACKOFF_MS);
            }
        }
        if (outgoing.response.isCancelled()) {
            client.close(outgoing.to.idString());
        }
    }

    private void poll(long waitMs) {
        client.poll(waitMs, TIME.milliseconds());
    }

    private void transmit(Outgoing outgoing, long nowMs) {
        client.send(
                client.newClientRequest(
                        outgoing.to.idString(),
                        outgoing.request,
                        nowMs,
                        true,
                        timeoutMs,
                        response -> complete(outgoing, response)),
                nowMs);
    }

    private static void complete(Outgoing outgoing, ClientResponse response) {
        if (response.versionMismatch() != null) {
            outgoing.response.completeExceptionally(response.versionMismatch());
        } else if (response.hasResponse()) {
            outgoing.response.complete(response.responseBody());
        } else {
            outgoing.response.completeExceptionally(
                    new IOException("The connection to " + outgoing.to + " closed before the response arrived"));
        }
    }

    static IOException shuttingDown() {
        return new IOException("This broker is shutting down");
    }

    /** Fails all requests and ends the thread, without waiting for it. */
    synchronized void stop() {
        if (!stopped) {
            // In this order, or the thread may wake up, find nothing to do and wait again.
            stopped = true;
            client.wakeup();
        }
    }

    void awaitStopped(Duration timeout) throws InterruptedException {
        var unused = thread.join(timeout);
    }
}
