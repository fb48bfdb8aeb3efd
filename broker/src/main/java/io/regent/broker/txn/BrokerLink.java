package io.regent.broker.txn;

import io.regent.broker.replica.fetcher.PeerClients;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.clients.ClientRequest;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.utils.Time;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests to other brokers, one at a time to each, on one thread.
 *
 * <p>Any thread may send. Futures complete on the link's thread, which must not be blocked. Nothing is sent twice.
 */
final class BrokerLink implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerLink.class);

    private static final long RECONNECT_BACKOFF_MS = 50;
    private static final long CLOSE_PATIENCE_MS = 5_000;

    private record Outgoing(
            Node to,
            AbstractRequest.Builder<? extends AbstractRequest> request,
            long deadlineMs,
            CompletableFuture<AbstractResponse> answer) {}

    private final int timeoutMs;
    private final Time time;
    private final Metrics metrics;
    private final NetworkClient client;
    private final ConcurrentLinkedQueue<Outgoing> inbox = new ConcurrentLinkedQueue<>();
    private final List<Outgoing> unsent = new ArrayList<>();
    private final Thread thread;
    private volatile boolean closed;

    /**
     * @param name of the client in the other brokers' logs, and of the thread
     * @param timeoutMs for connecting and for each answer
     */
    BrokerLink(String name, ListenerName listener, int timeoutMs, Time time) {
        this.timeoutMs = timeoutMs;
        this.time = time;
        this.metrics = new Metrics(time);
        this.client = PeerClients.create(name, listener, timeoutMs, RECONNECT_BACKOFF_MS, time, metrics);
        this.thread = Thread.ofPlatform().daemon().name(name).unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    /**
     * Sends a request.
     *
     * @return the answer. It fails with an {@link IOException} when the broker cannot be reached or the connection
     *     breaks, with a {@link TimeoutException}, and with {@link
     *     org.apache.kafka.common.errors.UnsupportedVersionException} when the other broker does not know the request
     */
    CompletableFuture<AbstractResponse> send(Node to, AbstractRequest.Builder<? extends AbstractRequest> request) {
        Outgoing outgoing = new Outgoing(to, request, time.milliseconds() + timeoutMs, new CompletableFuture<>());
        inbox.add(outgoing);
        wakeUp();
        if (closed) {
            failAll();
        }
        return outgoing.answer;
    }

    /** The client is closed after {@link #closed} is set, and must not be called then. */
    private synchronized void wakeUp() {
        if (!closed) {
            client.wakeup();
        }
    }

    private void run() {
        while (!closed) {
            try {
                sendWhatCanBe();
                client.poll(pauseMs(), time.milliseconds());
            } catch (Throwable e) {
                // Without this thread no transaction would end any more.
                LOG.error("Requests to other brokers failed", e);
            }
        }
        synchronized (this) {
            client.close();
        }
        metrics.close();
        unsent.forEach(outgoing -> outgoing.answer.completeExceptionally(closedError()));
        failAll();
    }

    private long pauseMs() {
        return unsent.isEmpty() ? timeoutMs : Math.min(timeoutMs, RECONNECT_BACKOFF_MS);
    }

    private void sendWhatCanBe() {
        for (Outgoing next = inbox.poll(); next != null; next = inbox.poll()) {
            unsent.add(next);
        }
        long nowMs = time.milliseconds();
        for (Iterator<Outgoing> all = unsent.iterator(); all.hasNext(); ) {
            Outgoing outgoing = all.next();
            if (client.ready(outgoing.to, nowMs)) {
                all.remove();
                send(outgoing, nowMs);
            } else if (client.connectionFailed(outgoing.to)) {
                all.remove();
                outgoing.answer.completeExceptionally(new IOException("Connection to " + outgoing.to + " failed"));
            } else if (outgoing.deadlineMs <= nowMs) {
                all.remove();
                outgoing.answer.completeExceptionally(new TimeoutException("No connection to " + outgoing.to));
            }
        }
    }

    private void send(Outgoing outgoing, long nowMs) {
        ClientRequest request = client.newClientRequest(
                outgoing.to.idString(),
                outgoing.request,
                nowMs,
                true,
                timeoutMs,
                response -> answered(outgoing, response));
        client.send(request, nowMs);
    }

    private static void answered(Outgoing outgoing, ClientResponse response) {
        if (response.versionMismatch() != null) {
            outgoing.answer.completeExceptionally(response.versionMismatch());
        } else if (response.hasResponse()) {
            outgoing.answer.complete(response.responseBody());
        } else {
            outgoing.answer.completeExceptionally(
                    new IOException("Connection to " + outgoing.to + " broke before the answer came"));
        }
    }

    private void failAll() {
        for (Outgoing next = inbox.poll(); next != null; next = inbox.poll()) {
            next.answer.completeExceptionally(closedError());
        }
    }

    private static IOException closedError() {
        return new IOException("This broker shuts down");
    }

    @Override
    public void close() throws InterruptedException {
        synchronized (this) {
            if (!closed) {
                // In this order, or the thread may wake up, find nothing to do and wait again.
                closed = true;
                client.wakeup();
            }
        }
        thread.join(CLOSE_PATIENCE_MS);
    }
}
