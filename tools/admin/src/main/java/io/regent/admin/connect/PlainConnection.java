package io.regent.admin.connect;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;

/** A connection to a PLAINTEXT listener. */
final class PlainConnection implements ToolConnection {

    /** The first two bytes of the alert with which a TLS server refuses other data. */
    private static final int TLS_ALERT = 0x1503;

    private final Socket socket = new Socket();

    private boolean hasResponded;

    @SuppressWarnings("AddressSelection") // Connects to the first address of the host name, as Kafka's clients do.
    PlainConnection(String host, int port, int timeoutMs) throws IOException {
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(timeoutMs);
            socket.connect(new InetSocketAddress(host, port), timeoutMs);
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    @Override
    public ByteBuffer exchange(ByteBuffer request) throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + request.remaining());
        frame.putInt(request.remaining()).put(request);
        socket.getOutputStream().write(frame.array());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] response = new byte[readSize(in)];
        in.readFully(response);
        hasResponded = true;
        return ByteBuffer.wrap(response);
    }

    private int readSize(DataInputStream in) throws IOException {
        int size;
        try {
            size = in.readInt();
        } catch (EOFException e) {
            throw hasResponded
                    ? e
                    : new EOFException("the server closed the connection; check that this is a broker's port and not"
                            + " ZooKeeper's; if the listener requires TLS or a login,"
                            + " give the client's settings with --command-config");
        }
        if (size >>> Short.SIZE == TLS_ALERT) {
            throw new IOException(
                    "the listener requires TLS: give --command-config a file with security.protocol=SSL or SASL_SSL");
        }
        if (size < 0 || size > MAX_RESPONSE_BYTES) {
            throw new IOException(
                    "invalid response size of " + size + " bytes: this is not a plaintext Kafka listener");
        }
        return size;
    }

    @Override
    public void awaitClose() {
        try {
            socket.setSoTimeout(0);
            // A broker sends nothing without a request. Ignore data: only the end of the stream counts.
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            // A reset means the same as an orderly close.
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
