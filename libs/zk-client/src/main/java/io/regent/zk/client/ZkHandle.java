package io.regent.zk.client;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.Watcher;

/**
 * The calls of one ZooKeeper session. All are asynchronous and pipelined: ZooKeeper serves them in the order in which
 * they are made, and none waits for the reply to the one before.
 *
 * <p>Thread-safe. Futures complete on the session's thread, and fail with {@link ZkFailure}. Watch events that
 * ZooKeeper sends before a reply are delivered before it. Nothing is retried: after a lost connection, only the caller
 * knows whether that is safe.
 */
public interface ZkHandle {

    /** The session's id, which ZooKeeper stores as the owner of its ephemeral znodes. */
    long sessionId();

    /** Reads one znode; empty if it does not exist. */
    CompletableFuture<Optional<Znode>> read(String path);

    /**
     * Reads many znodes in one call. Results have the order of the paths, and are empty where a znode does not exist.
     * The caller limits the number of paths.
     */
    CompletableFuture<List<Optional<Znode>>> readAll(List<String> paths);

    /**
     * As {@link #readAll}, and notifies the watcher of at least the next change of each znode that exists, unless the
     * connection is lost before. Every server supports this.
     */
    default CompletableFuture<List<Optional<Znode>>> readAndWatch(List<String> paths, Watcher watcher) {
        return CompletableFuture.allOf(paths.stream()
                        .map(path -> watch(path, AddWatchMode.PERSISTENT, watcher))
                        .toArray(CompletableFuture[]::new))
                .thenCompose(watched -> readAll(paths));
    }

    /** The names of a znode's children; empty when it does not exist. */
    CompletableFuture<List<String>> children(String path);

    /**
     * Applies all of these operations or none. Fails with the code and path of the first one that failed. Each new
     * znode gets the ACL of its path.
     */
    CompletableFuture<List<OpResult>> multi(List<Op> ops);

    /** Creates a znode. Returns its path, which for a sequential znode ends with its number. */
    CompletableFuture<String> create(String path, byte[] data, CreateMode mode);

    /** Replaces a znode's data if it has this version (-1: any). Returns the new version. */
    CompletableFuture<Integer> set(String path, byte[] data, int expectedVersion);

    /**
     * Notifies the watcher of each later change at the path, and below it if recursive, until the connection is lost.
     * Fails with {@code UNIMPLEMENTED} if this server has no recursive watches.
     */
    CompletableFuture<Void> watch(String path, AddWatchMode mode, Watcher watcher);

    /** Removes all watches on exactly this path. Events before the reply are still delivered. */
    CompletableFuture<Void> unwatch(String path);

    /**
     * Lets the server of this session catch up: it serves later calls only when it has applied every write that was
     * complete by now.
     */
    CompletableFuture<Void> sync(String path);
}
