package io.regent.lab.traffic.workload;

import io.regent.broker.security.sasl.ChannelMetadata;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.network.ByteBufferSend;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.NetworkSend;

/**
 * A non-blocking connection with one request in flight. Kafka's channel does the framing, TLS and the login. One
 * thread.
 */
final class LoadConnection implements Closeable {
    /** A Fetch returns 1 MB of a partition, and the load reads that much from one partition only. */
    private static final int MAX_RESPONSE_BYTES = 4 << 20;

    /**
     * The timeout for connecting and for the login. It is long because a JVM's first handshake loads hundreds of
     * classes.
     */
    private static final int CONNECT_TIMEOUT_MS = 60_000;

    private static final int LOGIN_POLL_MS = 5;

    private final KafkaChannel channel;

    private LoadConnection(KafkaChannel channel) {
        this.channel = channel;
    }

    /** Connects and logs in. The selector reports the attachment when {@link #poll} has work. */
    static LoadConnection open(InetSocketAddress address, ChannelBuilder builder, Selector selector, Object attachment)
            throws IOException {
        SocketChannel socket = SocketChannel.open();
        try {
            socket.socket().connect(address, CONNECT_TIMEOUT_MS);
            socket.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
            SelectionKey key = socket.register(selector, 0, attachment);
            KafkaChannel channel = builder.buildChannel(
                    address.toString(), key, MAX_RESPONSE_BYTES, new KeptBuffer(), new ChannelMetadata());
            channel.finishConnect();
            long startNanos = System.nanoTime();
            for (channel.prepare(); !channel.ready(); channel.prepare()) {
                if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) > CONNECT_TIMEOUT_MS) {
                    throw new IOException("the login at " + address + " timed out");
                }
                selector.select(LOGIN_POLL_MS);
                selector.selectedKeys().clear();
            }
            return new LoadConnection(channel);
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    void send(ByteBuffer frame) throws IOException {
        channel.setSend(new NetworkSend(channel.id(), new ByteBufferSend(frame)));
        write();
    }

    private void write() throws IOException {
        channel.write();
        channel.maybeCompleteSend();
    }

    /**
     * Continues to write or to read. Returns the response, valid until the next call, or null while it is incomplete.
     */
    ByteBuffer poll() throws IOException {
        if (channel.hasSend()) {
            write();
            return null;
        }
        long bytes;
        do {
            bytes = channel.read();
            NetworkReceive response = channel.maybeCompleteReceive();
            if (response != null) {
                return response.payload();
            }
            // The selector knows nothing of bytes that TLS has taken from the socket.
        } while (bytes > 0 && channel.hasBytesBuffered());
        return null;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }

    /** Gives each response of a connection the same direct buffer. */
    private static final class KeptBuffer implements MemoryPool {
        private ByteBuffer buffer = ByteBuffer.allocate(0);

        @Override
        public ByteBuffer tryAllocate(int bytes) {
            if (buffer.capacity() < bytes) {
                buffer = ByteBuffer.allocateDirect(2 * bytes);
            }
            return buffer.clear().limit(bytes);
        }

        @Override
        public void release(ByteBuffer released) {}

        @Override
        public long size() {
            return Long.MAX_VALUE;
        }

        @Override
        public long availableMemory() {
            return Long.MAX_VALUE;
        }

        @Override
        public boolean isOutOfMemory() {
            return false;
        }
    }
}
