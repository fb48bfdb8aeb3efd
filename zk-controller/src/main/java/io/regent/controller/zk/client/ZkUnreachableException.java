package io.regent.controller.zk.client;

/** ZooKeeper could not be reached, or did not respond, in time. The message names {@code zookeeper.connect} and the timeout. */
public final class ZkUnreachableException extends RuntimeException {

    public ZkUnreachableException(String message) {
        super(message);
    }

    public static ZkUnreachableException timedOut(ZkSettings settings) {
        return new ZkUnreachableException("no response from ZooKeeper at zookeeper.connect=" + settings.connect()
                + " within " + settings.connectionTimeoutMs() + " ms (zookeeper.connection.timeout.ms)");
    }
}
