package io.regent.admin.connect;

import io.regent.admin.common.Units;
import io.regent.broker.cluster.StartupCalls;
import io.regent.controller.core.decision.WriteLimits;
import io.regent.zk.client.ReadOnlySession;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZkSettings;
import io.regent.zk.client.ZkUnreachableException;
import io.regent.zk.client.Znode;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Follows the reads of a session: shows their progress, notes large znodes, and limits the wait for them. Thread-safe.
 */
public final class Reads implements ReadOnlySession.Observer {
    private static final long PROGRESS_INTERVAL_MS = 1_000;

    /** For a cluster that changes faster than it can be read. */
    private static final Duration MAX_LOAD_TIME = Duration.ofMinutes(10);

    private final AtomicLong count = new AtomicLong();
    private final SortedMap<String, Integer> oversized = new ConcurrentSkipListMap<>();
    private volatile CompletableFuture<?> awaited = new CompletableFuture<>();

    @Override
    public void read(Znode znode) {
        count.incrementAndGet();
        if (znode.data() != null && znode.data().length > WriteLimits.MAX_ZNODE_BYTES) {
            oversized.put(znode.path(), znode.data().length);
        }
    }

    /** A node would repeat the read until the ACL is corrected. */
    @Override
    public void refused(ZkFailure failure) {
        awaited.completeExceptionally(failure);
    }

    /** The sizes in bytes of the znodes above {@link WriteLimits#MAX_ZNODE_BYTES}, by path. */
    public SortedMap<String, Integer> oversized() {
        return new TreeMap<>(oversized);
    }

    /**
     * Waits for a long series of reads.
     *
     * @throws StartupException if it fails, a read is refused, or nothing is read for
     *     {@code zookeeper.connection.timeout.ms}
     */
    public <T> T await(CompletableFuture<T> load, ZkSettings settings, Consumer<String> progress) {
        awaited = load;
        long idleMs = 0;
        long before = count.get();
        for (long waitedMs = 0; !isDoneSoon(load); waitedMs += PROGRESS_INTERVAL_MS) {
            long now = count.get();
            idleMs = now == before ? idleMs + PROGRESS_INTERVAL_MS : 0;
            before = now;
            progress.accept("  " + Units.count(now, "znode") + " read");
            if (idleMs > settings.connectionTimeoutMs()) {
                load.completeExceptionally(ZkUnreachableException.timedOut(settings));
            } else if (waitedMs > MAX_LOAD_TIME.toMillis()) {
                load.completeExceptionally(
                        new TimeoutException("it took more than " + MAX_LOAD_TIME.toMinutes() + " minutes"));
            }
        }
        return StartupCalls.await(load);
    }

    private static boolean isDoneSoon(CompletableFuture<?> load) {
        return StartupCalls.await(load.handle((result, failure) -> true)
                .completeOnTimeout(false, PROGRESS_INTERVAL_MS, TimeUnit.MILLISECONDS));
    }
}
