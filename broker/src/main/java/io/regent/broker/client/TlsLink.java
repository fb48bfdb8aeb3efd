package io.regent.broker.client;

import io.regent.broker.security.sasl.ChannelMetadata;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.network.SslTransportLayer;
import org.apache.kafka.common.utils.Utils;

/** Kafka's TLS transport as a link that waits. A rejection by either side is thrown as an {@link SSLException}. */
final class TlsLink implements Link {
    private final SelectionKey key;
    private final Waiter waiter;
    private final SslTransportLayer transport;

    TlsLink(SelectionKey key, SSLEngine engine, Waiter waiter) throws IOException {
        this.key = key;
        this.waiter = waiter;
        this.transport = SslTransportLayer.create(engine.getPeerHost(), key, engine, new ChannelMetadata());
    }

    /** In TLS 1.3 the server's rejection comes only with the first read. */
    void handshake() throws IOException {
        try {
            // The transport acts on what the key is ready for, and leaves in the key whether it has to write.
            for (int wanted = SelectionKey.OP_WRITE; !transport.ready(); wanted = key.interestOps()) {
                waiter.await(key, wanted | SelectionKey.OP_READ);
                transport.handshake();
            }
        } catch (SslAuthenticationException e) {
            throw rejection(e);
        }
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
        writeNow(bytes);
        while (bytes.hasRemaining() || transport.hasPendingWrites()) {
            waiter.await(key, SelectionKey.OP_WRITE);
            writeNow(bytes);
        }
    }

    private void writeNow(ByteBuffer bytes) throws IOException {
        try {
            transport.write(bytes);
        } catch (IOException e) {
            // A peer that rejects this side closes the connection. Its alert with the reason may still be readable.
            readNow(ByteBuffer.allocate(1));
            throw e;
        }
        waiter.onSent();
    }

    @Override
    public void read(ByteBuffer into) throws IOException {
        do {
            if (!transport.hasBytesBuffered()) {
                waiter.await(key, SelectionKey.OP_READ);
            }
            // A part of a TLS record counts as progress too, although nothing can be decrypted yet.
            waiter.onReceived();
        } while (readNow(into) == 0);
    }

    private int readNow(ByteBuffer into) throws IOException {
        try {
            return transport.read(into);
        } catch (SslAuthenticationException e) {
            throw rejection(e);
        } catch (EOFException e) {
            throw SocketLink.closedByBroker();
        }
    }

    private static SSLException rejection(SslAuthenticationException wrapped) {
        return wrapped.getCause() instanceof SSLException cause ? cause : new SSLException(wrapped);
    }

    @Override
    public void close() {
        Utils.closeQuietly(transport, "TLS session");
        waiter.release(transport.socketChannel());
    }
}
