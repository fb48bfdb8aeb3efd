package io.regent.broker.cluster.store;

import io.regent.broker.security.store.ZnodeLayout;
import io.regent.common.LogText;
import io.regent.metadata.znode.BadZnodeException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.curator.framework.api.CuratorEvent;
import org.apache.kafka.common.utils.Time;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Watcher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The sequential znodes by which brokers announce changes to a {@link ZkSharedStore}. Used by the store's thread only. */
final class ChangeNotifications<K> {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeNotifications.class);

    /** As in Kafka, whose brokers miss a change if its notification is removed before they read it. */
    static final long KEEP_MS = 15 * 60 * 1_000;

    /** The most notifications to remove at a time, so that changes do not wait for long. */
    private static final int MAX_REMOVALS = 5_000;

    private final CuratorBatches zk;
    private final ZnodeLayout<K, ?> layout;
    private final Watcher watcher;
    private final Time time;

    /** When each existing notification was first listed. Its age counts from then, so brokers' clocks need not agree. */
    private final Map<String, Long> listedAtMs = new LinkedHashMap<>();

    /** @param watcher is called when there are new notifications */
    ChangeNotifications(CuratorBatches zk, ZnodeLayout<K, ?> layout, Watcher watcher, Time time) {
        this.zk = zk;
        this.layout = layout;
        this.watcher = watcher;
        this.time = time;
    }

    /** The paths of the notifications that no earlier call has returned. Sets the watches. */
    List<String> listNew() throws Exception {
        Set<String> paths = new HashSet<>();
        for (String parent : layout.notificationParents()) {
            zk.curator()
                    .getChildren()
                    .usingWatcher(watcher)
                    .forPath(parent)
                    .forEach(name -> paths.add(parent + "/" + name));
        }
        listedAtMs.keySet().retainAll(paths);
        paths.removeIf(listedAtMs::containsKey);
        long nowMs = time.hiResClockMs();
        paths.forEach(path -> listedAtMs.put(path, nowMs));
        return List.copyOf(paths);
    }

    /** The keys that these notifications name; empty if one is gone or unreadable, so that any key may have changed. */
    Optional<Set<K>> keys(List<String> paths) throws Exception {
        Set<K> keys = new HashSet<>();
        List<CuratorEvent> read = zk.read(paths);
        for (int i = 0; i < paths.size(); i++) {
            if (CuratorBatches.codeOf(read.get(i)) != Code.OK) {
                return Optional.empty();
            }
            try {
                keys.add(layout.notified(paths.get(i), read.get(i).getData()));
            } catch (BadZnodeException e) {
                LOG.warn(
                        "Cannot parse the notification {}: {}. All values are read again",
                        e.path(),
                        LogText.of(e.reason()));
                return Optional.empty();
            }
        }
        return Optional.of(keys);
    }

    /** Removes old notifications. Every broker does this, so some may be gone already. */
    void removeOld() throws Exception {
        long oldMs = time.hiResClockMs() - KEEP_MS;
        List<String> old = listedAtMs.entrySet().stream()
                .takeWhile(listed -> listed.getValue() <= oldMs)
                .limit(MAX_REMOVALS)
                .map(Map.Entry::getKey)
                .toList();
        var unused = zk.delete(old);
        old.forEach(listedAtMs::remove);
    }
}
