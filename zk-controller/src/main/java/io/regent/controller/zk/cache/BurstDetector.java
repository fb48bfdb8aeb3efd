package io.regent.controller.zk.cache;

import io.regent.metadata.ClusterImage;

/**
 * Detects when so many znodes of topics change that reading all topics again is cheaper than a watch event for each.
 * One thread.
 */
final class BurstDetector {

    private static final long WINDOW_MS = 1_000;

    /**
     * It is a burst when one in this many partitions changes within a second: a large broker died, and many more events
     * follow.
     */
    private static final int PARTITIONS_PER_CHANGE = 20;

    private final int minChanges;
    private long windowStartMs;
    private int changes;

    /** @param minChanges the least number of changes in a burst, however small the cluster */
    BurstDetector(int minChanges) {
        this.minChanges = minChanges;
    }

    /** Counts a change. During a burst, one in {@code minChanges} calls returns true. */
    boolean addChange(long nowMs, ClusterImage cached) {
        if (changes == 0 || nowMs - windowStartMs >= WINDOW_MS) {
            windowStartMs = nowMs;
            changes = 0;
        }
        changes++;
        // Counting the partitions is expensive, so it is done only once in minChanges changes.
        return changes % minChanges == 0 && changes >= cached.partitionCount() / PARTITIONS_PER_CHANGE;
    }
}
