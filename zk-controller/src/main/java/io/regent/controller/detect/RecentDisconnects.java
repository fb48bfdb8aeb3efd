package io.regent.controller.detect;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The nodes whose last connection closed a moment ago: they may be dead, and ZooKeeper cannot know it yet. No decision
 * depends on it; callers may wait a moment before they respond. Any thread.
 */
final class RecentDisconnects {

    /**
     * How long a disconnect counts as recent. By then a dead node has been replaced even in a large or slow cluster, or
     * the failover takes a whole session timeout, which is too long to wait. With a shorter time, a broker would end
     * the wait of its clients early, and send them to the dead node.
     */
    static final long FRESH_MS = 2_000;

    /** Bounded by the number of nodes ever watched. */
    private final Map<Integer, Long> sinceMs = new ConcurrentHashMap<>();

    /** The node's last connection closed. If an earlier disconnect is still recent, its time is kept. */
    void add(int brokerId, long nowMs) {
        sinceMs.merge(brokerId, nowMs, (known, now) -> isFresh(known, now) ? known : now);
    }

    /** The node accepted a connection, so it is alive. */
    void clear(int brokerId) {
        sinceMs.remove(brokerId);
    }

    boolean contains(int brokerId, long nowMs) {
        Long since = sinceMs.get(brokerId);
        return since != null && isFresh(since, nowMs);
    }

    boolean containsAny(long nowMs) {
        return sinceMs.values().stream().anyMatch(since -> isFresh(since, nowMs));
    }

    private static boolean isFresh(long since, long nowMs) {
        return nowMs - since < FRESH_MS;
    }
}
