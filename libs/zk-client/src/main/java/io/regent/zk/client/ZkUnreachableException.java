package io.regent.zk.client;

/**
 * ZooKeeper could not be reached, or did not respond, in time, or has refused this node. The message names
 * {@code zookeeper.connect} and the cause.
 */
public final class ZkUnreachableException extends RuntimeException {

    public ZkUnreachableException(String message) {
        super(message);
    }

    public static ZkUnreachableException timedOut(ZkSettings settings) {
        return new ZkUnreachableException("no response from ZooKeeper at zookeeper.connect=" + settings.connect()
                + " within " + settings.connectionTimeoutMs() + " ms (zookeeper.connection.timeout.ms)");
    }

    /** For a timeout before the first session, when the address may be that of another program. */
    public static ZkUnreachableException neverResponded(ZkSettings settings) {
        return new ZkUnreachableException(timedOut(settings).getMessage()
                + "; check that this is ZooKeeper's client port and not a broker's, and that no firewall blocks it");
    }

    public static ZkUnreachableException unusable(ZkSettings settings, Exception cause) {
        return new ZkUnreachableException(
                "zookeeper.connect=" + settings.connect() + " cannot be used: " + cause.getMessage());
    }
}
