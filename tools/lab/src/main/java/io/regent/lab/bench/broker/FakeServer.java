package io.regent.lab.bench.broker;

import io.regent.admin.common.CommandFailure;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Listens on a simulated broker's port and passes whole frames to a receiver. One thread for each of the few
 * connections reads each frame into one array, which costs the least processor time.
 *
 * <p>Any thread may open and close it. Once it is closed, connections are refused, as with a dead process.
 */
final class FakeServer implements AutoCloseable {
    /** A controller may put a million partitions into one request. */
    private static final int MAX_FRAME_BYTES = 512 * 1024 * 1024;

    private static final int BUFFER_BYTES = 256 * 1024;

    /** Responds to requests. */
    interface Receiver {
        /** @param atNanos when the frame had arrived completely, on {@link System#nanoTime()} */
        ByteBuffer respond(byte[] frame, long atNanos);
    }

    private final ServerSocket listening;
    private final Receiver receiver;
    private final Consumer<String> errors;
    private final Set<Socket> connections = ConcurrentHashMap.newKeySet();

    private FakeServer(ServerSocket listening, Receiver receiver, Consumer<String> errors) {
        this.listening = listening;
        this.receiver = receiver;
        this.errors = errors;
    }

    /**
     * Listens on the loopback address.
     *
     * @param errors receives a message for each request that cannot be handled
     */
    static FakeServer open(String name, int port, Receiver receiver, Consumer<String> errors) {
        try {
            ServerSocket socket = new ServerSocket();
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            FakeServer server = new FakeServer(socket, receiver, errors);
            start(name + "-acceptor", server::accept);
            return server;
        } catch (IOException e) {
            throw new CommandFailure(name + " cannot listen on port " + port + ": " + e.getMessage(), e);
        }
    }

    private static void start(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        String name = Thread.currentThread().getName();
        while (!listening.isClosed()) {
            try {
                Socket socket = listening.accept();
                socket.setTcpNoDelay(true);
                connections.add(socket);
                start(name + "-" + socket.getPort(), () -> serve(socket));
                if (listening.isClosed()) {
                    closeQuietly(socket);
                }
            } catch (IOException e) {
                if (!listening.isClosed()) {
                    errors.accept("cannot accept a connection: " + e.getMessage());
                }
            }
        }
    }

    private void serve(Socket socket) {
        try (socket;
                DataInputStream in =
                        new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
                DataOutputStream out = new DataOutputStream(socket.getOutputStream())) {
            while (true) {
                int length = in.readInt();
                if (length < 0 || length > MAX_FRAME_BYTES) {
                    throw new IOException("invalid frame size: " + length + " bytes");
                }
                byte[] frame = new byte[length];
                in.readFully(frame);
                send(out, receiver.respond(frame, System.nanoTime()));
            }
        } catch (EOFException | SocketException e) {
            // Either side has closed the connection.
            return;
        } catch (IOException | RuntimeException e) {
            errors.accept("cannot handle a request: " + e);
        } finally {
            connections.remove(socket);
        }
    }

    private static void send(DataOutputStream out, ByteBuffer response) throws IOException {
        byte[] frame = new byte[Integer.BYTES + response.remaining()];
        ByteBuffer.wrap(frame).putInt(response.remaining()).put(response);
        out.write(frame);
    }

    @Override
    public void close() {
        try {
            listening.close();
        } catch (IOException e) {
            throw new CommandFailure("cannot stop listening: " + e.getMessage(), e);
        }
        connections.forEach(FakeServer::closeQuietly);
    }

    private static void closeQuietly(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // The failure is harmless, because the socket is no longer used.
            return;
        }
    }
}
