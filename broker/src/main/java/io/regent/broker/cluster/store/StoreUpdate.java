package io.regent.broker.cluster.store;

import io.regent.broker.security.store.ZnodeLayout;
import io.regent.common.LogText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.curator.framework.api.CuratorEvent;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.utils.Utils;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.common.PathUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One {@link SharedStore#update} over its attempts. Used by the store's thread only.
 *
 * <p>The change of a key is one transaction: the write, conditional on the version that was read, and its notification. So no
 * failure leaves a change that other brokers do not learn of.
 */
final class StoreUpdate<K, V> {
    private static final Logger LOG = LoggerFactory.getLogger(StoreUpdate.class);

    /** A server closes the connection at a request that exceeds {@code jute.maxbuffer}. The margin is for headers and ACLs. */
    private static final int MAX_WRITE_BYTES = Integer.getInteger("jute.maxbuffer", 0xfffff) - 4_096;

    private final CuratorBatches zk;
    private final ZnodeLayout<K, V> layout;
    private final StoreMirror<K, V> mirror;
    private final Supplier<Map<K, UnaryOperator<Optional<V>>>> changes;
    private final Map<K, ApiException> failures = new HashMap<>();

    /** The changes that have neither succeeded nor failed; null until the mirror has caught up once. */
    private Map<K, UnaryOperator<Optional<V>>> pending;

    StoreUpdate(
            CuratorBatches zk,
            ZnodeLayout<K, V> layout,
            StoreMirror<K, V> mirror,
            Supplier<Map<K, UnaryOperator<Optional<V>>>> changes) {
        this.zk = zk;
        this.layout = layout;
        this.mirror = mirror;
        this.changes = changes;
    }

    /** Blocks. False if another node has changed one of the keys meanwhile. */
    boolean attempt() throws Exception {
        mirror.catchUp();
        if (pending == null) {
            pending = new HashMap<>(changes.get());
        }
        Map<K, StoreMirror.Stored<V>> stored = mirror.read(pending.keySet());
        Map<K, Optional<V>> settled = new HashMap<>();
        Map<K, Optional<V>> written = new LinkedHashMap<>();
        List<List<CuratorOp>> transactions = new ArrayList<>();
        for (K key : List.copyOf(pending.keySet())) {
            try {
                StoreMirror.Stored<V> before = Optional.ofNullable(stored.get(key))
                        .orElseThrow(() -> new KafkaException("the znode is unreadable"));
                Optional<V> after = pending.get(key).apply(before.value());
                if (after.equals(before.value())) {
                    settled.put(key, after);
                } else {
                    transactions.add(transaction(key, before.version(), after));
                    written.put(key, after);
                }
            } catch (RuntimeException e) {
                fail(key, e);
            }
        }
        Iterator<CuratorEvent> results = zk.commit(transactions).iterator();
        written.forEach((key, value) -> {
            Code code = CuratorBatches.codeOf(results.next());
            if (code == Code.OK) {
                settled.put(key, value);
            } else if (code != Code.BADVERSION && code != Code.NODEEXISTS && code != Code.NONODE) {
                fail(key, KeeperException.create(code));
            }
        });
        mirror.publish(settled);
        pending.keySet().removeAll(settled.keySet());
        return pending.isEmpty();
    }

    private List<CuratorOp> transaction(K key, int version, Optional<V> value) throws Exception {
        String path = layout.path(key);
        PathUtils.validatePath(path);
        ZnodeLayout.Notification notification = layout.notification(key);
        CuratorOp notify = zk.curator()
                .transactionOp()
                .create()
                .withMode(CreateMode.PERSISTENT_SEQUENTIAL)
                .forPath(notification.sequencePath(), notification.data());
        if (value.isEmpty()) {
            return List.of(
                    zk.curator().transactionOp().delete().withVersion(version).forPath(path), notify);
        }
        byte[] data = layout.encode(value.get());
        int bytes = data.length + Utils.utf8Length(path) + notification.data().length;
        if (bytes > MAX_WRITE_BYTES) {
            throw new InvalidRequestException(
                    "The znode would have " + bytes + " bytes, but ZooKeeper accepts only " + MAX_WRITE_BYTES);
        }
        CuratorOp write = version == StoreMirror.ABSENT
                ? zk.curator().transactionOp().create().forPath(path, data)
                : zk.curator().transactionOp().setData().withVersion(version).forPath(path, data);
        return List.of(write, notify);
    }

    private void fail(K key, Exception cause) {
        pending.remove(key);
        if (cause instanceof ApiException refused) {
            failures.put(key, refused);
            return;
        }
        // The client gets UNKNOWN_SERVER_ERROR without a message.
        LOG.warn("Cannot change {}: {}", LogText.of(layout.path(key)), LogText.of(String.valueOf(cause.getMessage())));
        failures.put(key, new ApiException(cause));
    }

    /** Fails what is still pending. Throws the cause if no attempt has come as far as to know the keys. */
    void giveUp(TimeoutException cause) {
        if (pending == null) {
            throw cause;
        }
        List.copyOf(pending.keySet()).forEach(key -> fail(key, cause));
    }

    Map<K, ApiException> failures() {
        return failures;
    }
}
