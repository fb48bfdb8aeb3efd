package io.regent.broker.client;

import io.regent.common.EssentialThreads;
import io.regent.common.WakeUp;
import java.io.IOException;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.utils.Time;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the requests of an {@link AsyncSender} to one broker, one at a time. Any thread may send, until {@link #stop}
 * is called.
 */
final class SenderThread {
    private static final Logger LOG = LoggerFactory.getLogger(SenderThread.class);
    private static final long RECONNECT_BACKOFF_MS = 50;

    private record Outgoing(
            Node to,
            AbstractRequest.Builder<? extends AbstractRequest> request,
            CompletableFuture<AbstractResponse> response) {}

    private final BlockingSender sender;
    private final Thread thread;
    private final WakeUp wakeUp = new WakeUp();
    /** Stays short, since callers wait for a response before they send the next request. */
    private final Queue<Outgoing> queue = new ConcurrentLinkedQueue<>();

    private volatile boolean stopped;

    private SenderThread(String name, int broker, OutgoingSecurity security, int timeoutMs) {
        SocketSettings sockets = SocketSettings.withBackoff(RECONNECT_BACKOFF_MS);
        this.sender = new BlockingSender(name, security, timeoutMs, sockets, Time.SYSTEM);
        this.thread = Thread.ofPlatform().daemon().name(name + "-to-" + broker).unstarted(this::run);
    }

    static SenderThread start(String name, int broker, OutgoingSecurity security, int timeoutMs) {
        SenderThread started = new SenderThread(name, broker, security, timeoutMs);
        EssentialThreads.current().watch(started.thread, () -> !started.stopped);
        started.thread.start();
        return started;
    }

    /** See {@link AsyncSender#send}. */
    CompletableFuture<AbstractResponse> send(Node to, AbstractRequest.Builder<? extends AbstractRequest> request) {
        CompletableFuture<AbstractResponse> response = new CompletableFuture<>();
        var _ = response.whenComplete((body, failure) -> {
            if (response.isCancelled()) {
                sender.wakeup();
            }
        });
        queue.add(new Outgoing(to, request, response));
        wakeUp.signal();
        return response;
    }

    private void run() {
        while (!stopped) {
            Outgoing next = queue.poll();
            try {
                if (next == null) {
                    wakeUp.await(Long.MAX_VALUE);
                } else if (!next.response.isCancelled()) {
                    exchange(next);
                }
            } catch (Throwable e) {
                // The thread must survive: without it, transactions on that broker would never complete.
                LOG.error("A request to another broker failed unexpectedly; it will be retried", e);
                if (next != null) {
                    next.response.completeExceptionally(e);
                }
            }
        }
        sender.close();
        queue.forEach(outgoing -> outgoing.response.completeExceptionally(shuttingDown()));
    }

    private void exchange(Outgoing outgoing) {
        try {
            ClientResponse response = sender.send(
                    outgoing.to, outgoing.request, () -> (stopped || outgoing.response.isDone()) ? 0 : Long.MAX_VALUE);
            outgoing.response.complete(response.responseBody());
        } catch (IOException | UnsupportedVersionException e) {
            outgoing.response.completeExceptionally(stopped ? shuttingDown() : e);
        }
    }

    static IOException shuttingDown() {
        return new IOException("This broker is shutting down");
    }

    /** Fails all requests and stops the thread, without waiting for it. */
    void stop() {
        stopped = true;
        wakeUp.signal();
        sender.wakeup();
    }

    void awaitStopped(Duration timeout) throws InterruptedException {
        var _ = thread.join(timeout);
    }
}
