package io.regent.broker.client;

import io.regent.common.EssentialThreads;
import io.regent.common.MonotonicTime;
import io.regent.common.WakeUp;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.BrokerNotAvailableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.utils.ExponentialBackoff;
import org.apache.kafka.common.utils.Time;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests to the active controller, one at a time, on one thread.
 *
 * <p>A request is retried until the active controller responds or the request times out: after a broken connection,
 * after NOT_CONTROLLER or STALE_CONTROLLER_EPOCH, and at once when the controller changes meanwhile. So it may take
 * effect twice, and only requests for which that is harmless may be sent: AlterPartition, ElectLeaders and
 * ControlledShutdown are idempotent, a second block of producer ids stays unused, and a second CreateTopics finds that
 * the topic exists.
 *
 * <p>Any thread may send; futures complete on the channel's thread, which must not be blocked.
 */
public final class ControllerChannel implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerChannel.class);

    /** The limit of the queue, far above the few requests that a broker sends its controller at a time. */
    private static final int MAX_QUEUED = 1_000;

    private static final ExponentialBackoff RETRY_BACKOFF = new ExponentialBackoff(5, 2, 100, 0);
    private static final long CLOSE_TIMEOUT_MS = 5_000;

    private final Supplier<Optional<Node>> controller;
    private final Time time;
    private final BlockingSender sender;
    private final BlockingQueue<PendingRequest> queue = new LinkedBlockingQueue<>(MAX_QUEUED);
    private final WakeUp wakeUp = new WakeUp();
    private final Thread thread;
    private volatile boolean closed;

    private record PendingRequest(
            AbstractRequest.Builder<? extends AbstractRequest> request,
            long deadlineMs,
            CompletableFuture<ClientResponse> result) {}

    private static final PendingRequest END =
            new PendingRequest(new ApiVersionsRequest.Builder(), 0, new CompletableFuture<>());

    /**
     * @param name the channel's name, in thread names and in the controller's logs
     * @param controller the controller's current address; called before each attempt, so it must be quick
     * @param timeoutMs the timeout of one attempt (controller.socket.timeout.ms)
     */
    public ControllerChannel(
            String name, OutgoingSecurity security, Supplier<Optional<Node>> controller, int timeoutMs, Time time) {
        this.controller = controller;
        this.time = new MonotonicTime(time);
        this.sender = new BlockingSender(name, security, timeoutMs, time);
        this.thread = new Thread(this::run, name);
        thread.setDaemon(true);
    }

    public void start() {
        EssentialThreads.current().watch(thread);
        thread.start();
    }

    /**
     * Sends a request to the controller.
     *
     * @param timeoutMs the total time for all attempts
     * @return the controller's response; fails with {@link TimeoutException} when no controller responded in time, and
     *     with {@link org.apache.kafka.common.errors.UnsupportedVersionException} when it does not support the request
     */
    public CompletableFuture<ClientResponse> send(
            AbstractRequest.Builder<? extends AbstractRequest> request, long timeoutMs) {
        CompletableFuture<ClientResponse> result = new CompletableFuture<>();
        long nowMs = time.milliseconds();
        long deadlineMs = timeoutMs > Long.MAX_VALUE - nowMs ? Long.MAX_VALUE : nowMs + timeoutMs;
        if (closed || !queue.offer(new PendingRequest(request, deadlineMs, result))) {
            result.completeExceptionally(new BrokerNotAvailableException(
                    closed ? "This broker is shutting down" : "Too many requests are queued for the controller"));
        }
        return result;
    }

    /**
     * Signals that the controller may have changed. A request that waits for the old controller is then sent to the new
     * controller.
     */
    public void controllerChanged() {
        wakeUp.signal();
        sender.wakeup();
    }

    private void run() {
        try {
            while (!closed) {
                serveNext();
            }
        } finally {
            closed = true;
            sender.close();
            failAll();
        }
    }

    /**
     * Serves the next request and catches every failure, because without this thread the broker could never change an
     * ISR again.
     */
    private void serveNext() {
        CompletableFuture<ClientResponse> result = END.result;
        try {
            PendingRequest pending = queue.take();
            result = pending.result;
            serve(pending);
        } catch (Throwable e) {
            LOG.error("A request to the controller failed unexpectedly", e);
            result.completeExceptionally(e);
        }
    }

    private void serve(PendingRequest pending) throws InterruptedException {
        int failures = 0;
        while (!closed && time.milliseconds() < pending.deadlineMs) {
            Optional<Node> target = controller.get();
            if (target.isPresent() && attempt(pending, target.get())) {
                return;
            }
            wakeUp.await(RETRY_BACKOFF.backoff(failures++));
        }
        pending.result.completeExceptionally(new TimeoutException("No controller responded to "
                + pending.request.apiKey() + (closed ? " before the broker shut down" : " in time")));
    }

    /** @return whether the request is complete */
    private boolean attempt(PendingRequest pending, Node target) {
        try {
            ClientResponse response = sender.send(target, pending.request, () -> remainingMs(pending, target));
            Set<Errors> errors = response.responseBody().errorCounts().keySet();
            // A broker that is not the controller refuses ControlledShutdown with the second error.
            if (errors.contains(Errors.NOT_CONTROLLER) || errors.contains(Errors.STALE_CONTROLLER_EPOCH)) {
                LOG.debug("{} is not the controller; retrying {}", target, pending.request.apiKey());
                return false;
            }
            pending.result.complete(response);
            return true;
        } catch (IOException e) {
            LOG.debug("Failed to send {} to controller {}; retrying", pending.request.apiKey(), target, e);
            return false;
        } catch (ApiException e) {
            pending.result.completeExceptionally(e);
            return true;
        }
    }

    private long remainingMs(PendingRequest pending, Node target) {
        boolean another = controller.get().filter(now -> !now.equals(target)).isPresent();
        return closed || another ? 0 : pending.deadlineMs - time.milliseconds();
    }

    private void failAll() {
        PendingRequest pending;
        while ((pending = queue.poll()) != null) {
            pending.result.completeExceptionally(new BrokerNotAvailableException("This broker is shutting down"));
        }
    }

    @Override
    public void close() throws InterruptedException {
        closed = true;
        controllerChanged();
        // Ends a wait for the next request. If the queue is full, there is no such wait.
        queue.offer(END);
        thread.join(CLOSE_TIMEOUT_MS);
    }
}
