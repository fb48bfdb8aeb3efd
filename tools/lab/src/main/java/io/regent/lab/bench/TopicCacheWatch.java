package io.regent.lab.bench;

import io.regent.admin.common.CommandFailure;
import io.regent.lab.node.NodeBeans;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.management.ObjectName;

/**
 * Watches, by a standby's JMX beans, how far its topic cache is behind ZooKeeper.
 *
 * <p>Used by one thread; reads the beans on a thread of its own until it is closed.
 */
final class TopicCacheWatch implements AutoCloseable {
    private static final ObjectName BEANS = NodeBeans.name("kafka.controller:type=Mirror,*");
    private static final ObjectName DIRTY = NodeBeans.name("kafka.controller:type=Mirror,name=DirtyCount");
    private static final ObjectName LAG_MS = NodeBeans.name("kafka.controller:type=Mirror,name=LagMs");
    private static final ObjectName READ = NodeBeans.name("kafka.controller:type=Mirror,name=ReadCount");
    private static final String VALUE = "Value";

    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final NodeBeans beans;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final Thread thread = new Thread(this::look, "topic-cache-watch");
    private final long readBefore;

    private volatile boolean closed;
    private volatile long lastBehindNanos = System.nanoTime();
    private volatile long read;

    /**
     * What was observed.
     *
     * @param warmAtNanos when the cache was last seen behind, on {@link System#nanoTime()}
     * @param read how many znodes the standby has read
     */
    record Seen(long warmAtNanos, long read) {}

    private TopicCacheWatch(NodeBeans beans) {
        this.beans = beans;
        this.readBefore = beans.number(READ, VALUE).longValue();
        this.read = readBefore;
        thread.setDaemon(true);
    }

    /** Whether this node has a topic cache; only Regent's nodes do. */
    static boolean isPossible(long pid) {
        try (NodeBeans beans = NodeBeans.of(pid)) {
            return !beans.matching(BEANS).isEmpty();
        }
    }

    static TopicCacheWatch of(long pid) {
        TopicCacheWatch watch = new TopicCacheWatch(NodeBeans.of(pid));
        watch.thread.start();
        return watch;
    }

    private void look() {
        try {
            while (!closed) {
                if (beans.number(LAG_MS, VALUE).longValue() > 0
                        || beans.number(DIRTY, VALUE).longValue() > 0) {
                    lastBehindNanos = System.nanoTime();
                }
                read = beans.number(READ, VALUE).longValue();
                LockSupport.parkNanos(LOOK_NANOS);
            }
            ended.complete(null);
        } catch (RuntimeException e) {
            ended.completeExceptionally(e);
        }
    }

    /**
     * Ends the watch.
     *
     * @throws CommandFailure when the beans could not be read
     */
    Seen seen() {
        closed = true;
        ended.join();
        return new Seen(lastBehindNanos, read - readBefore);
    }

    @Override
    public void close() {
        closed = true;
        var _ = ended.whenComplete((done, failure) -> beans.close());
    }
}
