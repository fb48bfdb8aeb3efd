package io.regent.lab.bench;

import io.regent.admin.common.CommandFailure;
import io.regent.lab.bench.broker.Sessions;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooKeeper;

/**
 * Pipelines calls to ZooKeeper: keeps a bounded number of them in flight, and waits for all at the end.
 *
 * <p>One thread calls; replies arrive on the client's event thread.
 */
final class InFlight {
    /** Far more than ZooKeeper needs for any multi. */
    private static final long TIMEOUT_MS = 120_000;

    private final ZooKeeper zooKeeper;
    private final int window;
    private final Semaphore free;
    private final AtomicReference<String> failure = new AtomicReference<>();

    InFlight(CuratorFramework client, int window) {
        this.zooKeeper = Sessions.handle(client);
        this.window = window;
        this.free = new Semaphore(window);
    }

    /** Sends a multi as soon as fewer calls than the limit are in flight. An error is reported by {@link #await}. */
    void multi(List<Op> ops, Consumer<List<OpResult>> results) {
        acquire(1);
        zooKeeper.multi(
                ops,
                (code, path, context, replies) -> {
                    if (code == Code.OK.intValue()) {
                        results.accept(replies);
                    }
                    completed(code, ops.get(0).getPath());
                },
                null);
    }

    /** Sends a read as soon as fewer calls than the limit are in flight. An error is reported by {@link #await}. */
    void getData(String path) {
        acquire(1);
        zooKeeper.getData(path, false, (code, of, context, data, stat) -> completed(code, path), null);
    }

    private void completed(int code, String path) {
        if (code != Code.OK.intValue()) {
            failure.compareAndSet(null, Code.get(code) + " for " + path);
        }
        free.release();
    }

    /**
     * Waits for all replies.
     *
     * @throws CommandFailure when a call failed
     */
    void await() {
        acquire(window);
        free.release(window);
        if (failure.get() != null) {
            throw new CommandFailure("ZooKeeper rejected a request: " + failure.get());
        }
    }

    private void acquire(int permits) {
        try {
            if (!free.tryAcquire(permits, TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
                throw new CommandFailure("ZooKeeper did not respond within " + TIMEOUT_MS / 1000 + " s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure("interrupted while waiting for ZooKeeper", e);
        }
    }
}
