package io.regent.local;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds free TCP ports on the loopback address.
 *
 * <p>Nobody listens on a picked port before its node has started, or while the node is down. So an instance holds the
 * UDP port of the same number until it is closed, by which clusters in all JVMs see that the TCP port is taken. Other
 * programs do not see this reservation. Any thread.
 */
public final class FreePorts implements AutoCloseable {
    /**
     * The ports lie below every system's ephemeral range: a port from that range may be taken by any outgoing
     * connection while its broker is down, and then the broker could not restart.
     */
    private static final int FIRST = 15_000;

    private static final int LAST = 32_000;

    /** This many attempts are enough even if nearly every port is taken. */
    private static final int MAX_ATTEMPTS = 2_000;

    /** Keeps its sockets from the garbage collector, which would close them. */
    private static final FreePorts UNTIL_EXIT = new FreePorts();

    private final List<DatagramSocket> reservations = new CopyOnWriteArrayList<>();

    /** Whether a server could listen on this port of the loopback address now. */
    public static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            // Reuse the address as servers do, so that a port with connections in TIME_WAIT counts as free.
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Picks random free ports, and reserves them until the JVM exits.
     *
     * @throws IOException when there are not that many
     */
    public static List<Integer> free(int count) throws IOException {
        List<Integer> found = UNTIL_EXIT.pick(count);
        if (found.size() < count) {
            throw new IOException("cannot find " + count + " free TCP ports on the loopback address");
        }
        return found;
    }

    /** Picks a random free port, and reserves it. */
    public int next() {
        return pick(1).stream()
                .findAny()
                .orElseThrow(() -> new IllegalStateException("no free TCP port was found on the loopback address"));
    }

    private List<Integer> pick(int count) {
        List<Integer> found = new ArrayList<>();
        for (int attempt = 0; attempt < MAX_ATTEMPTS && found.size() < count; attempt++) {
            int candidate = ThreadLocalRandom.current().nextInt(FIRST, LAST);
            if (reserve(candidate)) {
                found.add(candidate);
            }
        }
        return found;
    }

    /** Returns false if the port is reserved already, or a server listens on it. */
    public boolean reserve(int port) {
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
}
