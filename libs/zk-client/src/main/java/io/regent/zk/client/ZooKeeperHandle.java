package io.regent.zk.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.WatcherType;
import org.apache.zookeeper.common.PathUtils;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@link ZkHandle} over ZooKeeper's own client. Thread-safe.
 *
 * <p>A server older than 3.6 supports neither multi reads nor persistent watches, and a newer one that runs
 * {@code WatchManagerOptimized} does not support the latter. Then znodes are read one by one, pipelined, and
 * {@link OneShotWatches} watches single znodes; trees cannot be watched. That depends on the server that the client is
 * connected to, since the servers of an ensemble may differ while it is upgraded.
 */
final class ZooKeeperHandle implements ZkHandle {

    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperHandle.class);

    volatile SessionClient zooKeeper;
    private final ZkSecurity security;
    private final Executor thread;
    private final LongConsumer latenciesMs;
    private volatile OneShotWatches oneShotWatches;

    /** {@link #use} must be called before anything else. */
    ZooKeeperHandle(ZkSecurity security, Executor thread, LongConsumer latenciesMs) {
        this.security = security;
        this.latenciesMs = latenciesMs;
        this.thread = thread;
    }

    /** Sends all further calls over this client, which replaces the session's previous client if there was one. */
    void use(SessionClient client) {
        oneShotWatches = new OneShotWatches(client);
        zooKeeper = client;
    }

    @Override
    public long sessionId() {
        return zooKeeper.getSessionId();
    }

    @Override
    public CompletableFuture<Optional<Znode>> read(String path) {
        return read(path, null);
    }

    /** @param watcher is notified of the next change if the znode exists; null to set no watch */
    private CompletableFuture<Optional<Znode>> read(String path, Watcher watcher) {
        CompletableFuture<Optional<Znode>> future = timedCall();
        zooKeeper.getData(
                path,
                watcher,
                (rc, p, ctx, data, stat) -> {
                    if (rc == Code.NONODE.intValue()) {
                        complete(future, Optional.empty());
                    } else {
                        settle(future, rc, path, () -> Optional.of(Znode.of(path, data, stat)));
                    }
                },
                null);
        return future;
    }

    @Override
    public CompletableFuture<List<Optional<Znode>>> readAll(List<String> paths) {
        if (paths.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        // The client would send none of the reads if one path is invalid, and log an error.
        boolean fitsOneRequest = !zooKeeper.servers().isOld() && paths.stream().allMatch(ZooKeeperHandle::isValid);
        return fitsOneRequest ? readAtOnce(paths) : readOneByOne(paths, null);
    }

    /**
     * Reads with one-shot watches. They need only one request per znode, and leave no watch behind on a deleted znode.
     */
    @Override
    public CompletableFuture<List<Optional<Znode>>> readAndWatch(List<String> paths, Watcher watcher) {
        return readOneByOne(paths, watcher);
    }

    private CompletableFuture<List<Optional<Znode>>> readOneByOne(List<String> paths, Watcher watcher) {
        List<CompletableFuture<Optional<Znode>>> reads =
                paths.stream().map(path -> readIfValid(path, watcher)).toList();
        return CompletableFuture.allOf(reads.toArray(CompletableFuture[]::new))
                .thenApply(done -> reads.stream().map(CompletableFuture::join).toList());
    }

    /** A path that ZooKeeper does not allow is treated as a missing znode. */
    private CompletableFuture<Optional<Znode>> readIfValid(String path, Watcher watcher) {
        return isValid(path) ? read(path, watcher) : CompletableFuture.supplyAsync(Optional::empty, thread);
    }

    private static boolean isValid(String path) {
        try {
            PathUtils.validatePath(path);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private CompletableFuture<List<Optional<Znode>>> readAtOnce(List<String> paths) {
        CompletableFuture<List<Optional<Znode>>> future = timedCall();
        zooKeeper.multi(
                paths.stream().map(Op::getData).toList(),
                (rc, p, ctx, results) -> {
                    if (results == null) {
                        fail(future, rc, paths.getFirst());
                    } else {
                        settleReads(future, paths, results);
                    }
                },
                null);
        return future;
    }

    private void settleReads(
            CompletableFuture<List<Optional<Znode>>> future, List<String> paths, List<OpResult> results) {
        List<Optional<Znode>> znodes = new ArrayList<>(paths.size());
        for (int i = 0; i < paths.size(); i++) {
            OpResult result = results.get(i);
            if (result instanceof OpResult.GetDataResult found) {
                znodes.add(Optional.of(Znode.of(paths.get(i), found.getData(), found.getStat())));
            } else if (errorOf(result) == Code.NONODE.intValue()) {
                znodes.add(Optional.empty());
            } else {
                fail(future, errorOf(result), paths.get(i));
                return;
            }
        }
        complete(future, znodes);
    }

    @Override
    public CompletableFuture<List<String>> children(String path) {
        CompletableFuture<List<String>> future = timedCall();
        zooKeeper.getChildren(
                path,
                false,
                (rc, p, ctx, names) -> {
                    if (rc == Code.NONODE.intValue()) {
                        complete(future, List.of());
                    } else {
                        settle(future, rc, path, () -> List.copyOf(names));
                    }
                },
                null);
        return future;
    }

    /** The ACL of a znode; empty if it does not exist. */
    CompletableFuture<Optional<List<ACL>>> acl(String path) {
        CompletableFuture<Optional<List<ACL>>> future = timedCall();
        zooKeeper.getACL(
                path,
                null,
                (rc, p, ctx, acl, stat) -> {
                    if (rc == Code.NONODE.intValue()) {
                        complete(future, Optional.empty());
                    } else {
                        settle(future, rc, path, () -> Optional.of(List.copyOf(acl)));
                    }
                },
                null);
        return future;
    }

    @Override
    public CompletableFuture<List<OpResult>> multi(List<Op> ops) {
        CompletableFuture<List<OpResult>> future = timedCall();
        zooKeeper.multi(
                security.setsAcls() ? ZnodeAcls.secured(ops, security) : ops,
                (rc, p, ctx, results) -> {
                    if (rc == Code.OK.intValue()) {
                        complete(future, results);
                    } else {
                        fail(future, rc, failedPath(ops, results));
                    }
                },
                null);
        return future;
    }

    /**
     * Returns the path of the first operation with an error. The operations before it have the code 0 (rolled back),
     * and those after it have an error too.
     */
    private static String failedPath(List<Op> ops, List<OpResult> results) {
        if (results != null) {
            for (int i = 0; i < results.size() && i < ops.size(); i++) {
                if (errorOf(results.get(i)) != 0) {
                    return ops.get(i).getPath();
                }
            }
        }
        return ops.get(0).getPath();
    }

    private static int errorOf(OpResult result) {
        return result instanceof OpResult.ErrorResult error ? error.getErr() : 0;
    }

    @Override
    public CompletableFuture<String> create(String path, byte[] data, CreateMode mode) {
        CompletableFuture<String> future = timedCall();
        zooKeeper.create(
                path,
                data,
                security.acls(path),
                mode,
                (rc, p, ctx, name) -> settle(future, rc, path, () -> name),
                (Object) null);
        return future;
    }

    @Override
    public CompletableFuture<Integer> set(String path, byte[] data, int expectedVersion) {
        CompletableFuture<Integer> future = timedCall();
        zooKeeper.setData(
                path,
                data,
                expectedVersion,
                (int rc, String p, Object ctx, Stat stat) -> settle(future, rc, path, () -> stat.getVersion()),
                null);
        return future;
    }

    @Override
    public CompletableFuture<Void> watch(String path, AddWatchMode mode, Watcher watcher) {
        CompletableFuture<Void> future = timedCall();
        if (zooKeeper.servers().isOld()) {
            watchWithoutPersistence(path, mode, watcher, future);
            return future;
        }
        zooKeeper.addWatch(
                path,
                watcher,
                mode,
                (rc, p, ctx) -> {
                    if (rc == Code.MARSHALLINGERROR.intValue()) {
                        // This is the response of a server that runs WatchManagerOptimized.
                        watchWithoutPersistence(path, mode, watcher, future);
                    } else {
                        settle(future, rc, path, () -> null);
                    }
                },
                null);
        return future;
    }

    private void watchWithoutPersistence(
            String path, AddWatchMode mode, Watcher watcher, CompletableFuture<Void> future) {
        if (mode == AddWatchMode.PERSISTENT) {
            oneShotWatches.watch(path, watcher);
            complete(future, null);
        } else {
            thread.execute(() -> future.completeExceptionally(new ZkFailure(Code.UNIMPLEMENTED, path)));
        }
    }

    @Override
    public CompletableFuture<Void> unwatch(String path) {
        CompletableFuture<Void> future = timedCall();
        // Removing a single watcher only has an effect in the client: the server would continue to send events.
        zooKeeper.removeAllWatches(
                path,
                WatcherType.Any,
                false,
                (rc, p, ctx) -> {
                    // Below a chroot, the client of ZooKeeper 3.10.0 reports this although the server has removed them.
                    if (rc == Code.NOWATCHER.intValue()) {
                        complete(future, null);
                    } else {
                        settle(future, rc, path, () -> null);
                    }
                },
                null);
        return future;
    }

    @Override
    public CompletableFuture<Void> sync(String path) {
        CompletableFuture<Void> future = timedCall();
        zooKeeper.sync(path, (rc, p, ctx) -> settle(future, rc, path, () -> null), null);
        return future;
    }

    private <T> CompletableFuture<T> timedCall() {
        long startNs = System.nanoTime();
        return new CompletableFuture<>() {
            // Measure here, because a dependent stage would run after the caller's stages and include their time.
            @Override
            public boolean complete(T result) {
                latenciesMs.accept(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs));
                return super.complete(result);
            }
        };
    }

    private <T> void settle(CompletableFuture<T> future, int rc, String path, Supplier<T> result) {
        if (rc == Code.OK.intValue()) {
            complete(future, result.get());
        } else {
            fail(future, rc, path);
        }
    }

    private <T> void complete(CompletableFuture<T> future, T result) {
        thread.execute(() -> future.complete(result));
    }

    private void fail(CompletableFuture<?> future, int rc, String path) {
        Code code = Code.get(rc);
        if (code == Code.UNIMPLEMENTED) {
            // With this reply the server closes the connection. The call can be repeated on the next one.
            zooKeeper.servers().foundOld();
            code = Code.CONNECTIONLOSS;
        } else if (code == Code.SESSIONMOVED) {
            leaveConnection();
        }
        ZkFailure failure = new ZkFailure(code, path);
        thread.execute(() -> future.completeExceptionally(failure));
    }

    /**
     * Reconnects, which claims the session back from a server that has processed an old attempt to connect. Until then
     * ZooKeeper refuses all writes, and a server older than 3.6 keeps the connection open if they are multis
     * (ZOOKEEPER-2886).
     */
    private void leaveConnection() {
        ServerRotation servers = zooKeeper.servers();
        servers.current().filter(ServerRotation.Connection::established).ifPresent(connection -> {
            LOG.warn("Another ZooKeeper server has claimed session 0x{}; reconnecting", Long.toHexString(sessionId()));
            servers.leave(connection);
        });
    }
}
