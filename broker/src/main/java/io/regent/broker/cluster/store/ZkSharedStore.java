package io.regent.broker.cluster.store;

import io.regent.broker.StartupException;
import io.regent.broker.cluster.StartupCalls;
import io.regent.broker.security.store.SharedStore;
import io.regent.broker.security.store.ZnodeLayout;
import io.regent.common.EssentialThreads;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.utils.Time;
import org.apache.zookeeper.KeeperException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link SharedStore} in ZooKeeper, which Apache Kafka's brokers and tools use at the same time. It has a session of its own.
 *
 * <p>While ZooKeeper cannot be read, the listener keeps what it has. Thread-safe; one thread owns all state.
 */
final class ZkSharedStore<K, V> implements SharedStore<K, V> {
    private static final Logger LOG = LoggerFactory.getLogger(ZkSharedStore.class);

    /** How often failed reads are repeated and old notifications removed. */
    private static final long HOUSEKEEPING_MS = 1_000;

    /** As in Kafka: the first attempt and 10 more, 100 to 150 ms apart. */
    private static final int MAX_ATTEMPTS = 11;

    private static final int MIN_BACKOFF_MS = 100;
    private static final int MAX_BACKOFF_MS = 150;

    private interface Task {
        void run() throws Exception;
    }

    private final String contents;
    private final ZnodeLayout<K, V> layout;
    private final CuratorBatches zk;
    private final Time time;
    private final ScheduledExecutorService thread;
    private final AtomicBoolean catchUpQueued = new AtomicBoolean();
    private StoreMirror<K, V> mirror;
    private boolean failing;

    /**
     * @param contents what the store holds, in the plural, for logs and the thread's name
     * @param zk its client is closed with the store
     * @param time measures the age of notifications
     */
    ZkSharedStore(String contents, ZnodeLayout<K, V> layout, CuratorBatches zk, Time time) {
        this.contents = contents;
        this.layout = layout;
        this.zk = zk;
        this.time = time;
        this.thread = Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform()
                .daemon()
                .name("store-of-" + contents.toLowerCase(Locale.ROOT))
                .factory());
    }

    @Override
    public void start(Listener<K, V> listener) {
        StartupCalls.await(submit(() -> {
            mirror = new StoreMirror<>(
                    zk, layout, new ChangeNotifications<>(zk, layout, event -> catchUpSoon(), time), listener);
            try {
                retry(deadlineNs(), () -> {
                    mirror.load();
                    return true;
                });
            } catch (KeeperException | TimeoutException e) {
                throw new StartupException("cannot load the " + contents + " from ZooKeeper at "
                        + zk.settings().connect() + ": " + e.getMessage());
            }
            return null;
        }));
        zk.curator().getConnectionStateListenable().addListener((client, state) -> catchUpSoon());
        Future<?> housekeeping = thread.scheduleWithFixedDelay(
                () -> inBackground(mirror::keepHouse), 0, HOUSEKEEPING_MS, TimeUnit.MILLISECONDS);
        EssentialThreads.current().watchPeriodic("housekeeping of " + contents, housekeeping);
    }

    private void catchUpSoon() {
        if (catchUpQueued.compareAndSet(false, true)) {
            var unused = submit(() -> {
                catchUpQueued.set(false);
                inBackground(mirror::catchUp);
                return null;
            });
        }
    }

    /** Logs only the first of a row of failures. */
    private void inBackground(Task read) {
        try {
            read.run();
            if (failing) {
                LOG.info("The {} are up to date again", contents);
            }
            failing = false;
        } catch (Throwable e) {
            EssentialThreads.taskFailed(e);
            if (!failing && !thread.isShutdown()) {
                LOG.warn(
                        "Cannot read the {} in ZooKeeper: {}. The last known ones stay in force, and the read is retried",
                        contents,
                        e.toString());
            }
            failing = true;
        }
    }

    @Override
    public CompletableFuture<Map<K, ApiException>> update(Supplier<Map<K, UnaryOperator<Optional<V>>>> changes) {
        // The time in the queue counts, so that changes do not wait for an outage one after the other.
        long deadlineNs = deadlineNs();
        return submit(() -> {
            StoreUpdate<K, V> update = new StoreUpdate<>(zk, layout, mirror, changes);
            try {
                retry(deadlineNs, update::attempt);
            } catch (TimeoutException e) {
                update.giveUp(e);
            }
            return update.failures();
        });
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
    private void retry(long deadlineNs, Callable<Boolean> attempt) throws Exception {
        for (int i = 0; i < MAX_ATTEMPTS; i++) {
            long leftMs = TimeUnit.NANOSECONDS.toMillis(deadlineNs - System.nanoTime());
            if (!zk.curator().blockUntilConnected((int) Math.max(1, leftMs), TimeUnit.MILLISECONDS)) {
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
        zk.curator().close();
    }
}
