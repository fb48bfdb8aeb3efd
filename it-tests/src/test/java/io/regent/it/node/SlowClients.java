package io.regent.it.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Utils;

/**
 * Connections to a broker on this machine that send one request again and again, and never read. Closed ones are opened
 * again.
 */
final class SlowClients implements AutoCloseable {
    /**
     * Each connection writes once in this time. More would measure how this process competes with the broker for
     * processors.
     */
    private static final Duration ROUND = Duration.ofMillis(500);

    private final InetSocketAddress broker;
    private final ByteBuffer stream;
    private final int firstBytes;
    private final int bytesPerRound;
    private final List<Client> clients = new ArrayList<>();
    private final AtomicInteger reopened = new AtomicInteger();
    private final CompletableFuture<Void> sending;
    private volatile boolean stopped;

    /** @param firstBytes how much a new connection sends as fast as it can */
    SlowClients(int port, int connections, AbstractRequest request, int firstBytes, int bytesPerRound) {
        this.broker = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        this.firstBytes = firstBytes;
        this.bytesPerRound = bytesPerRound;
        ByteBuffer frame =
                request.serializeWithHeader(new RequestHeader(request.apiKey(), request.version(), "slow", 1));
        int framedBytes = Integer.BYTES + frame.remaining();
        this.stream = ByteBuffer.allocateDirect(Math.ceilDiv(bytesPerRound, framedBytes) * framedBytes);
        while (stream.hasRemaining()) {
            stream.putInt(frame.remaining()).put(frame.duplicate());
        }
        Stream.generate(Client::new).limit(connections).forEach(clients::add);
        this.sending =
                CompletableFuture.runAsync(this::send, Thread.ofPlatform().daemon()::start);
    }

    private void send() {
        for (int i = 0; !stopped; i = (i + 1) % clients.size()) {
            clients.get(i).write();
            LockSupport.parkNanos(ROUND.toNanos() / clients.size());
        }
    }

    /** How often the broker has closed one. */
    int reopened() {
        return reopened.get();
    }

    @Override
    public void close() {
        stopped = true;
        try {
            sending.join();
        } finally {
            clients.forEach(client -> Utils.closeQuietly(client.socket, "slow client"));
        }
    }

    private final class Client {
        private SocketChannel socket = connect();
        private long sent;

        void write() {
            int from = (int) (sent % stream.capacity());
            int bytes = (int) Math.min(stream.capacity() - from, Math.max(bytesPerRound, firstBytes - sent));
            try {
                sent += socket.write(stream.slice(from, bytes));
            } catch (IOException closedByBroker) {
                Utils.closeQuietly(socket, "slow client");
                reopened.incrementAndGet();
                socket = connect();
                sent = 0;
            }
        }
    }

    /** Small buffers bound what the kernel holds for all of them. */
    private SocketChannel connect() {
        try {
            SocketChannel socket = SocketChannel.open()
                    .setOption(StandardSocketOptions.TCP_NODELAY, true)
                    .setOption(StandardSocketOptions.SO_SNDBUF, 32_768)
                    .setOption(StandardSocketOptions.SO_RCVBUF, 16_384);
            socket.connect(broker);
            socket.configureBlocking(false);
            return socket;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
