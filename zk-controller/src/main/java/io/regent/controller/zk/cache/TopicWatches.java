package io.regent.controller.zk.cache;

import io.regent.metadata.znode.ConfigZnode;
import io.regent.metadata.znode.TopicZnode;
import io.regent.zk.client.Calls;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.Znode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets the watches on all topics and their configurations in each session, and knows whether they are complete.
 * Session's thread only. Its owner reads the changes.
 *
 * <p>Where the server has no recursive watches, it watches the list of topics, and each znode that is read by
 * {@link #read}. These watches are never complete, as they leave out partitions' states.
 */
final class TopicWatches {

    private static final Logger LOG = LoggerFactory.getLogger(TopicWatches.class);

    private final ZkSession session;
    private final Consumer<String> onChange;
    private final Runnable onRetry;
    private final Runnable onUnsupported;

    /** The current session; null between two. */
    private ZkHandle handle;

    private Watcher watcher;
    private boolean complete;
    private boolean unsupported;

    /**
     * @param onChange gets the path of each changed znode, on the session's thread
     * @param onRetry is run when watches that ZooKeeper refused should be set again
     * @param onUnsupported is run when the server turns out to have no recursive watches: what was read so far is not
     *     watched
     */
    TopicWatches(ZkSession session, Consumer<String> onChange, Runnable onRetry, Runnable onUnsupported) {
        this.session = session;
        this.onChange = onChange;
        this.onRetry = onRetry;
        this.onUnsupported = onUnsupported;
    }

    /** A session has begun. It has no watches yet. */
    void began(ZkHandle newHandle) {
        handle = newHandle;
        watcher = event -> {
            if (event.getType() != EventType.None && event.getType() != EventType.PersistentWatchRemoved) {
                session.thread().execute(() -> report(newHandle, event.getPath()));
            }
        };
    }

    /** The session has ended. */
    void ended() {
        handle = null;
    }

    /** Whether the watches are set, so that every change since {@link #set} has been reported or will be. */
    boolean areComplete() {
        return complete;
    }

    /** Whether the connected server has no recursive watches. */
    boolean areUnsupported() {
        return unsupported;
    }

    /** Sets the watches. To be called before reading, so that no change in between is missed. */
    @SuppressWarnings("ReferenceEquality") // A handle stands for one session of ZooKeeper, so its identity counts.
    void set() {
        complete = false;
        unsupported = false;
        ZkHandle watchedHandle = handle;
        Calls.then(
                watch(TopicZnode.PARENT)
                        .thenCombine(watch(ConfigZnode.EntityType.TOPICS.parent()), (topics, configs) -> true),
                watched -> complete = watchedHandle == handle,
                failure -> refused(watchedHandle, failure));
    }

    /** Reads znodes, so that the next change of each that exists is reported. */
    CompletableFuture<List<Optional<Znode>>> read(List<String> paths) {
        return unsupported ? handle.readAndWatch(paths, watcher) : handle.readAll(paths);
    }

    /** Makes sure that the creation of a znode is reported, which {@link #read} has found missing. */
    void watchMissing(String path) {
        if (!unsupported) {
            return;
        }
        ZkHandle watchedHandle = handle;
        Calls.then(
                handle.watch(path, AddWatchMode.PERSISTENT, watcher).thenCompose(watched -> watchedHandle.read(path)),
                found -> found.ifPresent(created -> report(watchedHandle, path)),
                failure -> refused(watchedHandle, failure));
    }

    private void watchNames() {
        ZkHandle watchedHandle = handle;
        Calls.then(
                handle.watch(TopicZnode.PARENT, AddWatchMode.PERSISTENT, watcher),
                watched -> report(watchedHandle, TopicZnode.PARENT),
                failure -> refused(watchedHandle, failure));
    }

    @SuppressWarnings("ReferenceEquality") // A handle stands for one session of ZooKeeper, so its identity counts.
    private void report(ZkHandle watchedHandle, String path) {
        if (watchedHandle == handle) {
            onChange.accept(path);
        }
    }

    /** Removes the watch on topics, until {@link #set}. If that fails, events still come, which does no harm. */
    void remove() {
        complete = false;
        Calls.then(
                handle.unwatch(TopicZnode.PARENT),
                ended -> LOG.debug("Paused the watch on {} during a burst of writes", TopicZnode.PARENT),
                failure -> LOG.info("Cannot pause the watch on {}: {}", TopicZnode.PARENT, failure.getMessage()));
    }

    private CompletableFuture<Void> watch(String path) {
        return handle.watch(path, AddWatchMode.PERSISTENT_RECURSIVE, watcher);
    }

    @SuppressWarnings("ReferenceEquality") // A handle stands for one session of ZooKeeper, so its identity counts.
    private void refused(ZkHandle watchedHandle, ZkFailure failure) {
        if (watchedHandle != handle || failure.outcomeUnknown()) {
            return;
        }
        if (failure.is(Code.UNIMPLEMENTED)) {
            unsupported = true;
            LOG.warn(
                    "This ZooKeeper server cannot watch {} recursively, because it is older than 3.6 or runs "
                            + "WatchManagerOptimized. Each new controller reads all topics first, as Apache Kafka's does",
                    TopicZnode.PARENT);
            watchNames();
            onUnsupported.run();
        } else {
            LOG.error("Cannot watch {}; retrying: {}", TopicZnode.PARENT, failure.getMessage());
            session.thread().schedule(ZkSession.RETRY_MS, () -> {
                if (watchedHandle == handle) {
                    onRetry.run();
                }
            });
        }
    }
}
