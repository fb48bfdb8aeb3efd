package io.regent.zk.store;

import io.regent.common.EssentialThreads;
import io.regent.common.Printable;
import io.regent.zk.client.Calls;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.ZnodeAcls;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.common.PathUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One {@link SharedStore#update}, which continues where it was when the connection is lost. Only the session's thread
 * uses it.
 */
final class StoreUpdate<K, V> {
    private static final Logger LOG = LoggerFactory.getLogger(StoreUpdate.class);

    /**
     * A server closes the connection at a request that exceeds {@code jute.maxbuffer}. The margin is for headers and
     * ACLs.
     */
    private static final int MAX_WRITE_BYTES = Integer.getInteger("jute.maxbuffer", 0xfffff) - 4_096;

    private final ZkSession session;
    private final ZnodeLayout<K, V> layout;
    private final StoreMirror<K, V> mirror;
    private final Supplier<Map<K, UnaryOperator<Optional<V>>>> changes;
    private final Map<K, ApiException> failures = new HashMap<>();

    /** The changes that have neither succeeded nor failed; null until the mirror has caught up once. */
    private Map<K, UnaryOperator<Optional<V>>> pending;

    StoreUpdate(
            ZkSession session,
            ZnodeLayout<K, V> layout,
            StoreMirror<K, V> mirror,
            Supplier<Map<K, UnaryOperator<Optional<V>>>> changes) {
        this.session = session;
        this.layout = layout;
        this.mirror = mirror;
        this.changes = changes;
    }

    /**
     * Makes the pending changes, and returns the failures by key. It fails with a lost connection if some changes
     * remain pending.
     */
    CompletableFuture<Map<K, ApiException>> attempt(ZkHandle handle) {
        Map<K, Optional<V>> settled = new HashMap<>();
        return mirror.catchUp(handle)
                .thenCompose(current -> {
                    if (pending == null) {
                        pending = new HashMap<>(changes.get());
                    }
                    return Calls.pipeline(
                            List.copyOf(pending.keySet()), mirror.callsInFlight(), key -> change(handle, key, settled));
                })
                .thenApply(ended -> {
                    mirror.publish(settled);
                    pending.keySet().removeAll(settled.keySet());
                    if (!pending.isEmpty()) {
                        throw new ZkFailure(Code.CONNECTIONLOSS, "/");
                    }
                    return failures;
                });
    }

    /** The future never fails, so the attempt waits for all of its writes. */
    private CompletableFuture<Void> change(ZkHandle handle, K key, Map<K, Optional<V>> settled) {
        return new NotifiedWrite(
                        session,
                        handle,
                        layout.path(key),
                        layout.notification(key),
                        List.copyOf(layout.parents().keySet()))
                .run(() -> mirror.read(handle, key).thenApply(found -> decide(key, found)))
                .handle((value, thrown) -> {
                    Throwable cause = Errors.maybeUnwrapException(thrown);
                    if (cause == null) {
                        settled.put(key, value);
                    } else if (!(cause instanceof ZkFailure failure && failure.outcomeUnknown())) {
                        fail(key, cause);
                    }
                    return null;
                });
    }

    private NotifiedWrite.Attempt<Optional<V>> decide(K key, Optional<StoreMirror.Stored<V>> found) {
        StoreMirror.Stored<V> before = found.orElseThrow(() -> new KafkaException("the znode is unreadable"));
        Optional<V> after = pending.get(key).apply(before.value());
        return new NotifiedWrite.Attempt<>(
                after,
                after.equals(before.value()) ? List.of() : List.of(List.of(write(key, before.version(), after))));
    }

    private Op write(K key, int version, Optional<V> value) {
        String path = layout.path(key);
        PathUtils.validatePath(path);
        if (value.isEmpty()) {
            return Op.delete(path, version);
        }
        byte[] data = layout.encode(value.get());
        int bytes =
                data.length + Utils.utf8Length(path) + layout.notification(key).data().length;
        if (bytes > MAX_WRITE_BYTES) {
            throw new InvalidRequestException(
                    "The znode would have " + bytes + " bytes, but ZooKeeper accepts only " + MAX_WRITE_BYTES);
        }
        return version == StoreMirror.ABSENT
                ? ZnodeAcls.create(path, data, CreateMode.PERSISTENT)
                : Op.setData(path, data, version);
    }

    private void fail(K key, Throwable cause) {
        EssentialThreads.taskFailed(cause);
        pending.remove(key);
        if (cause instanceof ApiException refused) {
            failures.put(key, refused);
            return;
        }
        // The client gets UNKNOWN_SERVER_ERROR without a message.
        LOG.warn(
                "Cannot change {}: {}",
                Printable.forLog(layout.path(key)),
                Printable.forLog(String.valueOf(cause.getMessage())));
        failures.put(key, new ApiException(cause));
    }

    /**
     * Fails the pending changes, and returns all failures. It throws the cause if no attempt has come as far as to know
     * the keys.
     */
    Map<K, ApiException> giveUp(TimeoutException cause) {
        if (pending == null) {
            throw cause;
        }
        pending.keySet().forEach(key -> failures.put(key, cause));
        return failures;
    }
}
