package io.regent.zk.store;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import com.google.common.math.IntMath;
import io.regent.common.Printable;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.zk.client.Calls;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSettings;
import io.regent.zk.client.Znode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.KeeperException.Code;

/**
 * Reads the znodes of a {@link SharedStore}, and keeps its listener up to date. Only the session's thread uses it, for
 * one task at a time.
 */
final class StoreMirror<K, V> {
    /** The version of a znode that does not exist. */
    static final int ABSENT = -1;

    /**
     * With the default of {@code zookeeper.max.in.flight.requests}, this gives half of the calls at which a server
     * throttles.
     */
    private static final int CALLS_PER_REQUEST_IN_FLIGHT = 50;

    record Stored<V>(Optional<V> value, int version) {}

    private final ZnodeLayout<K, V> layout;
    private final List<String> parents;
    private final Notifications<K> notifications;
    private final SharedStore.Listener<K, V> listener;
    private final int callsInFlight;

    /** The keys of which the listener has a value. */
    private final Set<K> present = new HashSet<>();

    /** The keys whose znodes cannot be read, each with the problem that the listener was told. */
    private final Map<K, String> unreadable = new HashMap<>();

    /** The cluster that ZooKeeper held at the start; empty for an ensemble that holds only ACLs. */
    private Optional<String> clusterId = Optional.empty();

    /** Whether the listener has the changes of all notifications that were read. */
    private boolean isCurrent;

    StoreMirror(
            ZnodeLayout<K, V> layout,
            Notifications<K> notifications,
            SharedStore.Listener<K, V> listener,
            ZkSettings settings) {
        this.layout = layout;
        this.parents = ImmutableList.copyOf(Iterables.concat(layout.parents().keySet(), layout.notificationParents()));
        this.notifications = notifications;
        this.listener = listener;
        this.callsInFlight = IntMath.saturatedMultiply(settings.maxInFlight(), CALLS_PER_REQUEST_IN_FLIGHT);
    }

    /** How many values are read or written at once. */
    int callsInFlight() {
        return callsInFlight;
    }

    /** Creates the parents that are missing, and reads everything. */
    CompletableFuture<Void> load(ZkHandle handle) {
        return Calls.createMissing(handle, parents)
                .thenCompose(created -> ClusterIdCheck.read(handle))
                .thenAccept(found -> clusterId = found)
                .thenCompose(known -> catchUp(handle));
    }

    /**
     * Repeats what has failed, and removes old notifications. Unreadable znodes are read again, since a repair by hand
     * has no notification.
     */
    CompletableFuture<Void> keepHouse(ZkHandle handle) {
        return (isCurrent && unreadable.isEmpty() ? CompletableFuture.<Void>completedFuture(null) : catchUp(handle))
                .thenRun(() -> notifications.removeOld(handle));
    }

    /**
     * Gives the listener all changes that were made before this call. It reads everything if a change may have been
     * missed.
     */
    CompletableFuture<Void> catchUp(ZkHandle handle) {
        boolean wasCurrent = isCurrent;
        isCurrent = false;
        // This session's server may lag behind. It handles the following reads after the sync.
        var _ = handle.sync("/");
        return notifications
                .readNew(handle)
                // A deleted parent is listed as an empty one.
                .thenCombine(requireExisting(handle, layout.notificationParents()), (news, existing) -> news)
                .thenCompose(news -> wasCurrent && news.isComplete() && !news.isNewConnection()
                        ? CompletableFuture.completedFuture(news.keys())
                        : allKeys(handle))
                .thenCompose(keys -> refresh(handle, List.copyOf(Sets.union(keys, unreadable.keySet()))))
                .thenRun(() -> isCurrent = true);
    }

    private CompletableFuture<Set<K>> allKeys(ZkHandle handle) {
        Set<K> keys = new HashSet<>(present);
        return requireData(handle)
                .thenCompose(intact -> Calls.pipeline(
                        List.copyOf(layout.parents().entrySet()),
                        callsInFlight,
                        parent -> handle.children(parent.getKey())
                                .thenAccept(names ->
                                        names.stream().map(parent.getValue()).forEach(keys::add))))
                .thenApply(listed -> keys);
    }

    /** Fails if ZooKeeper has lost its data, since following it would remove every DENY. */
    private CompletableFuture<Void> requireData(ZkHandle handle) {
        return clusterId
                .map(id -> ClusterIdCheck.require(handle, id))
                .orElseGet(() -> CompletableFuture.completedFuture(null))
                .thenCompose(ours -> requireExisting(handle, parents));
    }

    private static CompletableFuture<Void> requireExisting(ZkHandle handle, List<String> paths) {
        return handle.readAll(paths).thenAccept(read -> {
            int missing = read.indexOf(Optional.<Znode>empty());
            if (missing >= 0) {
                throw new ZkFailure(Code.NONODE, paths.get(missing));
            }
        });
    }

    private CompletableFuture<Void> refresh(ZkHandle handle, List<K> keys) {
        Map<K, Optional<V>> values = new HashMap<>();
        return Calls.pipeline(
                        keys,
                        callsInFlight,
                        key -> read(handle, key)
                                .thenAccept(found -> found.ifPresent(stored -> values.put(key, stored.value()))))
                .thenRun(() -> publish(values));
    }

    /**
     * Returns empty, and tells the listener, if the znode cannot be parsed or its ACL forbids the read. Each value has
     * a call of its own, since one value may fill a response.
     */
    CompletableFuture<Optional<Stored<V>>> read(ZkHandle handle, K key) {
        // Unlike read, readAll treats a path that ZooKeeper does not allow as a missing znode.
        return handle.readAll(List.of(layout.path(key))).handle((read, thrown) -> {
            if (thrown == null) {
                return decode(key, read.getFirst());
            }
            if (ZkFailure.of(thrown).is(Code.NOAUTH)) {
                return report(
                        key, new BadZnodeException(layout.path(key), "this node's ZooKeeper login may not read it"));
            }
            throw ZkFailure.of(thrown);
        });
    }

    private Optional<Stored<V>> decode(K key, Optional<Znode> found) {
        try {
            return Optional.of(
                    found.isEmpty()
                            ? new Stored<>(Optional.empty(), ABSENT)
                            : new Stored<>(
                                    layout.decode(key, found.get().data()),
                                    found.get().version()));
        } catch (BadZnodeException e) {
            return report(key, e);
        }
    }

    private Optional<Stored<V>> report(K key, BadZnodeException bad) {
        String problem = Printable.forLog(bad.getMessage());
        if (!problem.equals(unreadable.get(key))) {
            listener.unreadable(key, problem);
            unreadable.put(key, problem);
        }
        return Optional.empty();
    }

    /** Gives the listener values that have just been read or written. */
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
