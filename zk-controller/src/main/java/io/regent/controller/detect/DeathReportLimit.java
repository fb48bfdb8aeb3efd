package io.regent.controller.detect;

import io.regent.common.AttemptLimit;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits how often this node reports the same peer as dead, so that wrong reports cannot keep the cluster busy. Beyond
 * the limit only the peer's ZooKeeper session counts. Used by one thread.
 *
 * <p>The limit applies only to closed connections. A hang takes a timeout to find, and need not end the session.
 */
final class DeathReportLimit {

    /** A node that really crashes more often than this within {@link #WINDOW_MS} does not need fast failovers. */
    static final int MAX_REPORTS = 10;

    /** The time over which reports are counted. */
    static final long WINDOW_MS = 60_000;

    private final Map<Integer, AttemptLimit> reports = new HashMap<>();

    /** Whether another report about this node is allowed; counts it if so. */
    boolean allows(int brokerId, long nowMs) {
        return reports.computeIfAbsent(brokerId, id -> new AttemptLimit(MAX_REPORTS, WINDOW_MS))
                .tryAcquire(nowMs);
    }
}
