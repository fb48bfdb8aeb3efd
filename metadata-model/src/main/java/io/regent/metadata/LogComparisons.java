package io.regent.metadata;

import java.util.List;
import java.util.Optional;

/** All running {@link LogComparison}s of a term, and their time. Immutable. */
public record LogComparisons(PartitionMap<LogComparison> running, Ticks ticks) {
    public static final LogComparisons NONE = new LogComparisons(PartitionMap.empty(), new Ticks(0, 0));

    /**
     * The time of the comparisons.
     *
     * @param last the last tick that was used
     * @param expired whatever began at this tick or before has timed out
     */
    public record Ticks(long last, long expired) {
        public Ticks at(long tick) {
            return new Ticks(tick, expired);
        }

        public Ticks expiredUpTo(long tick) {
            return new Ticks(last, Math.max(expired, tick));
        }

        /** Whether a wait that began at this tick is over. */
        public boolean hasExpired(long sinceTick) {
            return sinceTick <= expired;
        }
    }

    public Optional<LogComparison> of(PartitionId partition) {
        return running.get(partition);
    }

    /** The partitions whose logs are being compared, sorted. */
    public List<PartitionId> partitions() {
        return running.partitions();
    }
}
