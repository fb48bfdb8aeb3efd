package io.regent.zk.store;

import com.google.common.base.Throwables;
import io.regent.common.EssentialThreads;
import io.regent.common.HealthFinding;
import io.regent.zk.client.RetriedCall;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.ZkUnreachableException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.zookeeper.KeeperException.Code;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Values that every broker may change, and of which every broker keeps a copy. Apache Kafka's brokers and tools use the
 * same znodes.
 *
 * <p>While ZooKeeper cannot be read, the listener keeps what it has. The store is thread-safe. Its tasks run on the
 * session's thread, and each begins when the one before has ended, so the listener never gets an older value after a
 * newer one.
 */
public final class SharedStore<K, V> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SharedStore.class);

    /** How often failed reads are repeated and old notifications are removed. */
    private static final long HOUSEKEEPING_MS = 1_000;

    private static final HealthFinding.Kind MISSING = new HealthFinding.Kind(
            "znode-missing",
            "znode {} is missing, so the last known {} stay in force and cannot be changed; write it back, or restart"
                    + " a broker, which creates it empty");

    /** Keeps the copy. It is called on the session's thread. */
    public interface Listener<K, V> {
        /**
         * Gets the current values of these keys, which are empty where a key has none. Some values may be unchanged.
         */
        void changed(Map<K, Optional<V>> values);

        /**
         * A value exists but cannot be read. It is read again periodically, and reported by {@link #changed} once that
         * succeeds.
         */
        void unreadable(K key, String problem);
    }

    private final String contents;
    private final ZnodeLayout<K, V> layout;
    private final ZkSession session;
    private final Runnable closeSession;

    /** The updates that have not ended. A closed session would never complete them. */
    private final Set<CompletableFuture<?>> openUpdates = ConcurrentHashMap.newKeySet();

    private volatile StoreMirror<K, V> mirror;
    private volatile boolean isClosed;

    /** The last of the queued tasks. The requests in flight bound their number. */
    private CompletableFuture<?> lastTask = CompletableFuture.completedFuture(null);

    private boolean isFailing;

    private volatile List<HealthFinding> problems = List.of();

    /**
     * @param contents what the store holds, in the plural, for messages
     * @param session serves only this store, since the listener may keep its thread busy
     */
    public SharedStore(String contents, ZnodeLayout<K, V> layout, ZkSession session, Runnable closeSession) {
        this.contents = contents;
        this.layout = layout;
        this.session = session;
        this.closeSession = closeSession;
    }

    /**
     * Passes all values to the listener, and later each change. It blocks until the listener has them all.
     *
     * @throws KafkaException if ZooKeeper cannot be read. What the listener throws is passed on
     */
    public void start(Listener<K, V> listener) {
        Notifications<K> notifications = new Notifications<>(session, layout.notificationParents(), layout::notified);
        mirror = new StoreMirror<>(layout, notifications, listener, session.settings());
        try {
            RetriedCall.call(session, mirror::load).get();
        } catch (InterruptedException e) {
            throw new InterruptException("the start was interrupted", e);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            if (!(cause instanceof ZkFailure || cause instanceof ZkUnreachableException)) {
                Throwables.throwIfUnchecked(cause);
            }
            throw new KafkaException(
                    "cannot load the " + contents + " from ZooKeeper at "
                            + session.settings().connect() + ": " + cause.getMessage(),
                    e);
        }
        notifications.watch(handle -> inBackground(mirror::catchUp), done -> {});
        session.thread().execute(this::keepHouse);
    }

    /**
     * Changes values, each key on its own. When the future completes, the listener has the new values.
     *
     * @param changes called once on the session's thread, when the listener has all earlier changes. Each function gets
     *     the stored value and returns the new one. It is called again after a conflict or a lost reply, and so may get
     *     its own result.
     * @return the failures by key, such as what a function threw. The future fails, with an exception that is not
     *     wrapped, if the store cannot be reached or is closed. After a {@link TimeoutException} a change may have
     *     taken effect.
     */
    @SuppressWarnings("CollectionUndefinedEquality") // The futures are compared by identity.
    public CompletableFuture<Map<K, ApiException>> update(Supplier<Map<K, UnaryOperator<Optional<V>>>> changes) {
        CompletableFuture<Map<K, ApiException>> result = new CompletableFuture<>();
        openUpdates.add(result);
        var unusedRemoval = result.whenComplete((failures, thrown) -> openUpdates.remove(result));
        if (isClosed) {
            failOpenUpdates();
            return result;
        }
        StoreUpdate<K, V> update = new StoreUpdate<>(session, layout, mirror, changes);
        var _ = RetriedCall.call(session, handle -> enqueue(update::attempt))
                .exceptionallyCompose(thrown -> thrown instanceof ZkUnreachableException
                        ? CompletableFuture.completedFuture(
                                update.giveUp(new TimeoutException("ZooKeeper cannot be reached")))
                        : CompletableFuture.failedFuture(thrown))
                .handle((failures, thrown) -> thrown == null
                        ? result.complete(failures)
                        : result.completeExceptionally(Errors.maybeUnwrapException(thrown)));
        return result;
    }

    /** Without a connection a task fails at once, so that the tasks do not wait for an outage one after the other. */
    private <T> CompletableFuture<T> enqueue(Function<ZkHandle, CompletableFuture<T>> task) {
        CompletableFuture<T> result = lastTask.thenComposeAsync(
                ended -> task.apply(session.handle()
                        .filter(handle -> session.isConnected())
                        .orElseThrow(() -> new ZkFailure(Code.CONNECTIONLOSS, "/"))),
                session.thread());
        lastTask = result.exceptionally(thrown -> {
            EssentialThreads.taskFailed(Errors.maybeUnwrapException(thrown));
            return null;
        });
        return result;
    }

    private void keepHouse() {
        var _ = inBackground(mirror::keepHouse)
                .thenRun(() -> session.thread().schedule(HOUSEKEEPING_MS, this::keepHouse));
    }

    /** Logs the first of a row of failures. The future never fails. */
    private CompletableFuture<Void> inBackground(Function<ZkHandle, CompletableFuture<Void>> read) {
        return enqueue(read).handle((done, thrown) -> {
            if (thrown == null && isFailing) {
                LOG.info("The {} are up to date again", contents);
            } else if (thrown != null && !isFailing && !isClosed) {
                LOG.warn(
                        "Cannot read the {} in ZooKeeper: {}. The last known ones stay in force, and the read is retried",
                        contents,
                        Errors.maybeUnwrapException(thrown).toString());
            }
            isFailing = thrown != null;
            problems = Errors.maybeUnwrapException(thrown) instanceof ZkFailure failure && failure.is(Code.NONODE)
                    ? List.of(MISSING.of(failure.path(), contents))
                    : List.of();
            return null;
        });
    }

    /** Returns a finding while the store is not followed because one of its parent znodes is missing. */
    public List<HealthFinding> problems() {
        return problems;
    }

    /** Ends the session, and fails the updates that have not ended. */
    @Override
    public void close() {
        isClosed = true;
        closeSession.run();
        failOpenUpdates();
    }

    private void failOpenUpdates() {
        openUpdates.forEach(open -> open.completeExceptionally(new TimeoutException("The broker is shutting down")));
    }
}
