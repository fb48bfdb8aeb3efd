package io.regent.broker.client;

import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.utils.Utils;

/** TLS over a socket. It reads many records at once, and decrypts them into the caller's buffer. */
final class TlsLink implements Link {
    /** Sixteen records for one system call. The JDK keeps its own buffer for a read up to this size (conf/broker.jvm). */
    private static final int MAX_READ_BYTES = 256 * 1024;

    private final SocketLink socket;
    private final SSLEngine engine;
    private final ByteBuffer nothing = ByteBuffer.allocate(0);

    /** Encrypted bytes. They are on the heap, where the JDK's ciphers are fastest. */
    private ByteBuffer received;

    private ByteBuffer sending;

    /** The rest of a decrypted record for which the caller's buffer had no room. */
    private ByteBuffer surplus = nothing;

    TlsLink(SocketLink socket, SSLEngine engine) {
        this.socket = socket;
        this.engine = engine;
        this.received =
                ByteBuffer.allocate(engine.getSession().getPacketBufferSize()).flip();
        this.sending = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
    }

    /** @throws SSLException if either side rejects the other. In TLS 1.3 the server's rejection comes with the first read. */
    void handshake() throws IOException {
        engine.beginHandshake();
        serveEngine();
        while (engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING) {
            if (!decrypt(nothing)) {
                receive();
            }
        }
    }

    /** Does what the engine asks for, apart from reading. It may ask at any time, for example to change keys. */
    private void serveEngine() throws IOException {
        while (true) {
            switch (engine.getHandshakeStatus()) {
                case NEED_TASK -> engine.getDelegatedTask().run();
                case NEED_WRAP -> send(nothing);
                default -> {
                    return;
                }
            }
        }
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            send(bytes);
            serveEngine();
        }
    }

    private void send(ByteBuffer bytes) throws IOException {
        Status status = engine.wrap(bytes, sending.clear()).getStatus();
        if (status == Status.BUFFER_OVERFLOW) {
            sending = ByteBuffer.allocate(2 * sending.capacity());
            return;
        }
        if (status == Status.CLOSED) {
            throw new EOFException("the broker ended the TLS session");
        }
        try {
            socket.write(sending.flip());
        } catch (InterruptedIOException | BlockingSender.AbandonedException e) {
            throw e;
        } catch (IOException e) {
            throw alertOr(e);
        }
    }

    /** A peer that rejects this side closes the connection, so a write may fail before the alert with the reason is read. */
    private IOException alertOr(IOException failure) {
        try {
            socket.readNow(received.compact());
            received.flip();
            ByteBuffer dropped = ByteBuffer.allocate(received.capacity());
            while (engine.unwrap(received, dropped).bytesConsumed() > 0) {
                dropped.clear();
            }
        } catch (SSLException alert) {
            return alert;
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
        return failure;
    }

    @Override
    public void read(ByteBuffer into) throws IOException {
        int start = into.position();
        while (into.hasRemaining()) {
            if (surplus.hasRemaining()) {
                int count = Math.min(surplus.remaining(), into.remaining());
                into.put(surplus.slice(surplus.position(), count));
                surplus.position(surplus.position() + count);
            } else if (!decrypt(into)) {
                if (into.position() > start) {
                    return;
                }
                receive();
            }
        }
    }

    /** @return false if no whole record is left to decrypt */
    private boolean decrypt(ByteBuffer into) throws IOException {
        if (!received.hasRemaining()) {
            return false;
        }
        SSLEngineResult result = engine.unwrap(received, into);
        if (result.getStatus() == Status.BUFFER_OVERFLOW) {
            int recordBytes = engine.getSession().getApplicationBufferSize();
            surplus = surplus.capacity() < recordBytes ? ByteBuffer.allocate(recordBytes) : surplus.clear();
            result = engine.unwrap(received, surplus);
            surplus.flip();
        }
        if (result.getStatus() == Status.CLOSED) {
            // What was decrypted before it is still returned. The next read then finds the end of the connection.
            received.position(received.limit());
            return false;
        }
        serveEngine();
        return result.getStatus() != Status.BUFFER_UNDERFLOW;
    }

    /** The buffer grows whenever a read has filled it, so that it stays small on a connection with little traffic. */
    private void receive() throws IOException {
        if (engine.isInboundDone()) {
            throw new EOFException("the broker ended the TLS session");
        }
        if (received.limit() == received.capacity() && received.capacity() < MAX_READ_BYTES) {
            received = ByteBuffer.allocate(Math.min(2 * received.capacity(), MAX_READ_BYTES))
                    .put(received);
        } else {
            received.compact();
        }
        socket.read(received);
        received.flip();
    }

    /** Sends the alert that says why, or that all is well, if the socket takes it at once. */
    @Override
    public void close() {
        Utils.closeQuietly(this::sendLastAlert, "TLS session");
        socket.close();
    }

    private void sendLastAlert() {
        try {
            engine.closeOutbound();
            engine.wrap(nothing, sending.clear());
            socket.writeNow(sending.flip());
        } catch (IOException e) {
            // The connection is broken already.
        }
    }
}
