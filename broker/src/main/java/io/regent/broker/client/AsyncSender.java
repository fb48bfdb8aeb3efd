package io.regent.broker.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.regent.common.MonotonicTime;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Timer;

/**
 * Sends requests to other brokers without blocking the caller. Each broker gets its own {@link SenderThread} with its
 * first request, since connecting resolves a host name, which blocks.
 *
 * <p>Any thread may send. Futures complete on a sender thread, which must not be blocked. Nothing is sent twice.
 */
public final class AsyncSender implements AutoCloseable {
    /** The total time that closing waits for all sender threads. */
    private static final long CLOSE_TIMEOUT_MS = 5_000;

    private final String name;
    private final OutgoingSecurity security;
    private final int timeoutMs;

    @GuardedBy("this")
    private final Map<Integer, SenderThread> threads = new HashMap<>();

    @GuardedBy("this")
    private boolean closed;

    /**
     * @param name the client id, and the prefix of the threads' names
     * @param timeoutMs for connecting and for each response
     */
    public AsyncSender(String name, OutgoingSecurity security, int timeoutMs) {
        this.name = name;
        this.security = security;
        this.timeoutMs = timeoutMs;
    }

    /**
     * Sends a request. Cancelling the returned future withdraws it, by closing the connection if it is in flight.
     *
     * @return the response. It fails with an {@link IOException} when the broker cannot be reached or the connection
     *     breaks, and with {@link org.apache.kafka.common.errors.UnsupportedVersionException} when the other broker
     *     does not support the request
     */
    public synchronized CompletableFuture<AbstractResponse> send(
            Node to, AbstractRequest.Builder<? extends AbstractRequest> request) {
        if (closed) {
            return CompletableFuture.failedFuture(SenderThread.shuttingDown());
        }
        try {
            return threads.computeIfAbsent(to.id(), id -> SenderThread.start(name, id, security, timeoutMs))
                    .send(to, request);
        } catch (KafkaException e) {
            return CompletableFuture.failedFuture(new IOException("Cannot create a client for " + to, e));
        }
    }

    @Override
    public void close() throws InterruptedException {
        List<SenderThread> all;
        synchronized (this) {
            closed = true;
            all = List.copyOf(threads.values());
        }
        all.forEach(SenderThread::stop);
        Timer timer = new MonotonicTime(Time.SYSTEM).timer(CLOSE_TIMEOUT_MS);
        for (SenderThread thread : all) {
            timer.update();
            thread.awaitStopped(Duration.ofMillis(timer.remainingMs()));
        }
    }
}
