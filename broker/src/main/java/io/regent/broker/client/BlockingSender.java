package io.regent.broker.client;

import com.google.common.net.InetAddresses;
import io.regent.broker.protocol.RawRequest;
import io.regent.common.ExceptionText;
import io.regent.common.MonotonicTime;
import io.regent.common.net.Route;
import io.regent.controller.link.transport.Handshake;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Time;

/**
 * Sends requests to other brokers one at a time and waits for each response, in versions that the other broker
 * supports. All other senders are built on it. A request on a busy connection takes one write, one wait and one read.
 *
 * <p>One thread owns it; any thread may call {@link #wakeup}, so that a wait checks its {@link Interruption}. It keeps
 * one connection per broker and never retries: after a failure the next request connects again. After a failure of TLS
 * or the login, requests fail at once for a back-off.
 */
public final class BlockingSender implements AutoCloseable {
    /** A connection that was idle for this long is checked before a request, since the broker may have closed it. */
    private static final long CHECK_AFTER_MS = 2;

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

    /** What is known of one broker at one address. */
    private static final class Peer {
        private final Node node;

        /** The connection to the broker, or null while disconnected. */
        private BlockingConnection connection;

        private long usedMs;

        /** The address of the connection or of the last attempt; empty if the host name was not resolved. */
        private Optional<Route> route = Optional.empty();

        /** The number of consecutive connection attempts that failed in TLS or the login. */
        private int rejections;

        /** The end of the back-off, until which requests fail with {@link #lastFailure}. */
        private long retryMs;

        private String lastFailure = "";

        Peer(Node node) {
            this.node = node;
        }

        boolean isAt(Node other) {
            return node.port() == other.port() && node.host().equals(other.host());
        }

        /** Names the address that was tried, unless the host is that address. */
        @Override
        public String toString() {
            return node
                    + route.filter(tried -> !InetAddresses.isInetAddress(node.host()))
                            .map(tried -> " at " + tried)
                            .orElse("");
        }

        void disconnect() {
            BlockingConnection former = connection;
            connection = null;
            if (former != null) {
                former.close();
            }
        }
    }

    private final String name;
    private final OutgoingSecurity security;
    private final SocketSettings sockets;
    private final Time time;
    private final Waiter waiter;
    private final Map<Integer, Peer> peers = new HashMap<>();

    /**
     * @param name the client id
     * @param timeoutMs how long a request may last without a byte being sent or received
     */
    public BlockingSender(String name, OutgoingSecurity security, int timeoutMs, Time time) {
        this(name, security, timeoutMs, SocketSettings.DEFAULT, time);
    }

    public BlockingSender(String name, OutgoingSecurity security, int timeoutMs, SocketSettings sockets, Time source) {
        this.name = name;
        this.security = security;
        this.sockets = sockets;
        this.time = new MonotonicTime(source);
        this.waiter = new Waiter(time, timeoutMs);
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
        return send(node, request, interruption, ResponseBuffer.onHeap());
    }

    /** Sends a request and waits. The records of the response stay in the given buffer. */
    public ClientResponse send(
            Node node,
            AbstractRequest.Builder<? extends AbstractRequest> request,
            Interruption interruption,
            ResponseBuffer into)
            throws IOException {
        long startMs = time.milliseconds();
        waiter.begin(node, interruption, startMs);
        Peer peer = peer(node);
        BlockingConnection connection = connect(peer, startMs);
        AbstractRequest built = connection.build(request);
        RequestHeader header = connection.nextHeader(built);
        try {
            AbstractResponse response = connection.exchange(header, built, into);
            peer.usedMs = time.milliseconds();
            return new ClientResponse(header, null, node.idString(), startMs, peer.usedMs, false, null, null, response);
        } catch (IOException e) {
            throw failed(peer, e, "ended before the response arrived");
        } catch (RuntimeException | Error e) {
            // Disconnect, because a late response would be mistaken for the response to the next request.
            peer.disconnect();
            throw e;
        }
    }

    /** Sends a request that the broker is known to support, and returns the body of its response. */
    public ByteBuffer send(Node node, RawRequest request) throws IOException {
        long startMs = time.milliseconds();
        waiter.begin(node, Interruption.NONE, startMs);
        Peer peer = peer(node);
        BlockingConnection connection = connect(peer, startMs);
        try {
            return connection.exchange(request);
        } catch (IOException | RuntimeException e) {
            throw failed(peer, e, "ended before the response arrived");
        }
    }

    private Peer peer(Node node) {
        Peer peer = peers.get(node.id());
        if (peer == null || !peer.isAt(node)) {
            if (peer != null) {
                peer.disconnect();
            }
            peer = new Peer(node);
            peers.put(node.id(), peer);
        }
        return peer;
    }

    private BlockingConnection connect(Peer peer, long nowMs) throws IOException {
        if (nowMs < peer.retryMs) {
            throw new IOException(peer.lastFailure);
        }
        if (peer.connection != null && nowMs - peer.usedMs >= CHECK_AFTER_MS && !peer.connection.isOpen()) {
            peer.disconnect();
        }
        try {
            if (peer.connection == null) {
                open(peer);
            } else {
                peer.connection.renewLoginIfDue();
            }
            return peer.connection;
        } catch (SSLException | AuthenticationException e) {
            IOException failure = failed(peer, e, "failed");
            peer.retryMs = time.milliseconds() + Handshake.BACKOFF.backoff(peer.rejections++);
            throw failure;
        } catch (IOException | KafkaException e) {
            throw failed(peer, e, "failed");
        } catch (RuntimeException | Error e) {
            peer.disconnect();
            throw e;
        }
    }

    private void open(Peer peer) throws IOException {
        peer.route = Optional.empty();
        Route route = waiter.await(sockets.resolver().route(peer.node.host(), peer.node.port()));
        peer.route = Optional.of(route);
        try {
            peer.connection =
                    new BlockingConnection(name, SocketLink.connect(route, sockets, security.setupTimeouts(), waiter));
            peer.connection.handshake(peer.node, security);
        } catch (IOException | KafkaException e) {
            if (!(e instanceof AbandonedException)) {
                route.failed();
            }
            throw e;
        }
        peer.rejections = 0;
    }

    /** Closes the connection, and starts the back-off unless the caller gave up. */
    private IOException failed(Peer peer, Exception cause, String what) {
        peer.disconnect();
        if (cause instanceof AbandonedException abandoned) {
            return abandoned;
        }
        peer.lastFailure = "Connection to " + peer + " " + what + ": " + ExceptionText.ofRootCause(cause);
        peer.retryMs = time.milliseconds() + sockets.reconnectBackoffMs();
        return new IOException(peer.lastFailure, cause);
    }

    /** Whether the connection to this broker was still open after the last request. */
    boolean isConnected(Node node) {
        Peer peer = peers.get(node.id());
        return peer != null && peer.connection != null && peer.isAt(node);
    }

    /** Whether a part of the awaited response has arrived. An {@link Interruption} may ask this. */
    public boolean isReceiving() {
        return waiter.isReceiving();
    }

    /** Makes a wait check its interruption now. Does nothing after {@link #close}. */
    public void wakeup() {
        waiter.wakeup();
    }

    @Override
    public void close() {
        peers.values().forEach(Peer::disconnect);
        waiter.close();
    }
}
