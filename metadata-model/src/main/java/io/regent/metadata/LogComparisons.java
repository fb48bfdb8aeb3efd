package io.regent.metadata;

import java.util.List;
import java.util.Optional;

/** All running {@link LogComparison}s of a term, and their time. Immutable. */
public record LogComparisons(PartitionMap<LogComparison> running, Ticks ticks) {
    public static final LogComparisons NONE = new LogComparisons(PartitionMap.empty(), new Ticks(0, 0, 0));

    /**
     * The time of the comparisons.
     *
     * @param last the last tick that was used
     * @param expired whatever began at this tick or before has timed out
     * @param lagWait when the last replica left an ISR that Kafka would keep it in; 0 if that wait is over
     */
    public record Ticks(long last, long expired, long lagWait) {
        public Ticks at(long tick) {
            return new Ticks(tick, expired, lagWait);
        }

        /** Begins the wait of {@link #lagWait} at this tick. */
        public Ticks withLagWait(long tick) {
            return new Ticks(tick, expired, tick);
        }

        public Ticks expiredUpTo(long tick) {
            return new Ticks(last, Math.max(expired, tick), lagWait <= tick ? 0 : lagWait);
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
