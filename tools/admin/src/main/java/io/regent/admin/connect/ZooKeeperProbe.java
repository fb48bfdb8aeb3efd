package io.regent.admin.connect;

import io.regent.zk.client.ServerStatus;
import io.regent.zk.client.ZkSecurity;
import java.io.IOException;
import java.util.Optional;

/**
 * Checks whether a ZooKeeper server on this machine serves, with {@code srvr}: the four-letter word that is allowed by
 * default.
 *
 * <p>Stateless; any thread.
 */
public final class ZooKeeperProbe {
    /** The {@link #mode} of an ensemble's leader. */
    public static final String LEADER = "leader";

    private static final String MODE = "Mode: ";

    private ZooKeeperProbe() {}

    /** Whether the server responds to {@code srvr} within the timeout, in any mode. */
    public static boolean serves(String host, int port, int timeoutMs, ZkSecurity security) {
        return status(host, port, timeoutMs, security).contains(MODE);
    }

    /** The server's role, such as "leader", "follower" or "standalone"; empty when it does not serve. */
    public static Optional<String> mode(String host, int port, int timeoutMs, ZkSecurity security) {
        return status(host, port, timeoutMs, security)
                .lines()
                .filter(line -> line.startsWith(MODE))
                .map(line -> line.substring(MODE.length()))
                .findFirst();
    }

    private static String status(String host, int port, int timeoutMs, ZkSecurity security) {
        try {
            return ServerStatus.read(host, port, security, timeoutMs);
        } catch (IOException e) {
            return "";
        }
    }
}
