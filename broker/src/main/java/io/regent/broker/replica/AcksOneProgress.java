package io.regent.broker.replica;

import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * How far a leader acknowledges writes with {@code acks=1}, and for how long they wait. Any thread may call it.
 *
 * <p>Regent replaces a leader sooner than Kafka does, and would lose whatever only that leader has. So these rules
 * hold:
 *
 * <ol>
 *   <li>A write is acknowledged when every member of the ISR has it. Unlike the high watermark, that {@link #end} waits
 *       neither for {@code min.insync.replicas} nor for a flush. A follower must have reached it to join the ISR.
 *   <li>After {@link ReplicaSettings#acksOneWaitMs}, the leader asks the controller to remove the members that lack the
 *       write, except those that it {@link #spares}. The removal proves that this broker still leads, and keeps those
 *       members from being elected. Time alone never acknowledges. Once a follower is suspected, or its removal was
 *       proposed in any partition, its silence counts as waiting time. So a producer pauses once, and not once for each
 *       partition or leader.
 *   <li>If that leaves the leader alone, it commits nothing until a follower is back, or the write is a session timeout
 *       old. So a write with {@code acks=all} gets a single copy no sooner than in Kafka.
 *   <li>If no controller responds to this broker for a session timeout, the members that still fetch are enough, so
 *       that a dead follower does not stop writes for a whole outage of ZooKeeper. A leader that is cut off has no such
 *       member.
 *   <li>A write fails if none of this has helped, or if another broker may lead by now.
 * </ol>
 */
final class AcksOneProgress {
    /** The time that a follower gets for each of the broker's partitions, to take up its role in a new leader epoch. */
    private static final long START_MS_PER_PARTITION = 3;

    private final long waitMs;
    private final long sessionMs;
    private final AtomicLong end = new AtomicLong();

    /** From when the pending change of the ISR shows that there is no controller. */
    private volatile long noControllerFromMs = Long.MAX_VALUE;

    private volatile long awaitsSecondCopyUntilMs = Long.MIN_VALUE;

    AcksOneProgress(ReplicaSettings settings) {
        this.waitMs = settings.acksOneWaitMs();
        this.sessionMs = settings.sessionTimeoutMs();
    }

    /** Returns the offset below which writes are acknowledged. */
    long end() {
        return end.get();
    }

    /**
     * Applies rules 1 and 4, and returns whether the end has risen.
     *
     * @param endOfIsr the offset below which all members have the records
     */
    boolean advance(long endOfIsr, IsrState isr, Map<Integer, FollowerState> followers, long nowMs) {
        long next = endOfIsr;
        if (isr.isInFlight() && nowMs >= noControllerFromMs) {
            next = isr.maximalIsr().stream()
                    .map(id -> followers.getOrDefault(id, FollowerState.UNKNOWN))
                    .filter(member -> stillFetches(member, nowMs))
                    .mapToLong(FollowerState::endOffsetValue)
                    .min()
                    .orElse(endOfIsr);
        }
        return next > end.get() && end.getAndAccumulate(next, Math::max) < next;
    }

    boolean stillFetches(FollowerState member, long nowMs) {
        return member.fetchedInEpoch() && nowMs - member.lastRequestMs() < waitMs;
    }

    /**
     * Whether rule 2 spares a member without which nothing could be committed. One that is only slow stays for a
     * session timeout longer, and slows the producers. Without it they could outrun the followers, which could then
     * never rejoin, and consumers would wait for as long as that load lasts.
     */
    boolean spares(FollowerState needed, long waitedMs, long nowMs) {
        return stillFetches(needed, nowMs) && waitedMs < waitMs + sessionMs;
    }

    /**
     * Returns the limit of rule 2 for a follower that seems healthy, but has yet to fetch in this leader epoch. After a
     * failover, it first has to change its role in all partitions.
     */
    long startLimitMs(int partitions) {
        return Math.max(waitMs, Math.min(waitMs + partitions * START_MS_PER_PARTITION, sessionMs));
    }

    /** Whether a write has waited for so long that rules 2 and 4 have had their time. */
    boolean hasExpired(long waitedMs) {
        return waitedMs > 2 * waitMs + sessionMs;
    }

    /** @param unansweredSinceMs since when this broker awaits a controller's response, for any partition */
    void proposed(long unansweredSinceMs) {
        noControllerFromMs = unansweredSinceMs + sessionMs;
    }

    /** Notes that a controller has refused the pending change as outdated, so that another broker may lead by now. */
    void refusedAsOutdated() {
        noControllerFromMs = Long.MAX_VALUE;
    }

    /**
     * Begins the wait of rule 3, and returns its length in milliseconds.
     *
     * @param silentMs the time since the follower's last fetch, for which its session has been running out already
     */
    long lastFollowerLeaves(long silentMs, long nowMs) {
        long remainingMs = Math.max(0, sessionMs - Math.max(waitMs, silentMs));
        awaitsSecondCopyUntilMs = nowMs + remainingMs;
        return remainingMs;
    }

    void isrChanged(int size) {
        if (size > 1) {
            awaitsSecondCopyUntilMs = Long.MIN_VALUE;
        }
    }

    boolean awaitsSecondCopy(long nowMs) {
        return nowMs < awaitsSecondCopyUntilMs;
    }
}
