package io.regent.broker.client;

import com.google.common.base.Throwables;
import io.regent.broker.time.MonotonicTime;
import io.regent.controller.transport.Handshake;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.ClientRequest;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.utils.LogContext;
import org.apache.kafka.common.utils.Time;
import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/**
 * Sends requests to other brokers one at a time and waits for each response, in versions that the other broker
 * supports. It is the only driver of Kafka's {@link NetworkClient}: all other senders are built on it.
 *
 * <p>One thread owns it; any thread may call {@link #wakeup}, so that a wait checks its {@link Interruption}. It keeps
 * one connection per broker and never retries: after a failure the next request connects again. After a failure of
 * TLS or the login, requests fail at once for a back-off.
 */
public final class BlockingSender implements AutoCloseable {
    private static final int CONNECTIONS_NEVER_IDLE = -1;
    private static final int ONE_IN_FLIGHT = 1;

    /** When to abandon a request, apart from the timeout. */
    @FunctionalInterface
    public interface Interruption {
        Interruption NONE = () -> Long.MAX_VALUE;

        /** The remaining wait in ms; 0 or less to abandon the request now. Called again after every wakeup. */
        long remainingMs();
    }

    /** The {@link Interruption} abandoned the request, which may still take effect. */
    public static final class AbandonedException extends IOException {
        private static final long serialVersionUID = 1L;

        AbandonedException(Node node) {
            super("Stopped waiting for a response from " + node);
        }
    }

    /** TLS or the login has failed this many times in a row, and is not tried again before {@code retryMs}. */
    private record Rejection(String message, int count, long retryMs) {}

    private final Time time;
    private final int timeoutMs;
    private final Metrics metrics;
    private final NetworkClient client;

    /** The last rejection by each broker since a connection to it succeeded. */
    private final Map<Node, Rejection> rejections = new HashMap<>();

    private boolean closed;

    /**
     * @param name the client id
     * @param timeoutMs for one request, including the time to connect
     */
    public BlockingSender(String name, OutgoingSecurity security, int timeoutMs, Time time) {
        this(name, security, timeoutMs, SocketSettings.within(timeoutMs), time);
    }

    public BlockingSender(String name, OutgoingSecurity security, int timeoutMs, SocketSettings sockets, Time source) {
        this.time = new MonotonicTime(source);
        this.timeoutMs = timeoutMs;
        this.metrics = new Metrics(time);
        this.client = newClient(name, security, sockets);
    }

    /** Every connection from this broker to another one is made by a client from here. */
    private NetworkClient newClient(String name, OutgoingSecurity security, SocketSettings sockets) {
        LogContext logContext = new LogContext("[" + name + "] ");
        Selector selector = new Selector(
                NetworkReceive.UNLIMITED,
                CONNECTIONS_NEVER_IDLE,
                metrics,
                time,
                name,
                Map.of(),
                false,
                security.channelBuilder(),
                logContext);
        return new NetworkClient(
                selector,
                new ManualMetadataUpdater(),
                name,
                ONE_IN_FLIGHT,
                sockets.reconnectBackoffMs(),
                sockets.reconnectBackoffMs(),
                Selectable.USE_DEFAULT_BUFFER_SIZE,
                sockets.receiveBufferBytes(),
                timeoutMs,
                sockets.setupTimeoutMs(),
                sockets.setupTimeoutMaxMs(),
                time,
                true,
                new ApiVersions(),
                security.isSecured() ? new OnlyWhenDebugging(name) : logContext,
                MetadataRecoveryStrategy.NONE);
    }

    /** Kafka's client logs an error for every attempt that is rejected. The callers log the first, with the cause. */
    private static final class OnlyWhenDebugging extends LogContext {
        OnlyWhenDebugging(String name) {
            super("[" + name + "] ");
        }

        @Override
        public Logger logger(Class<?> type) {
            Logger logger = super.logger(type);
            return logger.isDebugEnabled() ? logger : NOPLogger.NOP_LOGGER;
        }
    }

    /**
     * Sends and waits.
     *
     * @return the response, with the version of the request
     * @throws IOException when the connection is refused or breaks, or the request times out
     * @throws org.apache.kafka.common.errors.UnsupportedVersionException when the other broker does not support the
     *     request
     */
    public ClientResponse send(
            Node node, AbstractRequest.Builder<? extends AbstractRequest> request, Interruption interruption)
            throws IOException {
        long deadlineMs = time.milliseconds() + timeoutMs;
        connect(node, deadlineMs, interruption);
        ClientRequest sent =
                client.newClientRequest(node.idString(), request, time.milliseconds(), true, timeoutMs, null);
        ClientResponse response = exchange(node, sent, deadlineMs, interruption);
        if (response.versionMismatch() != null) {
            throw response.versionMismatch();
        }
        if (response.wasDisconnected() || !response.hasResponse()) {
            throw new IOException("Connection to " + node + " closed before the response arrived");
        }
        return response;
    }

    private void connect(Node node, long deadlineMs, Interruption interruption) throws IOException {
        // Detects a connection that broke since the last request.
        client.poll(0, time.milliseconds());
        long nowMs = time.milliseconds();
        Rejection last = rejections.get(node);
        if (last != null && nowMs < last.retryMs()) {
            throw new IOException(last.message());
        }
        // Only ready() starts to connect. Calling it again would hide a failure behind a new attempt.
        boolean ready = client.ready(node, nowMs);
        while (!ready) {
            if (client.connectionFailed(node)) {
                throw connectFailure(node);
            }
            // No network event marks the end of a throttle delay.
            poll(node, client.pollDelayMs(node, nowMs), deadlineMs, interruption);
            nowMs = time.milliseconds();
            ready = client.isReady(node, nowMs);
        }
        if (last != null) {
            rejections.remove(node);
        }
    }

    private IOException connectFailure(Node node) {
        String failed = "Connection to " + node + " failed";
        AuthenticationException rejected = client.authenticationException(node);
        if (rejected == null) {
            return new IOException(failed);
        }
        // Otherwise the client would report this exception for later failures too.
        client.close(node.idString());
        String message = failed + ": " + Throwables.getRootCause(rejected).getMessage();
        int count = rejections.containsKey(node) ? rejections.get(node).count() : 0;
        rejections.put(node, new Rejection(message, count + 1, time.milliseconds() + Handshake.BACKOFF.backoff(count)));
        return new IOException(message);
    }

    /** Whether a request would be sent without connecting first, as far as the last one has shown. */
    boolean isConnected(Node node) {
        return client.isReady(node, time.milliseconds());
    }

    private ClientResponse exchange(Node node, ClientRequest request, long deadlineMs, Interruption interruption)
            throws IOException {
        try {
            client.send(request, time.milliseconds());
            while (true) {
                for (ClientResponse response : poll(node, timeoutMs, deadlineMs, interruption)) {
                    if (response.requestHeader().correlationId() == request.correlationId()) {
                        return response;
                    }
                }
            }
        } catch (RuntimeException | Error e) {
            // The connection may still be waiting for this response, and would accept no further request.
            client.disconnect(node.idString());
            throw e;
        }
    }

    private List<ClientResponse> poll(Node node, long maxWaitMs, long deadlineMs, Interruption interruption)
            throws IOException {
        long nowMs = time.milliseconds();
        if (nowMs >= deadlineMs) {
            client.disconnect(node.idString());
            throw new SocketTimeoutException("No response from " + node + " within " + timeoutMs + " ms");
        }
        long remainingMs = interruption.remainingMs();
        if (remainingMs <= 0) {
            // Unlike disconnect(), this does not count as a failure, so the next request need not back off.
            client.close(node.idString());
            throw new AbandonedException(node);
        }
        return client.poll(Math.min(maxWaitMs, Math.min(deadlineMs - nowMs, remainingMs)), nowMs);
    }

    /** Makes a wait check its interruption now. Does nothing after {@link #close}. */
    public synchronized void wakeup() {
        if (!closed) {
            client.wakeup();
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        client.close();
        metrics.close();
    }
}
