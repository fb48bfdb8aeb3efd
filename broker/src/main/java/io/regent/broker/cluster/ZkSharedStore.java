package io.regent.broker.cluster;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.regent.broker.StartupException;
import io.regent.broker.security.store.LogText;
import io.regent.broker.security.store.SharedStore;
import io.regent.broker.security.store.ZnodeLayout;
import io.regent.controller.threads.EssentialThreads;
import io.regent.controller.zk.client.ZkSettings;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.ClusterIdZnode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.CuratorEvent;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.common.PathUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link SharedStore} in ZooKeeper, which Apache Kafka's brokers and tools use at the same time. It has a session of its own.
 *
 * <p>A change is one transaction: the write, conditional on the version that was read, and its notification. While ZooKeeper
 * cannot be read, the listener keeps what it has. Thread-safe; one thread owns all state.
 */
final class ZkSharedStore<K, V> implements SharedStore<K, V> {
    private static final Logger LOG = LoggerFactory.getLogger(ZkSharedStore.class);

    /** How often failed reads are repeated and old notifications removed. */
    private static final long HOUSEKEEPING_MS = 1_000;

    /** As in Kafka: the first attempt and 10 more, 100 to 150 ms apart. */
    private static final int MAX_ATTEMPTS = 11;

    private static final int MIN_BACKOFF_MS = 100;
    private static final int MAX_BACKOFF_MS = 150;

    /** A server closes the connection at a request that exceeds {@code jute.maxbuffer}. The margin is for headers and ACLs. */
    private static final int MAX_WRITE_BYTES = Integer.getInteger("jute.maxbuffer", 0xfffff) - 4_096;

    private static final int ABSENT = -1;

    private record Stored<V>(Optional<V> value, int version) {}

    private final String contents;
    private final ZnodeLayout<K, V> layout;
    private final CuratorFramework curator;
    private final CuratorBatches zk;
    private final ChangeNotifications<K> notifications;
    private final ScheduledExecutorService thread;
    private final AtomicBoolean catchUpQueued = new AtomicBoolean();

    /** The keys of which the listener has a value. */
    private final Set<K> present = new HashSet<>();

    private final Map<K, String> unreadable = new HashMap<>();
    private Listener<K, V> listener;

    /** The cluster that ZooKeeper held at the start; empty for an ensemble that holds only ACLs. */
    private Optional<String> clusterId;

    /** The session in which everything was last read, if no notification has been missed since. */
    private OptionalLong currentIn = OptionalLong.empty();

    private boolean failing;

    /**
     * @param contents what the store holds, in the plural, for logs and the thread's name
     * @param curator connected; closed with the store
     */
    ZkSharedStore(String contents, ZnodeLayout<K, V> layout, CuratorFramework curator, ZkSettings settings, Time time) {
        this.contents = contents;
        this.layout = layout;
        this.curator = curator;
        this.zk = new CuratorBatches(curator, settings);
        this.notifications = new ChangeNotifications<>(zk, layout, event -> catchUpSoon(), time);
        this.thread = Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform()
                .daemon()
                .name("store-of-" + contents.toLowerCase(Locale.ROOT))
                .factory());
    }

    @Override
    public void start(Listener<K, V> newListener) {
        StartupCalls.await(submit(() -> {
            listener = newListener;
            try {
                retrying(deadlineNs(), this::load);
            } catch (KeeperException | TimeoutException e) {
                throw new StartupException("cannot load the " + contents + " from ZooKeeper at "
                        + zk.settings().connect() + ": " + e.getMessage());
            }
            return null;
        }));
        curator.getConnectionStateListenable().addListener((client, state) -> catchUpSoon());
        EssentialThreads.current()
                .watchPeriodic(
                        "housekeeping of " + contents,
                        thread.scheduleWithFixedDelay(
                                () -> inBackground(this::keepHouse), 0, HOUSEKEEPING_MS, TimeUnit.MILLISECONDS));
    }

    private boolean load() throws Exception {
        for (String parent : Iterables.concat(layout.parents().keySet(), layout.notificationParents())) {
            if (curator.checkExists().forPath(parent) == null) {
                try {
                    curator.create().creatingParentsIfNeeded().forPath(parent, null);
                } catch (KeeperException.NodeExistsException e) {
                    LOG.debug("Another node has created {}", parent);
                }
            }
        }
        clusterId = readClusterId();
        catchUp();
        return true;
    }

    private Optional<String> readClusterId() throws Exception {
        try {
            return Optional.of(ClusterIdZnode.decode(curator.getData().forPath(ClusterIdZnode.PATH)));
        } catch (KeeperException.NoNodeException | BadZnodeException e) {
            return Optional.empty();
        }
    }

    private void catchUpSoon() {
        if (catchUpQueued.compareAndSet(false, true)) {
            var unused = submit(() -> {
                catchUpQueued.set(false);
                inBackground(this::catchUp);
                return null;
            });
        }
    }

    private void keepHouse() throws Exception {
        if (!isCurrent()) {
            catchUp();
        }
        // A repair by hand comes without a notification.
        publish(read(List.copyOf(unreadable.keySet())));
        notifications.removeOld();
    }

    private interface Task {
        void run() throws Exception;
    }

    private void inBackground(Task task) {
        try {
            task.run();
        } catch (Throwable e) {
            EssentialThreads.taskFailed(e);
            currentIn = OptionalLong.empty();
            if (!failing && !thread.isShutdown()) {
                LOG.warn(
                        "Cannot read the {} in ZooKeeper: {}. The last known ones stay in force, and the read is retried",
                        contents,
                        e.toString());
            }
            failing = true;
        }
    }

    private long sessionId() throws Exception {
        return curator.getZookeeperClient().getZooKeeper().getSessionId();
    }

    private boolean isCurrent() throws Exception {
        return currentIn.equals(OptionalLong.of(sessionId()));
    }

    /** Gives the listener all changes that were made before this call. */
    private void catchUp() throws Exception {
        long session = sessionId();
        boolean wasCurrent = isCurrent();
        currentIn = OptionalLong.empty();
        // This session's server may lag behind. It handles the reads that follow after the sync.
        curator.sync().forPath("/");
        List<String> announced = notifications.listNew();
        Optional<Set<K>> changed = wasCurrent ? notifications.keys(announced) : Optional.empty();
        publish(read(List.copyOf(changed.isPresent() ? changed.get() : allKeys())));
        currentIn = OptionalLong.of(session);
        if (failing) {
            LOG.info("The {} are up to date again", contents);
        }
        failing = false;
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

    /** Keys that cannot be read are reported to the listener, and left out. */
    private Map<K, Stored<V>> read(List<K> keys) throws Exception {
        Map<K, Stored<V>> found = new HashMap<>();
        keys.forEach(key -> found.put(key, new Stored<>(Optional.empty(), ABSENT)));
        List<K> possible =
                keys.stream().filter(key -> isValid(layout.path(key))).toList();
        List<CuratorEvent> results = zk.read(possible.stream().map(layout::path).toList());
        for (int i = 0; i < possible.size(); i++) {
            K key = possible.get(i);
            try {
                found.put(key, stored(key, results.get(i)));
                unreadable.remove(key);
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

    private void publish(Map<K, Stored<V>> stored) {
        stored.forEach((key, each) -> {
            if (each.value().isPresent()) {
                present.add(key);
            } else {
                present.remove(key);
            }
        });
        if (!stored.isEmpty()) {
            listener.changed(Maps.transformValues(stored, Stored::value));
        }
    }

    @Override
    public CompletableFuture<Map<K, ApiException>> update(Supplier<Map<K, UnaryOperator<Optional<V>>>> changes) {
        long deadlineNs = deadlineNs();
        return submit(() -> {
            retrying(deadlineNs, () -> {
                catchUp();
                return true;
            });
            Map<K, UnaryOperator<Optional<V>>> pending = new HashMap<>(changes.get());
            Map<K, ApiException> failures = new HashMap<>();
            try {
                retrying(deadlineNs(), () -> tryToWrite(pending, failures));
            } catch (TimeoutException e) {
                pending.keySet().forEach(key -> failures.put(key, e));
            }
            return failures;
        });
    }

    /** Removes from {@code pending} what has succeeded or failed. True if nothing is left. */
    private boolean tryToWrite(Map<K, UnaryOperator<Optional<V>>> pending, Map<K, ApiException> failures)
            throws Exception {
        // Brings in what a lost reply has left open, and refuses a ZooKeeper that has lost its data meanwhile.
        catchUp();
        Map<K, Stored<V>> settled = new HashMap<>();
        Map<K, Optional<V>> written = new LinkedHashMap<>();
        List<List<CuratorOp>> transactions = new ArrayList<>();
        Map<K, Stored<V>> stored = read(List.copyOf(pending.keySet()));
        for (K key : pending.keySet()) {
            Stored<V> before = stored.get(key);
            try {
                if (before == null) {
                    throw new KafkaException(unreadable.get(key));
                }
                Optional<V> after = pending.get(key).apply(before.value());
                if (after.equals(before.value())) {
                    settled.put(key, before);
                } else {
                    transactions.add(transaction(key, before.version(), after));
                    written.put(key, after);
                }
            } catch (RuntimeException e) {
                failures.put(key, refusal(key, e));
            }
        }
        pending.keySet().removeIf(failures::containsKey);
        Iterator<CuratorEvent> results = zk.commit(transactions).iterator();
        written.forEach((key, value) -> {
            Code code = CuratorBatches.codeOf(results.next());
            switch (code) {
                case OK -> settled.put(key, new Stored<>(value, ABSENT));
                case BADVERSION, NODEEXISTS, NONODE ->
                    LOG.debug("Another node has changed {}", LogText.of(layout.path(key)));
                default -> failures.put(key, refusal(key, KeeperException.create(code)));
            }
        });
        publish(settled);
        pending.keySet().removeIf(key -> settled.containsKey(key) || failures.containsKey(key));
        return pending.isEmpty();
    }

    private List<CuratorOp> transaction(K key, int version, Optional<V> value) throws Exception {
        String path = layout.path(key);
        PathUtils.validatePath(path);
        ZnodeLayout.Notification notification = layout.notification(key);
        CuratorOp notify = curator.transactionOp()
                .create()
                .withMode(CreateMode.PERSISTENT_SEQUENTIAL)
                .forPath(notification.sequencePath(), notification.data());
        if (value.isEmpty()) {
            return List.of(curator.transactionOp().delete().withVersion(version).forPath(path), notify);
        }
        byte[] data = layout.encode(value.get());
        int bytes = data.length + Utils.utf8Length(path) + notification.data().length;
        if (bytes > MAX_WRITE_BYTES) {
            throw new InvalidRequestException(
                    "The znode would have " + bytes + " bytes, but ZooKeeper accepts only " + MAX_WRITE_BYTES);
        }
        CuratorOp write = version == ABSENT
                ? curator.transactionOp().create().forPath(path, data)
                : curator.transactionOp().setData().withVersion(version).forPath(path, data);
        return List.of(write, notify);
    }

    private ApiException refusal(K key, Exception cause) {
        if (cause instanceof ApiException refused) {
            return refused;
        }
        // The client gets UNKNOWN_SERVER_ERROR without a message.
        LOG.warn("Cannot change {}: {}", LogText.of(layout.path(key)), LogText.of(String.valueOf(cause.getMessage())));
        return new ApiException(cause);
    }

    /** Until when to wait for a connection. */
    private long deadlineNs() {
        return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(zk.settings().connectionTimeoutMs());
    }

    /**
     * Repeats an attempt until it returns true.
     *
     * @throws TimeoutException if there is no connection at the deadline, or the attempts are used up
     */
    private void retrying(long deadlineNs, Callable<Boolean> attempt) throws Exception {
        for (int i = 0; i < MAX_ATTEMPTS; i++) {
            long leftMs = TimeUnit.NANOSECONDS.toMillis(deadlineNs - System.nanoTime());
            if (!curator.blockUntilConnected((int) Math.max(1, leftMs), TimeUnit.MILLISECONDS)) {
                throw new TimeoutException("ZooKeeper cannot be reached");
            }
            try {
                if (attempt.call()) {
                    return;
                }
            } catch (KeeperException e) {
                if (!CuratorBatches.isDisconnect(e.code())) {
                    throw e;
                }
            }
            Thread.sleep(ThreadLocalRandom.current().nextInt(MIN_BACKOFF_MS, MAX_BACKOFF_MS));
        }
        throw new TimeoutException(MAX_ATTEMPTS + " attempts ended in a conflict or lost the connection to ZooKeeper");
    }

    /** The queue is bounded by the requests in flight. */
    private <T> CompletableFuture<T> submit(Callable<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            thread.execute(() -> {
                try {
                    result.complete(task.call());
                } catch (Throwable e) {
                    EssentialThreads.taskFailed(e);
                    result.completeExceptionally(thread.isShutdown() ? closed() : e);
                }
            });
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(closed());
        }
        return result;
    }

    private static TimeoutException closed() {
        return new TimeoutException("The broker is shutting down");
    }

    /** Changes that have not begun are dropped: the listeners have closed, so no client waits for them. */
    @Override
    public void close() {
        thread.shutdownNow();
        curator.close();
    }
}
