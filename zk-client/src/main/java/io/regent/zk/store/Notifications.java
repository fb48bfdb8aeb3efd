package io.regent.zk.store;

import io.regent.common.LogText;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.zk.client.Calls;
import io.regent.zk.client.WatchedZnode;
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
 * Reads the sequential znodes by which brokers announce changed values, and removes old ones. Only the session's thread uses it, for one
 * read at a time.
 */
public final class Notifications<K> {
    private static final Logger LOG = LoggerFactory.getLogger(Notifications.class);

    /** How long a notification is kept. Kafka's brokers keep it as long, and miss a change whose notification is removed before they read it. */
    public static final long KEEP_MS = 15 * 60 * 1_000;

    /** The most notifications to remove at a time, so that other calls do not wait for long. */
    private static final int MAX_REMOVALS = 1_000;

    /** Returns the key that a notification names. */
    public interface Decoder<K> {
        K decode(String path, byte[] data) throws BadZnodeException;
    }

    /**
     * @param keys the keys that new notifications name, each once, in the order of the changes
     * @param isComplete false if other keys may have changed too: the connection is new, or a notification is gone or cannot be parsed
     */
    public record News<K>(Set<K> keys, boolean isComplete) {}

    private final ZkSession session;
    private final List<String> parents;
    private final Decoder<K> decoder;

    /** When each existing notification was first read. Its age counts from then, so the brokers' clocks need not agree. */
    private final Map<String, Long> readAtMs = new LinkedHashMap<>();

    private boolean isNewConnection = true;

    /** @param parents the znodes whose children are the notifications */
    public Notifications(ZkSession session, List<String> parents, Decoder<K> decoder) {
        this.session = session;
        this.parents = parents;
        this.decoder = decoder;
    }

    /** Runs the reader now, after each notification and on each new connection, as {@link WatchedZnode} does. Any thread may call it. */
    public <T> void watch(Function<ZkHandle, CompletableFuture<T>> reader, Consumer<T> receiver) {
        List<WatchedZnode<T>> watches = parents.stream()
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
                .thenCompose(listed -> {
                    Set<String> existing = new HashSet<>();
                    listed.forEach(existing::addAll);
                    readAtMs.keySet().retainAll(existing);
                    // Sequence numbers have ten digits, so the order of the names is that of the changes.
                    List<String> unread = existing.stream()
                            .filter(path -> !readAtMs.containsKey(path))
                            .sorted()
                            .toList();
                    return Calls.readAll(handle, unread, 1).thenApply(this::decode);
                });
    }

    private static CompletableFuture<List<String>> list(ZkHandle handle, String parent) {
        return handle.children(parent)
                .thenApply(
                        names -> names.stream().map(name -> parent + "/" + name).toList());
    }

    private News<K> decode(List<Optional<Znode>> read) {
        boolean isComplete = !isNewConnection && read.stream().allMatch(Optional::isPresent);
        isNewConnection = false;
        Set<K> keys = new LinkedHashSet<>();
        for (Znode znode : read.stream().flatMap(Optional::stream).toList()) {
            readAtMs.put(znode.path(), session.thread().nowMs());
            try {
                keys.add(decoder.decode(znode.path(), znode.data()));
            } catch (BadZnodeException e) {
                LOG.warn("Cannot parse the notification {}: {}", e.path(), LogText.of(e.reason()));
                isComplete = false;
            }
        }
        return new News<>(keys, isComplete);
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
