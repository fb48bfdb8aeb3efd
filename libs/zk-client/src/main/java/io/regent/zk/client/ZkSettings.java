package io.regent.zk.client;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.List;
import org.apache.zookeeper.client.ConnectStringParser;

/**
 * How a node reaches ZooKeeper.
 *
 * @param connect {@code zookeeper.connect}: {@code host:port,host:port/chroot}
 * @param sessionTimeoutMs {@code zookeeper.session.timeout.ms}, as requested; the server may grant another
 * @param connectionTimeoutMs {@code zookeeper.connection.timeout.ms}: how long a starting node waits for its first
 *     session
 * @param maxInFlight {@code zookeeper.max.in.flight.requests}: how many batches are in flight at once
 * @param maxWatchedWrites after this many writes in a row, by this node or by the active controller, a node may pause
 *     its watches on topics
 * @param security TLS, the login, and the ACLs of new znodes
 */
public record ZkSettings(
        String connect,
        int sessionTimeoutMs,
        int connectionTimeoutMs,
        int maxInFlight,
        int maxWatchedWrites,
        ZkSecurity security) {

    /** Kafka's default of {@code zookeeper.max.in.flight.requests}. */
    public static final int DEFAULT_MAX_IN_FLIGHT = 10;

    /** Below this number of writes, watch events cost less than removing the watches and reading all topics again. */
    private static final int DEFAULT_MAX_WATCHED_WRITES = 2_000;

    /** ZooKeeper rounds a session's expiry up to its next tick, and ticks are 2 or 3 seconds long. */
    private static final long EXPIRY_MARGIN_MS = 4_000;

    public ZkSettings(
            String connect, int sessionTimeoutMs, int connectionTimeoutMs, int maxInFlight, ZkSecurity security) {
        this(connect, sessionTimeoutMs, connectionTimeoutMs, maxInFlight, DEFAULT_MAX_WATCHED_WRITES, security);
    }

    public ZkSettings {
        if (connect.isBlank()) {
            throw new IllegalArgumentException("zookeeper.connect is empty");
        }
    }

    /** How long, at most, ZooKeeper keeps the ephemeral znodes of a dead process. */
    public long sessionExpiryMs() {
        return sessionTimeoutMs + EXPIRY_MARGIN_MS;
    }

    /** The part of the connect string that names the servers. */
    public String servers() {
        int slash = connect.indexOf('/');
        return slash < 0 ? connect : connect.substring(0, slash);
    }

    /** Returns the distinct servers of a connect string, each as {@code host:port}, in their order. */
    public static List<String> entriesOf(String connect) {
        return Splitter.on(',')
                .trimResults()
                .omitEmptyStrings()
                .splitToStream(connect.split("/", 2)[0])
                .distinct()
                .toList();
    }

    /** The chroot that holds the cluster's znodes; empty for the root. */
    public String chroot() {
        int slash = connect.indexOf('/');
        String path = slash < 0 ? "" : connect.substring(slash);
        return path.equals("/") ? "" : path;
    }

    /** The same settings, with another value of {@code zookeeper.set.acl}. */
    public ZkSettings settingAcls(boolean sets) {
        return with(security.settingAcls(sets));
    }

    /** The same settings, with other security. */
    public ZkSettings with(ZkSecurity other) {
        return new ZkSettings(connect, sessionTimeoutMs, connectionTimeoutMs, maxInFlight, maxWatchedWrites, other);
    }

    /** Whether all servers' names resolve, and none to an address of this machine. Blocks. */
    public boolean namesOnlyOtherMachines() {
        try {
            for (var server : new ConnectStringParser(connect).getServerAddresses()) {
                for (InetAddress at : InetAddress.getAllByName(server.getHostString())) {
                    if (at.isLoopbackAddress()
                            || at.isAnyLocalAddress()
                            || NetworkInterface.getByInetAddress(at) != null) {
                        return false;
                    }
                }
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
