package io.regent.admin.connect;

import io.regent.common.ExceptionText;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ByteBufferSend;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.ChannelState;
import org.apache.kafka.common.network.NetworkSend;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.utils.LogContext;
import org.apache.kafka.common.utils.Time;

/** A connection with TLS, a SASL login or both. Kafka's selector performs the handshakes, and renews the login. */
final class SecureConnection implements ToolConnection {

    /** The selector's name for its only connection. */
    private static final String ID = "0";

    /** TLS, ApiVersions, SaslHandshake and two for SCRAM. Each may take as long as a request. */
    private static final int LOGIN_ROUND_TRIPS = 5;

    /** The first handshake of a JVM loads hundreds of classes, which says nothing about the broker. */
    private static final int FIRST_LOGIN_TIMEOUT_MS = 15_000;

    private static final long IDLE_POLL_MS = 60_000;

    private static volatile boolean hasLoggedIn;

    private final Metrics metrics = new Metrics();
    private final Selector selector;
    private final String protocol;
    private final int timeoutMs;

    private volatile boolean closed;

    /** Connects and logs in. */
    @SuppressWarnings("AddressSelection") // Connects to the first address of the host name, as Kafka's clients do.
    SecureConnection(String host, int port, ClientSettings settings, int timeoutMs) throws IOException {
        this.protocol = settings.protocol();
        this.timeoutMs = timeoutMs;
        this.selector = new Selector(
                MAX_RESPONSE_BYTES,
                Selector.NO_IDLE_TIMEOUT_MS,
                metrics,
                Time.SYSTEM,
                "probe",
                Map.of(),
                false,
                channelBuilder(settings),
                new LogContext());
        try {
            int bufferBytes = Selectable.USE_DEFAULT_BUFFER_SIZE;
            selector.connect(ID, new InetSocketAddress(host, port), bufferBytes, bufferBytes);
            awaitLogin();
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    private void awaitLogin() throws IOException {
        long limitMs = (long) LOGIN_ROUND_TRIPS * timeoutMs;
        pollUntil(() -> selector.isChannelReady(ID), hasLoggedIn ? limitMs : Math.max(limitMs, FIRST_LOGIN_TIMEOUT_MS));
        hasLoggedIn = true;
    }

    private static ChannelBuilder channelBuilder(ClientSettings settings) throws IOException {
        try {
            return settings.newChannelBuilder();
        } catch (KafkaException e) {
            throw new IOException(ExceptionText.withCauses(e), e);
        }
    }

    @Override
    public synchronized ByteBuffer exchange(ByteBuffer request) throws IOException {
        if (closed || selector.channel(ID) == null) {
            throw new IOException("the connection is closed");
        }
        selector.send(new NetworkSend(ID, ByteBufferSend.sizePrefixed(request)));
        pollUntil(() -> !selector.completedReceives().isEmpty(), timeoutMs);
        ByteBuffer response = selector.completedReceives().iterator().next().payload();
        selector.clearCompletedReceives();
        return response;
    }

    private void pollUntil(BooleanSupplier done, long limitMs) throws IOException {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(limitMs);
        while (!done.getAsBoolean()) {
            ChannelState ended = selector.disconnected().get(ID);
            if (ended != null) {
                throw new IOException(reason(ended), ended.exception());
            }
            if (closed || Thread.currentThread().isInterrupted()) {
                throw new IOException("interrupted while waiting for the broker");
            }
            long leftMs = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
            if (leftMs <= 0) {
                throw new SocketTimeoutException("no response over " + protocol + " within " + limitMs + " ms");
            }
            selector.poll(leftMs);
        }
    }

    private String reason(ChannelState ended) {
        return switch (ended.state()) {
            case NOT_CONNECTED -> "the connection was refused";
            case AUTHENTICATION_FAILED ->
                (ended.exception() instanceof SslAuthenticationException ? "" : "the login was refused: ")
                        + ExceptionText.withCauses(ended.exception());
            case AUTHENTICATE ->
                "the broker closed the connection during the handshake; check that its listener uses " + protocol
                        + " and that the port is not ZooKeeper's, and see its log";
            default -> "the broker closed the connection";
        };
    }

    @Override
    public synchronized void awaitClose() {
        try {
            while (!closed && selector.channel(ID) != null) {
                selector.poll(IDLE_POLL_MS);
            }
        } catch (IOException e) {
            // A selector that has failed has no connection either.
        }
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        selector.wakeup();
        synchronized (this) {
            selector.close();
            metrics.close();
        }
    }
}
