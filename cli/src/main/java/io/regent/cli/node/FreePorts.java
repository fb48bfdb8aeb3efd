package io.regent.cli.node;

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
 * <p>Nobody listens on a picked port before its node has started, or while it is down. So this JVM holds the UDP port
 * of the same number until the JVM exits, by which other drills and the testkit see that the TCP port is taken. Other
 * programs do not see this reservation. Any thread.
 */
public final class FreePorts {
    /**
     * The ports lie below every system's ephemeral range: a port from that range may be taken by any outgoing
     * connection while its broker is down, and then the broker could not restart.
     */
    private static final int FIRST = 15_000;

    private static final int LAST = 32_000;

    /** This many attempts are enough even if nearly every port is taken. */
    private static final int MAX_ATTEMPTS = 2_000;

    /** Keeps the sockets from the garbage collector, which would close them. */
    private static final List<DatagramSocket> RESERVATIONS = new CopyOnWriteArrayList<>();

    private FreePorts() {}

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
     * Picks random free ports, and reserves them.
     *
     * @throws IOException when there are not that many
     */
    public static List<Integer> free(int count) throws IOException {
        List<Integer> found = new ArrayList<>();
        for (int attempt = 0; attempt < MAX_ATTEMPTS && found.size() < count; attempt++) {
            int candidate = ThreadLocalRandom.current().nextInt(FIRST, LAST);
            if (reserve(candidate) && isFree(candidate)) {
                found.add(candidate);
            }
        }
        if (found.size() < count) {
            throw new IOException("cannot find " + count + " free TCP ports on the loopback address");
        }
        return found;
    }

    private static boolean reserve(int port) {
        try {
            return RESERVATIONS.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
        } catch (SocketException e) {
            return false;
        }
    }
}
