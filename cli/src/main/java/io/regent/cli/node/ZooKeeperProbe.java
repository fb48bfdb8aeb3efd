package io.regent.cli.node;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/**
 * Checks whether a ZooKeeper server on this machine serves, with {@code srvr}: the four-letter word that is allowed by default.
 *
 * <p>Stateless; any thread.
 */
public final class ZooKeeperProbe {
    private static final int MAX_REPLY_BYTES = 4_096;
    private static final String MODE = "Mode: ";

    private ZooKeeperProbe() {}

    /** Whether the server responds to {@code srvr} within the timeout, in any mode. */
    public static boolean serves(String host, int port, int timeoutMs) {
        return answer(host, port, timeoutMs).contains(MODE);
    }

    /** Whether the server leads its ensemble. */
    public static boolean leads(String host, int port, int timeoutMs) {
        return answer(host, port, timeoutMs).contains(MODE + "leader");
    }

    private static String answer(String host, int port, int timeoutMs) {
        try (Socket socket = new Socket()) {
            socket.setSoTimeout(timeoutMs);
            socket.connect(new InetSocketAddress(host, port), timeoutMs);
            socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
            byte[] reply = socket.getInputStream().readNBytes(MAX_REPLY_BYTES);
            return new String(reply, StandardCharsets.US_ASCII);
        } catch (IOException e) {
            return "";
        }
    }
}
