package io.regent.broker.client;

import io.regent.broker.time.MonotonicTime;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.List;
import org.apache.kafka.clients.ClientRequest;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.utils.Time;

/**
 * Sends requests to other brokers one at a time and waits for each answer, in versions that the other broker supports.
 *
 * <p>One thread owns it; any thread may call {@link #wakeup}, so that a wait checks its {@link Interruption}. It keeps
 * one connection per broker and never retries: after a failure the next request connects again.
 */
public final class BlockingSender implements AutoCloseable {
    private static final long RECONNECT_AT_ONCE = 0;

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
            super("Gave up waiting for an answer of " + node);
        }
    }

    private final Time time;
    private final int timeoutMs;
    private final Metrics metrics;
    private final NetworkClient client;
    private boolean closed;

    /**
     * @param name of the client in the other broker's logs
     * @param timeoutMs for connecting and for each answer
     */
    public BlockingSender(String name, ListenerName listener, int timeoutMs, Time time) {
        this(name, listener, timeoutMs, SocketSettings.within(timeoutMs), time);
    }

    public BlockingSender(String name, ListenerName listener, int timeoutMs, SocketSettings sockets, Time source) {
        this.time = new MonotonicTime(source);
        this.timeoutMs = timeoutMs;
        this.metrics = new Metrics(time);
        this.client = NetworkClients.create(name, listener, timeoutMs, RECONNECT_AT_ONCE, sockets, time, metrics);
    }

    /**
     * Sends and waits.
     *
     * @return the answer with the version it came in
     * @throws IOException when the connection is refused or breaks, or no answer comes in time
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
        try {
            client.send(sent, time.milliseconds());
            while (true) {
                for (ClientResponse response : poll(node, deadlineMs, interruption)) {
                    if (response.requestHeader().correlationId() == sent.correlationId()) {
                        return checked(node, response);
                    }
                }
            }
        } catch (RuntimeException | Error e) {
            // The connection may still wait for this answer, and would take no further request.
            client.disconnect(node.idString());
            throw e;
        }
    }

    /** As {@link #send}, giving the body. */
    public <T extends AbstractResponse> T call(
            Node node, AbstractRequest.Builder<? extends AbstractRequest> request, Class<T> responseType)
            throws IOException {
        return responseType.cast(send(node, request, Interruption.NONE).responseBody());
    }

    private void connect(Node node, long deadlineMs, Interruption interruption) throws IOException {
        // Detects a connection that broke since the last request.
        client.poll(0, time.milliseconds());
        if (client.ready(node, time.milliseconds())) {
            return;
        }
        do {
            poll(node, deadlineMs, interruption);
            // Checked before the next ready(), which would connect again.
            if (client.connectionFailed(node)) {
                throw new IOException("Connection to " + node + " failed");
            }
        } while (!client.isReady(node, time.milliseconds()));
    }

    private List<ClientResponse> poll(Node node, long deadlineMs, Interruption interruption) throws IOException {
        long nowMs = time.milliseconds();
        if (nowMs >= deadlineMs) {
            client.disconnect(node.idString());
            throw new SocketTimeoutException("No answer of " + node + " within " + timeoutMs + " ms");
        }
        long remainingMs = interruption.remainingMs();
        if (remainingMs <= 0) {
            client.disconnect(node.idString());
            throw new AbandonedException(node);
        }
        return client.poll(Math.min(deadlineMs - nowMs, remainingMs), nowMs);
    }

    private static ClientResponse checked(Node node, ClientResponse response) throws IOException {
        if (response.versionMismatch() != null) {
            throw response.versionMismatch();
        }
        if (response.wasDisconnected() || !response.hasResponse()) {
            throw new IOException("Connection to " + node + " broke before the answer came");
        }
        return response;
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
