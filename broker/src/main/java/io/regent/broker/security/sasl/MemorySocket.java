package io.regent.broker.security.sasl;

import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketImpl;
import java.net.SocketOption;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.network.Authenticator;
import org.apache.kafka.common.network.TransportLayer;

/** What Kafka's authenticators take for a connected socket: it reads from a buffer, and collects what is written. */
final class MemorySocket extends SocketChannel {
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final InetAddress local;
    private final InetSocketAddress peer;
    private ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final Optional<SSLSession> tlsSession;
    private ByteBuffer input = NOTHING;
    private Authenticator authenticator;

    MemorySocket(InetAddress local, InetSocketAddress peer, Optional<SSLSession> tlsSession) {
        super(null);
        this.tlsSession = tlsSession;
        this.local = local;
        this.peer = peer;
    }

    /** The authenticators ask addresses for their host names, which is a DNS query unless they have one. */
    static InetAddress named(String host, InetAddress address) {
        try {
            return InetAddress.getByAddress(host, address.getAddress());
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("Not an IP address: " + address, e);
        }
    }

    static MemorySocket of(TransportLayer transport) {
        return (MemorySocket) transport.socketChannel();
    }

    /** Keeps the authenticator of the newest login, which Kafka's channel does not expose. */
    <A extends Authenticator> A authenticatedBy(A newest) {
        authenticator = newest;
        return newest;
    }

    Authenticator authenticator() {
        return authenticator;
    }

    Optional<SSLSession> tlsSession() {
        return tlsSession;
    }

    /** Reads consume this buffer until {@link #takeOutput}. */
    void readFrom(ByteBuffer received) {
        input = received;
    }

    /** What has been written since the last call. */
    byte[] takeOutput() {
        byte[] written = output.toByteArray();
        output = new ByteArrayOutputStream();
        input = NOTHING;
        return written;
    }

    @Override
    public int read(ByteBuffer target) {
        int count = Math.min(input.remaining(), target.remaining());
        target.put(input.slice(input.position(), count));
        input.position(input.position() + count);
        return count;
    }

    @Override
    public long read(ByteBuffer[] targets, int offset, int length) {
        long count = 0;
        for (int i = offset; i < offset + length; i++) {
            count += read(targets[i]);
        }
        return count;
    }

    @Override
    public int write(ByteBuffer source) {
        byte[] bytes = new byte[source.remaining()];
        source.get(bytes);
        output.writeBytes(bytes);
        return bytes.length;
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int length) {
        long count = 0;
        for (int i = offset; i < offset + length; i++) {
            count += write(sources[i]);
        }
        return count;
    }

    @Override
    public Socket socket() {
        try {
            return new Addresses();
        } catch (SocketException e) {
            throw new IllegalStateException("A socket without an implementation cannot fail", e);
        }
    }

    SelectionKey key() {
        return new Key();
    }

    @Override
    public SocketAddress getRemoteAddress() {
        return peer;
    }

    @Override
    public SocketAddress getLocalAddress() {
        return new InetSocketAddress(local, 0);
    }

    @Override
    public boolean isConnected() {
        return true;
    }

    @Override
    public boolean isConnectionPending() {
        return false;
    }

    @Override
    public boolean connect(SocketAddress remote) {
        return true;
    }

    @Override
    public boolean finishConnect() {
        return true;
    }

    @Override
    public SocketChannel bind(SocketAddress address) {
        return this;
    }

    @Override
    public <T> SocketChannel setOption(SocketOption<T> name, T value) {
        throw new UnsupportedOperationException(name.name());
    }

    @Override
    public <T> T getOption(SocketOption<T> name) {
        throw new UnsupportedOperationException(name.name());
    }

    @Override
    public Set<SocketOption<?>> supportedOptions() {
        return Set.of();
    }

    @Override
    public SocketChannel shutdownInput() {
        return this;
    }

    @Override
    public SocketChannel shutdownOutput() {
        return this;
    }

    @Override
    protected void implCloseSelectableChannel() {}

    @Override
    protected void implConfigureBlocking(boolean block) {}

    @SuppressWarnings("UnsynchronizedOverridesSynchronized") // It has no state.
    private final class Addresses extends Socket {
        Addresses() throws SocketException {
            super((SocketImpl) null);
        }

        @Override
        public InetAddress getInetAddress() {
            return peer.getAddress();
        }

        @Override
        public int getPort() {
            return peer.getPort();
        }

        @Override
        public InetAddress getLocalAddress() {
            return local;
        }

        @Override
        public void close() {}
    }

    /** Nothing is ever waited for, since each write is complete. */
    private final class Key extends SelectionKey {
        @Override
        public SelectableChannel channel() {
            return MemorySocket.this;
        }

        @Override
        public Selector selector() {
            throw new UnsupportedOperationException("selector");
        }

        @Override
        public boolean isValid() {
            return true;
        }

        @Override
        public void cancel() {}

        @Override
        public int interestOps() {
            return OP_READ;
        }

        @Override
        public SelectionKey interestOps(int ops) {
            return this;
        }

        @Override
        public int readyOps() {
            return 0;
        }
    }
}
