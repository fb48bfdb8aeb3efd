package io.regent.zk.store;

import io.regent.common.Printable;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.zk.client.Calls;
import io.regent.zk.client.WatchedZnode;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.Znode;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the sequential znodes by which brokers announce changed values, and removes old ones. Only the session's thread
 * uses it, for one read at a time.
 */
public final class Notifications<K> {
    private static final Logger LOG = LoggerFactory.getLogger(Notifications.class);

    /**
     * How long a notification is kept. Kafka's brokers keep it as long, and miss a change whose notification is removed
     * before they read it.
     */
    public static final long KEEP_MS = 15 * 60 * 1_000;

    /** The most notifications to remove at a time, so that other calls do not wait for long. */
    private static final int MAX_REMOVALS = 1_000;

    /** Returns the key that a notification names. */
    public interface Decoder<K> {
        K decode(String path, byte[] data) throws BadZnodeException;
    }

    /**
     * @param keys the keys that new notifications name, each once, in the order of the changes
     * @param isComplete false if other keys may have changed too: a notification is gone, or cannot be read or parsed
     * @param isNewConnection whether this is the first read of a connection, before which notifications may have been
     *     removed
     */
    public record News<K>(Set<K> keys, boolean isComplete, boolean isNewConnection) {}

    private final ZkSession session;
    private final List<String> parents;
    private final Decoder<K> decoder;

    /**
     * When each existing notification was first read. Its age counts from then, so the brokers' clocks need not agree.
     */
    private final Map<String, Long> readAtMs = new LinkedHashMap<>();

    private boolean isNewConnection = true;

    private volatile List<? extends WatchedZnode<?>> watches = List.of();

    /** Whether the last listing was denied. A server without persistent watches then denies the watch too. */
    private boolean wasDenied;

    /** @param parents the znodes whose children are the notifications */
    public Notifications(ZkSession session, List<String> parents, Decoder<K> decoder) {
        this.session = session;
        this.parents = parents;
        this.decoder = decoder;
    }

    /**
     * Runs the reader now, after each notification and on each new connection, as {@link WatchedZnode} does. Any thread
     * may call it.
     */
    public <T> void watch(Function<ZkHandle, CompletableFuture<T>> reader, Consumer<T> receiver) {
        watches = parents.stream()
                .map(parent -> new WatchedZnode<>(parent, AddWatchMode.PERSISTENT, session, null, reader, receiver))
                .toList();
        ZkSession.Listener listener = new ZkSession.Listener() {
            @Override
            public void began(ZkHandle handle) {
                // A ZooKeeper that was restored from a backup uses the same names again.
                readAtMs.clear();
                reconnected(handle);
            }

            @Override
            public void reconnected(ZkHandle handle) {
                isNewConnection = true;
                watches.forEach(watched -> watched.watch(handle));
            }
        };
        session.thread().execute(() -> {
            session.addListener(listener);
            session.handle().ifPresent(handle -> watches.forEach(watched -> watched.watch(handle)));
        });
    }

    /** Reads the notifications that no successful call in this session has read. */
    public CompletableFuture<News<K>> readNew(ZkHandle handle) {
        return Calls.pipeline(parents, parents.size(), parent -> list(handle, parent))
                .whenComplete((listed, thrown) -> {
                    if (thrown == null && wasDenied) {
                        watches.forEach(watched -> watched.watch(handle));
                    }
                    wasDenied = thrown != null && ZkFailure.of(thrown).is(Code.NOAUTH);
                })
                .thenCompose(listed -> {
                    Set<String> existing = new HashSet<>();
                    listed.forEach(existing::addAll);
                    readAtMs.keySet().retainAll(existing);
                    // Sequence numbers have ten digits, so the order of the names is that of the changes.
                    List<String> unread = existing.stream()
                            .filter(path -> !readAtMs.containsKey(path))
                            .sorted()
                            .toList();
                    return readPermitted(handle, unread).thenApply(read -> decode(unread, read));
                });
    }

    private static CompletableFuture<List<String>> list(ZkHandle handle, String parent) {
        return handle.children(parent)
                .thenApply(
                        names -> names.stream().map(name -> parent + "/" + name).toList());
    }

    /**
     * One denied read fails its whole batch. The notifications are then read one by one, and a denied one counts as
     * gone.
     */
    private CompletableFuture<List<Optional<Znode>>> readPermitted(ZkHandle handle, List<String> paths) {
        return Calls.readAll(handle, paths, 1)
                .exceptionallyCompose(thrown -> ZkFailure.of(thrown).is(Code.NOAUTH)
                        ? Calls.pipeline(
                                paths,
                                session.settings().maxInFlight(),
                                path -> handle.read(path).exceptionally(Notifications::skipDenied))
                        : CompletableFuture.failedFuture(thrown));
    }

    private static Optional<Znode> skipDenied(Throwable thrown) {
        ZkFailure failure = ZkFailure.of(thrown);
        if (!failure.is(Code.NOAUTH)) {
            throw failure;
        }
        LOG.warn("Cannot read a notification: {}. All values are read again", failure.getMessage());
        return Optional.empty();
    }

    private News<K> decode(List<String> paths, List<Optional<Znode>> read) {
        paths.forEach(path -> readAtMs.put(path, session.thread().nowMs()));
        boolean isComplete = read.stream().allMatch(Optional::isPresent);
        Set<K> keys = new LinkedHashSet<>();
        for (Znode znode : read.stream().flatMap(Optional::stream).toList()) {
            try {
                keys.add(decoder.decode(znode.path(), znode.data()));
            } catch (BadZnodeException e) {
                LOG.warn(
                        "Cannot parse the notification {}: {}. All values are read again",
                        e.path(),
                        Printable.forLog(e.reason()));
                isComplete = false;
            }
        }
        News<K> news = new News<>(keys, isComplete, isNewConnection);
        isNewConnection = false;
        return news;
    }

    /** Removes old notifications. Every broker does this, so some may be gone already. */
    public void removeOld(ZkHandle handle) {
        long oldMs = session.thread().nowMs() - KEEP_MS;
        List<String> old = readAtMs.entrySet().stream()
                .takeWhile(read -> read.getValue() <= oldMs)
                .limit(MAX_REMOVALS)
                .map(Map.Entry::getKey)
                .toList();
        for (String path : old) {
            readAtMs.remove(path);
            Calls.then(handle.multi(List.of(Op.delete(path, -1))), removed -> {}, failure -> {
                if (!failure.is(Code.NONODE) && !failure.outcomeUnknown()) {
                    LOG.info("Cannot remove the old notification {}: {}", path, failure.getMessage());
                }
            });
        }
    }
}
