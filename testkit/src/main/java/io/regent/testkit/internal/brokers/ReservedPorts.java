package io.regent.testkit.internal.brokers;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The TCP ports of one cluster, on the loopback address.
 *
 * <p>Nobody listens on such a port before its broker has started, or while it is down. So the UDP port of the same
 * number is held meanwhile, by which clusters in all JVMs see that the TCP port is taken. Other programs do not see
 * this reservation. Any thread.
 */
final class ReservedPorts implements AutoCloseable {
    /**
     * The ports lie below every system's ephemeral range, so that no outgoing connection takes the port of a broker
     * that is down.
     */
    private static final int FIRST = 15_000;

    private static final int LAST = 32_000;

    /** This many attempts are enough even if nearly every port is taken. */
    private static final int MAX_ATTEMPTS = 2_000;

    private final List<DatagramSocket> reservations = new CopyOnWriteArrayList<>();

    /** Reserves a random free port. */
    int next() {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            int candidate = ThreadLocalRandom.current().nextInt(FIRST, LAST);
            if (reserve(candidate)) {
                return candidate;
            }
        }
        throw new IllegalStateException("no free TCP port was found on the loopback address");
    }

    /**
     * Reserves the port that the user has chosen.
     *
     * @param server the server that will listen on the port
     * @param method the builder method that chose the port
     * @throws IllegalStateException if the port is taken
     */
    int fixed(int port, String server, String method) {
        if (!reserve(port)) {
            throw new IllegalStateException(server + " cannot listen on 127.0.0.1:" + port
                    + ": another program or cluster has that port. Choose another with " + method);
        }
        return port;
    }

    /** Returns false if the port is reserved already, or a server listens on it. */
    boolean reserve(int port) {
        try {
            reservations.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
        } catch (SocketException e) {
            return false;
        }
        return isFree(port);
    }

    @Override
    public void close() {
        reservations.forEach(DatagramSocket::close);
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            // Reuse the address as servers do, so that a port with connections in TIME_WAIT counts as free.
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
