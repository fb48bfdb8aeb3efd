package io.regent.zk.client;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches a znode, reads it again after each change, and keeps the latest result. Session's thread only.
 *
 * <p>At most one read is in flight. However many changes arrive meanwhile, one more read follows. A read that fails
 * because the connection is lost is repeated when the owner calls {@link #watch} on the reconnect; after any other
 * failure it is retried.
 */
public final class WatchedZnode<T> {

    private static final Logger LOG = LoggerFactory.getLogger(WatchedZnode.class);

    private final String path;
    private final ZkSession session;
    private final Function<ZkHandle, CompletableFuture<T>> reader;
    private final Consumer<T> receiver;
    private final AddWatchMode mode;
    /** The children that have a watch of their own on this connection. */
    private final Set<String> watchedChildren = new HashSet<>();
    /** Whether the server of this connection has refused a recursive watch, so that each child needs its own. */
    private boolean watchesEachChild;

    private T last;
    private ZkHandle watchedHandle;
    private Watcher watcher;
    private boolean reading;
    private boolean stale;
    private boolean stopped;

    /**
     * @param mode a recursive watch covers only the znode and its children on a server that has no such watches
     * @param initial the result of {@link #last} before the first read
     * @param reader reads the znode, and what belongs to it
     * @param receiver gets each result, after {@link #last} has been updated
     */
    public WatchedZnode(
            String path,
            AddWatchMode mode,
            ZkSession session,
            T initial,
            Function<ZkHandle, CompletableFuture<T>> reader,
            Consumer<T> receiver) {
        this.path = path;
        this.mode = mode;
        this.session = session;
        this.last = initial;
        this.reader = reader;
        this.receiver = receiver;
    }

    /** The latest result. */
    public T last() {
        return last;
    }

    /** Whether the latest result includes all known changes. */
    public boolean isCurrent() {
        return !stale && !reading;
    }

    /**
     * Sets the watch in this session, and reads. To be called after a reconnect too, since missed changes are not
     * replayed.
     */
    @SuppressWarnings("ReferenceEquality") // A handle stands for one session of ZooKeeper, so its identity counts.
    public void watch(ZkHandle handle) {
        if (handle != watchedHandle) {
            watchedHandle = handle;
            watcher = event -> {
                if (event.getType() != EventType.None) {
                    session.thread().execute(this::readAgain);
                }
            };
        }
        watchesEachChild = false;
        watchedChildren.clear();
        watch(handle, mode);
    }

    private void watch(ZkHandle handle, AddWatchMode possible) {
        Calls.then(handle.watch(path, possible, watcher), watched -> {}, failure -> watchFailed(handle, failure));
        readAgain();
    }

    @SuppressWarnings("ReferenceEquality") // A handle stands for one session of ZooKeeper, so its identity counts.
    private void watchFailed(ZkHandle handle, ZkFailure failure) {
        if (failure.is(Code.UNIMPLEMENTED)) {
            watchesEachChild = true;
            watch(handle, AddWatchMode.PERSISTENT);
        } else if (!failure.outcomeUnknown() && !stopped) {
            LOG.error("Cannot watch {}; retrying: {}", path, failure.getMessage());
            session.thread()
                    .schedule(
                            ZkSession.RETRY_MS,
                            () -> session.handle().filter(now -> now == handle).ifPresent(this::watch));
        }
    }

    /** Reads again, as after a change of the znode. */
    public void readAgain() {
        stale = true;
        if (!reading) {
            session.handle().ifPresent(this::read);
        }
    }

    @SuppressWarnings("ReferenceEquality") // A handle stands for one session of ZooKeeper, so its identity counts.
    private void read(ZkHandle handle) {
        reading = true;
        stale = false;
        Calls.then(
                reader.apply(handle),
                result -> {
                    reading = false;
                    // A result from an expired session is dropped, and read again in the current one.
                    boolean current =
                            session.handle().filter(now -> now == handle).isPresent();
                    if (current) {
                        last = result;
                        receiver.accept(result);
                    }
                    if (stale || !current) {
                        readAgain();
                    }
                },
                failure -> {
                    reading = false;
                    readFailed(failure);
                });
        if (watchesEachChild) {
            Calls.then(
                    handle.children(path),
                    names -> watchNewChildren(handle, names),
                    failure -> watchFailed(handle, failure));
        }
    }

    /**
     * Watches the children that have no watch yet. This runs alongside the read, so as not to delay it. A child may
     * therefore change before its watch is set, so another read follows.
     */
    @SuppressWarnings("ReferenceEquality") // A handle stands for one session of ZooKeeper, so its identity counts.
    private void watchNewChildren(ZkHandle handle, List<String> names) {
        for (String name : names) {
            if (handle == watchedHandle && watchedChildren.add(name)) {
                Calls.then(
                        handle.watch(path + "/" + name, AddWatchMode.PERSISTENT, watcher),
                        watched -> readAgain(),
                        failure -> watchFailed(handle, failure));
            }
        }
    }

    private void readFailed(ZkFailure failure) {
        stale = true;
        boolean hasSession = session.handle().isPresent();
        if (hasSession && (!failure.outcomeUnknown() || session.isConnected())) {
            LOG.warn("Cannot read {}; retrying in {} ms: {}", path, ZkSession.RETRY_MS, failure.getMessage());
            session.thread().schedule(ZkSession.RETRY_MS, this::readAgain);
        }
    }

    /** Stops retrying to set the watch. */
    public void stop() {
        stopped = true;
    }
}
