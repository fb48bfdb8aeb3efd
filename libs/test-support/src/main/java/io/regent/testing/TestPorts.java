package io.regent.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * TCP ports of the loopback address for the servers of a test. Each is given once a JVM, and each of the JVMs that run
 * tests beside each other has a range of its own.
 *
 * <p>Any thread.
 */
public final class TestPorts {

    /** Below every system's ephemeral range, so that no outgoing connection takes a port while its server restarts. */
    private static final int FIRST = 10_000;

    private static final int RANGE = 300;

    /** The last port given is below 15,000, where the command line looks for free ports. */
    private static final int RANGES = 16;

    /** Holds the first port of this JVM's range for as long as it runs, which keeps other JVMs out of the range. */
    private static final ServerSocket CLAIM = claimRange();

    private static final int START = CLAIM.getLocalPort();

    private static final AtomicInteger GIVEN = new AtomicInteger();

    private TestPorts() {}

    private static ServerSocket claimRange() {
        IOException refusal = null;
        for (int range = 0; range < RANGES; range++) {
            try {
                return new ServerSocket(FIRST + range * RANGE, 1, InetAddress.getLoopbackAddress());
            } catch (IOException e) {
                refusal = e;
            }
        }
        throw new IllegalStateException("other JVMs have all " + RANGES + " ranges of ports for tests", refusal);
    }

    /** A port on which nobody listens. */
    public static int next() {
        for (int attempt = 0; attempt < RANGE; attempt++) {
            int candidate = START + GIVEN.getAndIncrement() % RANGE;
            if (isFree(candidate)) {
                return candidate;
            }
        }
        throw new IllegalStateException("all ports from " + START + " to " + (START + RANGE - 1) + " are taken");
    }

    /** So many ports on which nobody listens. */
    public static List<Integer> next(int count) {
        return Stream.generate(TestPorts::next).limit(count).toList();
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            // As servers do it: a port whose last connections linger in TIME_WAIT is free.
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
