package io.regent.broker.client;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.Node;

/** A TCP connection. */
final class SocketLink implements Link {
    private final SocketChannel channel;
    private final SelectionKey key;
    private final Waiter waiter;

    /** Whether the last read left room in its buffer, so that another one is of no use before a wait. */
    private boolean drained = true;

    private SocketLink(SocketChannel channel, Waiter waiter) throws IOException {
        this.channel = channel;
        this.key = waiter.register(channel);
        this.waiter = waiter;
    }

    /** @param failures of the attempts just before: each gives the next address of the host its turn, and more time */
    static SocketLink connect(Node node, SocketSettings settings, int failures, Waiter waiter) throws IOException {
        InetSocketAddress address = new InetSocketAddress(resolve(node.host(), failures), node.port());
        SocketChannel channel = SocketChannel.open();
        try {
            channel.configureBlocking(false);
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
            if (settings.receiveBufferBytes() > 0) {
                channel.setOption(StandardSocketOptions.SO_RCVBUF, settings.receiveBufferBytes());
            }
            SocketLink link = new SocketLink(channel, waiter);
            long timeoutMs = settings.setupTimeoutMsAfter(failures);
            channel.connect(address);
            while (!channel.finishConnect()) {
                if (!waiter.await(link.key, SelectionKey.OP_CONNECT, timeoutMs)) {
                    throw new SocketTimeoutException("not accepted within " + timeoutMs + " ms");
                }
            }
            return link;
        } catch (IOException | RuntimeException | Error e) {
            waiter.release(channel);
            throw e;
        }
    }

    /** Like Kafka's clients, it uses only addresses of the family that the resolver prefers. */
    private static InetAddress resolve(String host, int turn) throws IOException {
        InetAddress[] all = InetAddress.getAllByName(host);
        List<InetAddress> preferred =
                Arrays.stream(all).filter(all[0].getClass()::isInstance).toList();
        return preferred.get(Math.floorMod(turn, preferred.size()));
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

    /** Whether the peer has neither closed the connection nor sent anything. If not, the connection cannot be used any more. */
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
