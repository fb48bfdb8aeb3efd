package io.regent.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Forwards connections to a port of this machine. It can reject them like a firewall, stall them like a network that
 * drops packets, or slow them down. A {@link Relay} adds faults that depend on the protocol.
 *
 * <p>Any thread. Its own threads end with {@link #close}.
 */
public final class TcpProxy implements AutoCloseable {

    private static final String LOOPBACK = "127.0.0.1";
    private static final int BUFFER_BYTES = 16_384;

    /** Replaces the proxy's own copying, so stalls and speed limits do not apply to it. */
    @FunctionalInterface
    public interface Relay {
        /** Forwards both directions of one connection. The proxy closes both sockets afterwards. */
        void forward(Socket client, Socket server) throws IOException, InterruptedException;
    }

    /** @param connections how many connections are stalled, counted from the first that was accepted */
    private record Stall(int connections, CountDownLatch ended) {}

    private record Speed(long bytesPerSecond, int delayMs) {
        static final Speed FULL = new Speed(Long.MAX_VALUE, 0);

        /** Bytes that directly follow others have travelled with them, and are not delayed again. */
        long timeMs(int bytes, boolean followsOthers) {
            return bytes * 1_000L / bytesPerSecond + (followsOthers ? 0 : delayMs);
        }
    }

    private final InetSocketAddress address;
    private final int target;
    private final Optional<Relay> relay;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final AtomicInteger accepted = new AtomicInteger();
    private ServerSocket listening;
    private volatile CompletableFuture<Void> served;
    private volatile boolean closesNewConnections;
    private volatile Stall stall = new Stall(0, new CountDownLatch(0));
    private volatile Speed speed = Speed.FULL;

    /** Listens on an ephemeral port. */
    public TcpProxy(int target) throws IOException {
        this(LOOPBACK, 0, target);
    }

    /** Listens on an ephemeral port, and hands each connection to the relay. */
    public TcpProxy(int target, Relay relay) throws IOException {
        this(LOOPBACK, 0, target, Optional.of(relay));
    }

    /** @param loopback the literal address to listen on, such as 127.0.0.2 */
    public TcpProxy(String loopback, int port, int target) throws IOException {
        this(loopback, port, target, Optional.empty());
    }

    private TcpProxy(String loopback, int port, int target, Optional<Relay> relay) throws IOException {
        this.target = target;
        this.relay = relay;
        this.address = new InetSocketAddress(loopback, listen(new InetSocketAddress(loopback, port)));
    }

    /** Listens on one of the {@link TestPorts}, which stays free between {@link #reject} and {@link #accept}. */
    public static TcpProxy onTestPort(int target) throws IOException {
        return new TcpProxy(LOOPBACK, TestPorts.next(), target);
    }

    public int port() {
        return address.getPort();
    }

    /** Returns {@code host:port}. */
    public String address() {
        return address.getHostString() + ":" + port();
    }

    /** How many connections were accepted so far. */
    public int accepted() {
        return accepted.get();
    }

    /** Closes all connections, and stops listening until {@link #accept}. */
    public synchronized void reject() throws IOException {
        listening.close();
        disconnect();
    }

    /** Listens again after {@link #reject}. */
    public void accept() throws IOException {
        // A closed socket keeps its port until the thread that waits on it has woken up.
        served.join();
        listen(address);
    }

    /** Closes the existing connections. */
    public synchronized void disconnect() {
        for (Socket socket : sockets) {
            try {
                socket.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Sets whether new connections are accepted and then closed at once. */
    public void closeNewConnections(boolean yes) {
        closesNewConnections = yes;
    }

    /** Forwards nothing until {@link #resume}. Connections stay open. */
    public void stall() {
        stall = new Stall(Integer.MAX_VALUE, new CountDownLatch(1));
    }

    /** Stalls only the existing connections, like a server that is busy with their requests. */
    public void stallExisting() {
        stall = new Stall(accepted(), new CountDownLatch(1));
    }

    /** Forwards again, beginning with what was sent meanwhile. */
    public void resume() {
        stall.ended().countDown();
    }

    /** Limits and delays each direction of each connection until {@link #restoreSpeed}. */
    public void slowDown(int bytesPerSecond, int delayMs) {
        speed = new Speed(bytesPerSecond, delayMs);
    }

    public void restoreSpeed() {
        speed = Speed.FULL;
    }

    private synchronized int listen(InetSocketAddress at) throws IOException {
        ServerSocket opened = new ServerSocket();
        opened.setReuseAddress(true);
        opened.bind(at);
        listening = opened;
        served = CompletableFuture.runAsync(() -> serve(opened), TcpProxy::start);
        return opened.getLocalPort();
    }

    private void serve(ServerSocket from) {
        while (!from.isClosed()) {
            try {
                Socket client = from.accept();
                int number = accepted.getAndIncrement();
                if (closesNewConnections) {
                    client.close();
                    continue;
                }
                Socket server = connectFor(client);
                keep(from, client, server);
                if (relay.isPresent()) {
                    start(() -> run(relay.get(), client, server));
                } else {
                    Relay oneWay = (source, sink) -> copy(number, source, sink);
                    start(() -> run(oneWay, client, server));
                    start(() -> run(oneWay, server, client));
                }
            } catch (IOException e) {
                // The server does not listen, or this proxy rejects connections. Go on with the next one.
            }
        }
    }

    /** Closes the client's connection if the server does not listen, or the client would wait for an answer. */
    private Socket connectFor(Socket client) throws IOException {
        try {
            return new Socket(InetAddress.getLoopbackAddress(), target);
        } catch (IOException e) {
            client.close();
            throw e;
        }
    }

    /** Closes the connection again if the proxy has started to reject meanwhile. */
    private synchronized void keep(ServerSocket from, Socket client, Socket server) throws IOException {
        sockets.add(client);
        sockets.add(server);
        if (from.isClosed() || closesNewConnections) {
            client.close();
            server.close();
        }
    }

    private void run(Relay forwarding, Socket from, Socket to) {
        try (from;
                to) {
            forwarding.forward(from, to);
        } catch (IOException | InterruptedException e) {
            // One side has closed the connection, so the other one is closed as well.
        }
        sockets.remove(from);
        sockets.remove(to);
    }

    private void copy(int number, Socket from, Socket to) throws IOException, InterruptedException {
        InputStream in = from.getInputStream();
        byte[] buffer = new byte[BUFFER_BYTES];
        to.setTcpNoDelay(true);
        boolean followsOthers = false;
        for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
            TimeUnit.MILLISECONDS.sleep(speed.timeMs(length, followsOthers));
            followsOthers = in.available() > 0;
            Stall now = stall;
            if (number < now.connections()) {
                now.ended().await();
            }
            to.getOutputStream().write(buffer, 0, length);
        }
    }

    private static void start(Runnable task) {
        Thread.ofVirtual().name("tcp-proxy").start(task);
    }

    @Override
    public void close() throws IOException {
        resume();
        reject();
    }
}
