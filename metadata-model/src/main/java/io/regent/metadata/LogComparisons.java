package io.regent.metadata;

import java.util.List;
import java.util.Optional;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * All running {@link LogComparison}s of a term, and their time. Immutable.
 *
 * @param tick the last tick that was used
 * @param expiredTick whatever began at this tick or before has timed out
 * @param lagWaitTick when the last replica left an ISR that Kafka would keep it in; 0 if that wait is over
 */
public record LogComparisons(PMap<PartitionId, LogComparison> running, long tick, long expiredTick, long lagWaitTick) {

    public static final LogComparisons NONE = new LogComparisons(HashTreePMap.empty(), 0, 0, 0);

    public Optional<LogComparison> of(PartitionId partition) {
        return Optional.ofNullable(running.get(partition));
    }

    /** The partitions whose logs are being compared, sorted. */
    public List<PartitionId> partitions() {
        return running.keySet().stream().sorted().toList();
    }

    public LogComparisons with(PartitionId partition, LogComparison comparison) {
        return new LogComparisons(running.plus(partition, comparison), tick, expiredTick, lagWaitTick);
    }

    public LogComparisons without(PartitionId partition) {
        return running.isEmpty() ? this : new LogComparisons(running.minus(partition), tick, expiredTick, lagWaitTick);
    }

    LogComparisons withoutTopic(String topic) {
        List<PartitionId> ended = running.keySet().stream()
                .filter(each -> each.topic().equals(topic))
                .toList();
        return ended.isEmpty() ? this : new LogComparisons(running.minusAll(ended), tick, expiredTick, lagWaitTick);
    }

    public LogComparisons at(long newTick) {
        return new LogComparisons(running, newTick, expiredTick, lagWaitTick);
    }

    /** Begins the wait of {@link #lagWaitTick} at this tick. */
    public LogComparisons withLagWait(long newTick) {
        return new LogComparisons(running, newTick, expiredTick, newTick);
    }

    public LogComparisons expiredUpTo(long lastTick) {
        return new LogComparisons(
                running, tick, Math.max(expiredTick, lastTick), lagWaitTick <= lastTick ? 0 : lagWaitTick);
    }

    /** Whether a wait that began at this tick is over. */
    public boolean hasExpired(long sinceTick) {
        return sinceTick <= expiredTick;
    }
}
