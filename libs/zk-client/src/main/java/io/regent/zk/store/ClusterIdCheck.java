package io.regent.zk.store;

import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.ClusterIdZnode;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.Znode;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Tells a value that was removed from one that is missing because ZooKeeper has lost the cluster's data. Stateless. */
public final class ClusterIdCheck {
    private ClusterIdCheck() {}

    /** ZooKeeper holds another cluster, or none: it has lost its data, or it is another ensemble. */
    public static final class OtherClusterException extends RuntimeException {
        OtherClusterException(String expected, String found) {
            super(
                    "ZooKeeper does not hold this cluster: " + ClusterIdZnode.PATH + " should be " + expected
                            + " but is " + found,
                    null,
                    false,
                    false);
        }
    }

    /** Returns the id of the cluster that ZooKeeper holds; empty if its znode is missing or cannot be parsed. */
    public static CompletableFuture<Optional<String>> read(ZkHandle handle) {
        return handle.read(ClusterIdZnode.PATH).thenApply(found -> found.flatMap(ClusterIdCheck::decode));
    }

    /** Fails with {@link OtherClusterException} unless ZooKeeper holds this cluster. */
    public static CompletableFuture<Void> require(ZkHandle handle, String clusterId) {
        return read(handle).thenAccept(found -> {
            if (!found.equals(Optional.of(clusterId))) {
                throw new OtherClusterException(clusterId, found.orElse("missing or unreadable"));
            }
        });
    }

    private static Optional<String> decode(Znode znode) {
        try {
            return Optional.of(ClusterIdZnode.decode(znode.data()));
        } catch (BadZnodeException e) {
            return Optional.empty();
        }
    }
}
