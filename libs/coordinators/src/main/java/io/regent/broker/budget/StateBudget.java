package io.regent.broker.budget;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.regent.common.AttemptLimit;
import io.regent.common.HealthFinding;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.utils.Time;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The memory that all partitions of a coordinator share for one kind of state. Thread-safe.
 *
 * <p>A failover can bring more groups than fit, and their members must still be able to restart. So existing groups may
 * grow beyond the budget. A ceiling bounds the sum of these exceptions.
 */
public final class StateBudget {
    private static final HealthFinding.Kind NEAR_LIMIT =
            new HealthFinding.Kind("coordinator-memory-high", "{} uses {} % of its memory for {}{}{}");

    /** The key for classic groups with all offsets, and for transactional ids. The broker defines it. */
    public static final String MAX_BYTES = "regent.coordinator.state.max.bytes";

    private static final Logger LOG = LoggerFactory.getLogger(StateBudget.class);
    private static final int SHARE_OF_HEAP = 4;

    /** How far the ceiling is above the budget and the inherited groups, as a divisor of the budget. */
    private static final int SHARE_OF_RESERVE = 2;

    /** From here on, the failure of one of three brokers would fill the budgets of the others. */
    private static final int WARNING_PERCENT = 66;

    private static final long LOG_INTERVAL_MS = 60_000;

    private final String contents;
    private final String remedy;
    private final long maxBytes;
    private final AtomicLong usedBytes = new AtomicLong();
    private final AtomicLong inheritedBytes = new AtomicLong();
    private final AtomicLong refusals = new AtomicLong();
    private final RecentCreators creators = new RecentCreators(Time.SYSTEM);

    @GuardedBy("this")
    private final AttemptLimit loggedWarnings = new AttemptLimit(1, LOG_INTERVAL_MS);

    @GuardedBy("this")
    private final AttemptLimit loggedRefusals = new AttemptLimit(1, LOG_INTERVAL_MS);

    /**
     * @param contents what takes the memory, in the plural
     * @param remedy tells an operator how to make room
     * @param configuredBytes 0 for a share of the heap
     */
    public StateBudget(String contents, String remedy, long configuredBytes) {
        this.contents = contents;
        this.remedy = remedy;
        this.maxBytes =
                configuredBytes > 0 ? configuredBytes : Runtime.getRuntime().maxMemory() / SHARE_OF_HEAP;
    }

    public long maxBytes() {
        return maxBytes;
    }

    public AtomicLong usedBytes() {
        return usedBytes;
    }

    /** The size that the groups had when their partitions were loaded. */
    public AtomicLong inheritedBytes() {
        return inheritedBytes;
    }

    public AtomicLong refusals() {
        return refusals;
    }

    public boolean hasRoom(long growthBytes) {
        return usedBytes.get() + growthBytes <= maxBytes;
    }

    /** Whether an existing group may grow although the budget has no room. */
    public boolean isBelowCeiling(long growthBytes) {
        return usedBytes.get() + growthBytes - inheritedBytes.get() - maxBytes <= maxBytes / SHARE_OF_RESERVE;
    }

    /** Notes that a client has added something, and logs a warning if little room is left. */
    public synchronized void admitted(Creator client) {
        creators.add(client);
        log(loggedWarnings);
    }

    /** Notes that a client has to wait for room. */
    public synchronized void refused(Creator client) {
        refusals.incrementAndGet();
        creators.addRefused(client);
        log(loggedRefusals);
    }

    private void log(AttemptLimit limit) {
        if (usedPercent() >= WARNING_PERCENT && limit.tryAcquire(Time.SYSTEM.hiResClockMs())) {
            warning("This broker").map(HealthFinding::sentence).ifPresent(LOG::warn);
        }
    }

    private long usedPercent() {
        return 100 * usedBytes.get() / maxBytes;
    }

    /** Returns a finding for {@code regent health} if little room is left. */
    public Optional<HealthFinding> warning(String broker) {
        long percent = usedPercent();
        if (percent < WARNING_PERCENT) {
            return Optional.empty();
        }
        return Optional.of(creators.withNames(NEAR_LIMIT.of(
                broker,
                percent,
                contents,
                hasRoom(0) ? ", and refuses new ones when that is full. " : ", so new ones are refused. ",
                remedy)));
    }
}
