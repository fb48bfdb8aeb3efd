package io.regent.controller.zk.registry;

import io.regent.zk.client.Calls;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes change notifications once every broker has had enough time to read them. Each broker does this, as Kafka's brokers
 * do. Session's thread only.
 *
 * <p>The age of a notification counts from when this node first read it, so brokers' clocks need not agree.
 */
final class NotificationCleaner {

    private static final Logger LOG = LoggerFactory.getLogger(NotificationCleaner.class);

    /** As in Kafka. A broker that is disconnected for longer reads all configurations anyway when it reconnects. */
    static final long KEEP_MS = 15 * 60 * 1_000;

    /** The most notifications to remove at a time. The rest are removed with the next notification. */
    private static final int MAX_REMOVALS = 1_000;

    /** Limits the memory during a flood of changes. Beyond this many, the oldest are left for brokers that start later. */
    private static final int MAX_REMEMBERED = 100_000;

    private final ZkSession session;
    private final Deque<Seen> seen = new ArrayDeque<>();

    private record Seen(String path, long atMs) {}

    NotificationCleaner(ZkSession session) {
        this.session = session;
    }

    /** A session has begun, in which all existing notifications are read again. */
    void clear() {
        seen.clear();
    }

    void add(String path) {
        seen.add(new Seen(path, session.thread().nowMs()));
        if (seen.size() > MAX_REMEMBERED) {
            seen.remove();
        }
    }

    /** Removes old notifications. Another broker may have done so already; one that cannot be removed stays. */
    void removeOld(ZkHandle handle) {
        long oldMs = session.thread().nowMs() - KEEP_MS;
        for (int i = 0; i < MAX_REMOVALS && !seen.isEmpty() && seen.peek().atMs() <= oldMs; i++) {
            String path = seen.remove().path();
            Calls.then(handle.multi(List.of(Op.delete(path, -1))), removed -> {}, failure -> {
                if (!failure.is(Code.NONODE)) {
                    LOG.info("Cannot remove the old notification {}: {}", path, failure.getMessage());
                }
            });
        }
    }
}
