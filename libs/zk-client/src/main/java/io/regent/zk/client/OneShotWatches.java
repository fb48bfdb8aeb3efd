package io.regent.zk.client;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.AsyncCallback.ChildrenCallback;
import org.apache.zookeeper.AsyncCallback.StatCallback;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooKeeper;

/**
 * Emulates persistent watches on a server that has one-shot watches only.
 *
 * <p>Each watch is set again before its event is passed on, so a caller that reads on an event misses no change.
 * Thread-safe.
 */
final class OneShotWatches {

    private final ZooKeeper zooKeeper;
    /** The watchers that set themselves again after each event, by path and then by the caller's watcher. */
    private final Map<String, Map<Watcher, Watcher>> lasting = new ConcurrentHashMap<>();

    OneShotWatches(ZooKeeper zooKeeper) {
        this.zooKeeper = zooKeeper;
    }

    /**
     * Notifies the watcher of each later change of the znode and of the list of its children. Must be called again
     * after a reconnect, since a watch that was just being set is lost. ZooKeeper's client keeps one copy of a watch
     * that is set twice.
     */
    void watch(String path, Watcher watcher) {
        set(
                path,
                lasting.computeIfAbsent(path, key -> new ConcurrentHashMap<>())
                        .computeIfAbsent(watcher, receiver -> lasting(path, receiver)));
    }

    private Watcher lasting(String path, Watcher receiver) {
        return new Watcher() {
            @Override
            public void process(WatchedEvent event) {
                if (event.getType() != EventType.None) {
                    set(path, this);
                }
                receiver.process(event);
            }
        };
    }

    private void set(String path, Watcher watch) {
        zooKeeper.exists(path, watch, (StatCallback) (rc, p, ctx, stat) -> {}, null);
        zooKeeper.getChildren(path, watch, (ChildrenCallback) (rc, p, ctx, children) -> {}, null);
    }
}
