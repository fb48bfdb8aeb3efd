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

    public static ZkUnreachableException unusable(ZkSettings settings, Exception cause) {
        return new ZkUnreachableException(
                "zookeeper.connect=" + settings.connect() + " cannot be used: " + cause.getMessage());
    }
}
