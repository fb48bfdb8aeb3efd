package io.regent.broker.group;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory that the modern groups of all partitions of a broker share. Thread-safe.
 *
 * <p>A failover can bring more groups than fit, and their members must still be able to restart. So an existing group
 * may always return to its former size, and exceed that by a margin. A ceiling bounds the sum of these exceptions.
 *
 * @param inheritedBytes the size that the groups had when their partitions were loaded
 */
record GroupBudget(long maxBytes, AtomicLong usedBytes, AtomicLong inheritedBytes, AtomicLong refusals) {
    private static final int SHARE_OF_HEAP = 4;

    /**
     * The margin of one group, as a divisor of the budget. It is for members that were away during the load, and for
     * those that return before their old sessions have ended.
     */
    private static final int SHARE_OF_MARGIN = 16;

    /** How far the ceiling is above the budget and the inherited groups, as a divisor of the budget. */
    private static final int SHARE_OF_RESERVE = 2;

    /** @param configuredBytes 0 for a share of the heap */
    static GroupBudget of(long configuredBytes) {
        long maxBytes =
                configuredBytes > 0 ? configuredBytes : Runtime.getRuntime().maxMemory() / SHARE_OF_HEAP;
        return new GroupBudget(maxBytes, new AtomicLong(), new AtomicLong(), new AtomicLong());
    }

    boolean hasRoom(long growthBytes) {
        return usedBytes.get() + growthBytes <= maxBytes;
    }

    /** Whether an existing group may grow although the budget has no room. */
    boolean tolerates(long growthBytes, long bytesAboveFormerSize) {
        return bytesAboveFormerSize <= maxBytes / SHARE_OF_MARGIN
                && usedBytes.get() + growthBytes - inheritedBytes.get() - maxBytes <= maxBytes / SHARE_OF_RESERVE;
    }
}
