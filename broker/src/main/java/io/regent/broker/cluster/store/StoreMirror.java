package io.regent.broker.cluster.store;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.regent.broker.security.store.SharedStore;
import io.regent.broker.security.store.ZnodeLayout;
import io.regent.common.LogText;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.ClusterIdZnode;
import io.regent.zk.client.Chroot;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.CuratorEvent;
import org.apache.kafka.common.KafkaException;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.common.PathUtils;

/** Reads the znodes of a {@link ZkSharedStore}, and keeps its listener up to date. Used by the store's thread only; calls block. */
final class StoreMirror<K, V> {
    /** The version of a znode that does not exist. */
    static final int ABSENT = -1;

    record Stored<V>(Optional<V> value, int version) {}

    private final CuratorBatches zk;
    private final CuratorFramework curator;
    private final ZnodeLayout<K, V> layout;
    private final ChangeNotifications<K> notifications;
    private final SharedStore.Listener<K, V> listener;

    /** The keys of which the listener has a value. */
    private final Set<K> present = new HashSet<>();

    private final Map<K, String> unreadable = new HashMap<>();

    /** The cluster that ZooKeeper held at the start; empty for an ensemble that holds only ACLs. */
    private Optional<String> clusterId = Optional.empty();

    /** The session in which everything was last read, if no notification has been missed since. */
    private OptionalLong currentIn = OptionalLong.empty();

    StoreMirror(
            CuratorBatches zk,
            ZnodeLayout<K, V> layout,
            ChangeNotifications<K> notifications,
            SharedStore.Listener<K, V> listener) {
        this.zk = zk;
        this.curator = zk.curator();
        this.layout = layout;
        this.notifications = notifications;
        this.listener = listener;
    }

    /** Creates the parents that are missing, and reads everything. */
    void load() throws Exception {
        if (curator.checkExists().forPath("/") == null) {
            Chroot.create(zk.settings());
        }
        for (String parent : Iterables.concat(layout.parents().keySet(), layout.notificationParents())) {
            if (curator.checkExists().forPath(parent) == null) {
                create(parent);
            }
        }
        clusterId = readClusterId();
        catchUp();
    }

    private void create(String parent) throws Exception {
        try {
            curator.create().creatingParentsIfNeeded().forPath(parent, null);
        } catch (KeeperException.NodeExistsException e) {
            // Another node is starting too.
        }
    }

    private Optional<String> readClusterId() throws Exception {
        try {
            return Optional.of(ClusterIdZnode.decode(curator.getData().forPath(ClusterIdZnode.PATH)));
        } catch (KeeperException.NoNodeException | BadZnodeException e) {
            return Optional.empty();
        }
    }

    /** Repeats what has failed, and removes old notifications. Called periodically. */
    void keepHouse() throws Exception {
        if (!currentIn.equals(session())) {
            catchUp();
        }
        // A repair by hand comes without a notification.
        refresh(unreadable.keySet());
        notifications.removeOld();
    }

    private OptionalLong session() throws Exception {
        return OptionalLong.of(curator.getZookeeperClient().getZooKeeper().getSessionId());
    }

    /** Gives the listener all changes that were made before this call. After a failure or in a new session it reads everything. */
    void catchUp() throws Exception {
        OptionalLong session = session();
        boolean wasCurrent = currentIn.equals(session);
        currentIn = OptionalLong.empty();
        // This session's server may lag behind. It handles the reads that follow after the sync.
        curator.sync().forPath("/");
        List<String> announced = notifications.listNew();
        Optional<Set<K>> changed = wasCurrent ? notifications.keys(announced) : Optional.empty();
        refresh(changed.isPresent() ? changed.get() : allKeys());
        currentIn = session;
    }

    private Set<K> allKeys() throws Exception {
        // To follow a ZooKeeper that has lost its data would remove every DENY.
        if (clusterId.isPresent() && !clusterId.equals(readClusterId())) {
            throw new KafkaException("ZooKeeper does not hold the cluster " + clusterId.get() + " any more");
        }
        Set<K> keys = new HashSet<>(present);
        for (Map.Entry<String, Function<String, K>> parent : layout.parents().entrySet()) {
            curator.getChildren().forPath(parent.getKey()).stream()
                    .map(parent.getValue())
                    .forEach(keys::add);
        }
        return keys;
    }

    private void refresh(Set<K> keys) throws Exception {
        publish(Maps.transformValues(read(keys), Stored::value));
    }

    /** Keys that cannot be read are reported to the listener, and left out. */
    Map<K, Stored<V>> read(Set<K> keys) throws Exception {
        Map<K, Stored<V>> found = new HashMap<>();
        keys.forEach(key -> found.put(key, new Stored<>(Optional.empty(), ABSENT)));
        List<K> possible =
                keys.stream().filter(key -> isValid(layout.path(key))).toList();
        Iterator<CuratorEvent> results =
                zk.read(Lists.transform(possible, layout::path)).iterator();
        for (K key : possible) {
            try {
                found.put(key, stored(key, results.next()));
            } catch (BadZnodeException e) {
                found.remove(key);
                String problem = LogText.of(e.getMessage());
                if (!problem.equals(unreadable.put(key, problem))) {
                    listener.unreadable(key, problem);
                }
            }
        }
        return found;
    }

    private Stored<V> stored(K key, CuratorEvent result) throws BadZnodeException, KeeperException {
        Code code = CuratorBatches.codeOf(result);
        return switch (code) {
            case OK ->
                new Stored<>(
                        layout.decode(key, result.getData()), result.getStat().getVersion());
            case NONODE -> new Stored<>(Optional.empty(), ABSENT);
            case NOAUTH -> throw new BadZnodeException(layout.path(key), "this node's ZooKeeper login may not read it");
            default -> throw KeeperException.create(code, layout.path(key));
        };
    }

    private static boolean isValid(String path) {
        try {
            PathUtils.validatePath(path);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Passes on values that have just been read or written. */
    void publish(Map<K, Optional<V>> values) {
        if (values.isEmpty()) {
            return;
        }
        listener.changed(values);
        values.forEach((key, value) -> {
            unreadable.remove(key);
            if (value.isPresent()) {
                present.add(key);
            } else {
                present.remove(key);
            }
        });
    }
}
