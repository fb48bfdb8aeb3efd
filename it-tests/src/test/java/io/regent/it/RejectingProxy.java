package io.regent.it;

import com.google.common.util.concurrent.Uninterruptibles;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;

/**
 * A TCP proxy that can reject connections like a firewall: it closes the existing ones and refuses new ones, while the
 * server behind it runs. It can also stall, like a network that drops packets: connections stay open, and nothing
 * passes. Or it can be slow.
 *
 * <p>Any thread. Its own threads end with {@link #close}.
 */
final class RejectingProxy implements AutoCloseable {

    private static final int BUFFER_BYTES = 16_384;

    private final InetSocketAddress address;
    private final int target;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private ServerSocket listening;
    private volatile CountDownLatch stall = new CountDownLatch(0);
    private volatile Speed speed = Speed.FULL;

    private record Speed(long bytesPerSecond, int delayMs) {
        static final Speed FULL = new Speed(Long.MAX_VALUE, 0);

        /** Bytes that directly follow others have travelled with them, and are not delayed again. */
        Duration timeFor(int bytes, boolean followsOthers) {
            return Duration.ofMillis(bytes * 1_000L / bytesPerSecond + (followsOthers ? 0 : delayMs));
        }
    }

    /** @param target the port of the server, on this machine */
    RejectingProxy(int target) throws IOException {
        this("127.0.0.1", TestPorts.next(), target);
    }

    /** @param loopback the literal address to listen on, such as 127.0.0.2 */
    RejectingProxy(String loopback, int port, int target) throws IOException {
        this.address = new InetSocketAddress(loopback, port);
        this.target = target;
        accept();
    }

    int port() {
        return address.getPort();
    }

    /** Accepts connections again. */
    synchronized void accept() throws IOException {
        ServerSocket opened = new ServerSocket();
        opened.setReuseAddress(true);
        opened.bind(address);
        listening = opened;
        start(() -> serve(opened));
    }

    /** Closes all connections and refuses new ones. */
    synchronized void reject() throws IOException {
        listening.close();
        for (Socket socket : sockets) {
            socket.close();
        }
        sockets.clear();
    }

    /** Forwards nothing until {@link #resume}. */
    void stall() {
        stall = new CountDownLatch(1);
    }

    /** Forwards again, first what was sent meanwhile. */
    void resume() {
        stall.countDown();
    }

    /** Limits and delays each direction of each connection until {@link #restoreSpeed}. */
    void slowDown(int bytesPerSecond, int delayMs) {
        speed = new Speed(bytesPerSecond, delayMs);
    }

    void restoreSpeed() {
        speed = Speed.FULL;
    }

    private void serve(ServerSocket from) {
        while (!from.isClosed()) {
            try {
                Socket client = from.accept();
                Socket server = connectFor(client);
                start(() -> copy(client, server));
                start(() -> copy(server, client));
                keep(from, client, server);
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
        if (from.isClosed()) {
            client.close();
            server.close();
        }
    }

    private void copy(Socket from, Socket to) {
        try (from;
                to;
                InputStream in = from.getInputStream()) {
            byte[] buffer = new byte[BUFFER_BYTES];
            to.setTcpNoDelay(true);
            boolean followsOthers = false;
            for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
                Uninterruptibles.sleepUninterruptibly(speed.timeFor(length, followsOthers));
                followsOthers = in.available() > 0;
                Uninterruptibles.awaitUninterruptibly(stall);
                to.getOutputStream().write(buffer, 0, length);
            }
        } catch (IOException e) {
            // One side has closed the connection, so the other one is closed as well.
        }
        sockets.remove(from);
        sockets.remove(to);
    }

    private static void start(Runnable task) {
        Thread.ofVirtual().name("rejecting-proxy").start(task);
    }

    @Override
    public void close() throws IOException {
        resume();
        reject();
    }
}
