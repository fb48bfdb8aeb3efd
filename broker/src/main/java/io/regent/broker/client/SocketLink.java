package io.regent.broker.client;

import io.regent.common.net.Route;
import io.regent.common.net.SetupTimeouts;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLEngine;

/** A TCP connection. */
final class SocketLink implements Link {
    private final SocketChannel channel;
    private final SelectionKey key;
    private final Waiter waiter;

    /** Whether the last read left room in its buffer, so that another one is of no use before a wait. */
    private boolean drained = true;

    private SocketLink(SocketChannel channel, Route route, Waiter waiter) throws IOException {
        this.channel = channel;
        this.key = waiter.register(channel, route);
        this.waiter = waiter;
    }

    static SocketLink connect(Route route, SocketSettings settings, SetupTimeouts timeouts, Waiter waiter)
            throws IOException {
        SocketChannel channel = SocketChannel.open();
        try {
            channel.configureBlocking(false);
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
            if (settings.receiveBufferBytes() > 0) {
                channel.setOption(StandardSocketOptions.SO_RCVBUF, settings.receiveBufferBytes());
            }
            SocketLink link = new SocketLink(channel, route, waiter);
            channel.connect(route.address());
            link.awaitAcceptance(route, route.timeoutMs(timeouts));
            route.connected();
            return link;
        } catch (IOException | RuntimeException | Error e) {
            waiter.release(channel);
            throw e;
        }
    }

    private void awaitAcceptance(Route route, long timeoutMs) throws IOException {
        long leftMs = timeoutMs;
        while (!channel.finishConnect()) {
            if (leftMs <= 0) {
                route.timedOut();
                throw new SocketTimeoutException("not accepted within " + timeoutMs + " ms");
            }
            if (!waiter.await(key, SelectionKey.OP_CONNECT, Math.min(leftMs, Route.CHECK_MS))) {
                Waiter.requireCurrent(route);
                leftMs -= Route.CHECK_MS;
            }
        }
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            if (writeNow(bytes) == 0) {
                waiter.await(key, SelectionKey.OP_WRITE);
            }
        }
    }

    /** Writes what the socket takes without a wait. */
    private int writeNow(ByteBuffer bytes) throws IOException {
        int count = channel.write(bytes);
        if (count > 0) {
            waiter.onSent();
        }
        return count;
    }

    @Override
    public void read(ByteBuffer into) throws IOException {
        do {
            if (drained) {
                waiter.await(key, SelectionKey.OP_READ);
            }
        } while (readNow(into) == 0);
    }

    /** Reads what has arrived, which may be nothing. */
    private int readNow(ByteBuffer into) throws IOException {
        int count = channel.read(into);
        if (count < 0) {
            throw closedByBroker();
        }
        if (count > 0) {
            waiter.onReceived();
        }
        drained = into.hasRemaining();
        return count;
    }

    static EOFException closedByBroker() {
        return new EOFException("the broker closed the connection");
    }

    /** The link that replaces this one, before its handshake. */
    TlsLink withTls(SSLEngine engine) throws IOException {
        return new TlsLink(key, engine, waiter);
    }

    /**
     * Whether the peer has neither closed the connection nor sent anything. If not, the connection cannot be used any
     * more.
     */
    boolean isQuiet() {
        try {
            return readNow(ByteBuffer.allocate(1)) == 0;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void close() {
        waiter.release(channel);
    }
}
