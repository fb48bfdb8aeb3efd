package io.regent.lab.drill.system;

import com.google.common.util.concurrent.Uninterruptibles;
import io.regent.admin.common.CommandFailure;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A route from some clients to one server on this machine: a proxy that forwards connections, and can be cut. While it
 * is cut it behaves like a network that drops all packets. Connections stay open and silent, new ones are not accepted,
 * and what was sent arrives when the link is restored.
 *
 * <p>While the server does not listen, the link refuses connections, too, so that both look alike to those who watch
 * the server.
 *
 * <p>Any thread. Its own threads end with {@link #close} or with the JVM.
 */
final class ProxyRoute implements AutoCloseable {
    /** Connections that the system accepts before this proxy does. */
    private static final int BACKLOG = 8;

    /**
     * The number of connections that fill the accept queue. The queue holds one more than the backlog, and the last
     * attempt times out.
     */
    private static final int FILLERS = BACKLOG + 2;

    /** How long a cut waits for this proxy to stop accepting, which it does as soon as it is scheduled. */
    private static final long HOLD_TIMEOUT_S = 5;

    private static final long SERVER_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Reads the first message of a client, and returns what the server receives in its place. */
    interface Greeting {
        Greeting UNCHANGED = client -> new byte[0];

        byte[] replace(InputStream client) throws IOException;
    }

    private final Greeting greeting;
    private final InetSocketAddress address;
    private final InetSocketAddress server;
    private final Gate gate = new Gate();
    private final Semaphore held = new Semaphore(0);
    private final List<SocketChannel> fillers = new ArrayList<>();
    private volatile boolean closed;
    private volatile ServerSocket listening;

    /**
     * @param port where clients connect
     * @param serverPort where the server listens
     */
    ProxyRoute(int port, int serverPort) {
        this(port, serverPort, Greeting.UNCHANGED);
    }

    ProxyRoute(int port, int serverPort, Greeting greeting) {
        this.greeting = greeting;
        this.address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        this.server = new InetSocketAddress(InetAddress.getLoopbackAddress(), serverPort);
        start(this::run);
    }

    int port() {
        return address.getPort();
    }

    /**
     * Stops forwarding at once. This is the quick first half of {@link #cut}, by which many links fall silent together.
     */
    synchronized void silence() {
        if (!gate.isShut()) {
            held.drainPermits();
            gate.shut();
        }
    }

    synchronized void cut() {
        silence();
        try {
            // Let the proxy's pending accept complete now. If it completed later, it would free a slot in the queue.
            addFiller();
            ServerSocket socket = listening;
            if (socket != null && !socket.isClosed()) {
                var _ = Uninterruptibles.tryAcquireUninterruptibly(held, Duration.ofSeconds(HOLD_TIMEOUT_S));
            }
            // The system drops requests for new connections while the accept queue is full.
            for (int filler = 0; filler < FILLERS; filler++) {
                addFiller();
            }
        } catch (IOException e) {
            throw new CommandFailure("cannot cut the connections to port " + port() + ": " + e.getMessage(), e);
        }
    }

    private void addFiller() throws IOException {
        SocketChannel channel = SocketChannel.open();
        fillers.add(channel);
        channel.configureBlocking(false);
        var _ = channel.connect(address);
    }

    synchronized void restore() {
        fillers.forEach(ProxyRoute::closeQuietly);
        fillers.clear();
        gate.open();
    }

    private void run() {
        while (!closed) {
            if (serverListens()) {
                try (ServerSocket socket = new ServerSocket()) {
                    socket.setReuseAddress(true);
                    socket.bind(address, BACKLOG);
                    listening = socket;
                    serve(socket);
                } catch (IOException e) {
                    // Either the link is closed, or the port is not free yet: the next iteration finds out which.
                    LockSupport.parkNanos(SERVER_POLL_NANOS);
                } catch (InterruptedException e) {
                    return;
                }
            } else {
                LockSupport.parkNanos(SERVER_POLL_NANOS);
            }
        }
    }

    private boolean serverListens() {
        try (Socket probe = new Socket()) {
            probe.connect(server);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns when the server refuses a connection. */
    private void serve(ServerSocket socket) throws IOException, InterruptedException {
        while (!closed) {
            Socket client = socket.accept();
            if (gate.isShut()) {
                held.release();
                gate.pass();
            }
            Socket target = new Socket();
            try {
                target.connect(server);
            } catch (IOException e) {
                // Close with a reset, as a process that has just ended would.
                client.setSoLinger(true, 0);
                client.close();
                target.close();
                return;
            }
            client.setTcpNoDelay(true);
            target.setTcpNoDelay(true);
            start(() -> copy(client, target, greeting));
            start(() -> copy(target, client, Greeting.UNCHANGED));
        }
    }

    private void copy(Socket from, Socket to, Greeting first) {
        byte[] buffer = new byte[16 * 1024];
        try {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            byte[] replaced = first.replace(in);
            gate.pass();
            out.write(replaced);
            for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
                gate.pass();
                out.write(buffer, 0, length);
            }
        } catch (IOException e) {
            // One side has disconnected. Both sockets are closed below.
        } catch (InterruptedException e) {
            return;
        }
        closeBoth(from, to);
    }

    private void closeBoth(Socket from, Socket to) {
        try {
            // The end of a connection does not get through a cut either.
            gate.pass();
        } catch (InterruptedException e) {
            return;
        } finally {
            closeQuietly(from);
            closeQuietly(to);
        }
    }

    private static void closeQuietly(AutoCloseable socket) {
        try {
            socket.close();
        } catch (Exception e) {
            // The failure is harmless, because the socket is no longer used.
            return;
        }
    }

    private static void start(Runnable task) {
        Thread.ofVirtual().name("link").start(task);
    }

    @Override
    public void close() {
        closed = true;
        restore();
        ServerSocket socket = listening;
        if (socket != null) {
            closeQuietly(socket);
        }
    }
}
