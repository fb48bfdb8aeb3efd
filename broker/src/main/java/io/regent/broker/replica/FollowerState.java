package io.regent.broker.replica;

import io.regent.broker.log.PartitionLog;
import java.util.OptionalLong;
import org.apache.kafka.storage.internals.log.LogOffsetMetadata;

/**
 * A follower's progress, as its leader knows it from the follower's fetches. Immutable.
 *
 * @param logStartOffset -1 before its first fetch
 * @param lastFetchLeaderEndOffset where the leader's log ended at the last fetch
 * @param lastFetchMs when the last fetch came
 * @param caughtUpMs as {@link #lastCaughtUpMs}, without what {@code idle} adds
 * @param brokerEpoch the broker epoch in its last Fetch, -1 where the request's version has none
 * @param idle the requests of its session since the last fetch, if that was at the log's end
 * @param fetchedInEpoch whether it has fetched in the current leader epoch
 */
public record FollowerState(
        long logStartOffset,
        LogOffsetMetadata endOffset,
        long lastFetchLeaderEndOffset,
        long lastFetchMs,
        long caughtUpMs,
        OptionalLong brokerEpoch,
        IdleSpell idle,
        boolean fetchedInEpoch) {

    static final long UNKNOWN_OFFSET = -1;

    static final FollowerState UNKNOWN = new FollowerState(
            UNKNOWN_OFFSET,
            LogOffsetMetadata.UNKNOWN_OFFSET_METADATA,
            0,
            0,
            0,
            OptionalLong.empty(),
            IdleSpell.NONE,
            false);

    /** One fetch of the follower, seen by the leader. */
    record Fetched(
            LogOffsetMetadata offset,
            long logStartOffset,
            long nowMs,
            long leaderEndOffset,
            long brokerEpoch,
            IdleSpell idle) {}

    public long endOffsetValue() {
        return endOffset.messageOffset;
    }

    /** The latest time at which the follower is known to have held all that the leader held. */
    public long lastCaughtUpMs() {
        return Math.max(caughtUpMs, idle.untilMs());
    }

    /** When it last asked for this partition, also by a request of a session that did not name it. */
    long lastRequestMs() {
        return Math.max(lastFetchMs, idle.untilMs());
    }

    boolean isCaughtUp(long leaderEndOffset, long nowMs, long lagTimeMaxMs) {
        return leaderEndOffset == endOffsetValue() || nowMs - lastCaughtUpMs() <= lagTimeMaxMs;
    }

    /**
     * A fetch at the leader's end shows the follower caught up now; one at or beyond where the leader's log ended at
     * the fetch before shows that it was caught up then. A late fetch from an earlier broker epoch changes nothing: the
     * follower may have restarted since and lost records (KIP-903).
     */
    FollowerState after(Fetched fetch) {
        if (fetch.brokerEpoch() >= 0 && fetch.brokerEpoch() < brokerEpoch.orElse(-1)) {
            return this;
        }
        boolean atEnd = fetch.offset().messageOffset >= fetch.leaderEndOffset();
        long provenMs =
                atEnd ? fetch.nowMs() : fetch.offset().messageOffset >= lastFetchLeaderEndOffset ? lastFetchMs : 0;
        return new FollowerState(
                fetch.logStartOffset(),
                fetch.offset(),
                Math.max(fetch.leaderEndOffset(), lastFetchLeaderEndOffset),
                fetch.nowMs(),
                Math.max(lastCaughtUpMs(), provenMs),
                OptionalLong.of(fetch.brokerEpoch()),
                atEnd ? fetch.idle() : IdleSpell.NONE,
                true);
    }

    /** The same in a copy of the leader's log: its offset lies at another position there. */
    FollowerState in(PartitionLog copy) {
        return endOffsetValue() < 0
                ? this
                : new FollowerState(
                        logStartOffset,
                        copy.offsetMetadata(endOffsetValue()),
                        lastFetchLeaderEndOffset,
                        lastFetchMs,
                        caughtUpMs,
                        brokerEpoch,
                        idle,
                        fetchedInEpoch);
    }

    /**
     * At the start of a leader epoch. A follower in the ISR has the whole of replica.lag.time.max.ms for its first
     * fetch; another must fetch before it counts, so that it does not hold the high watermark back. Its position is
     * forgotten too: it may have left the ISR because it crashed, and lost records.
     */
    FollowerState atNewEpoch(boolean newLeader, boolean inIsr, long leaderEndOffset, long nowMs) {
        long baseMs = inIsr ? nowMs : 0;
        return newLeader || !inIsr
                ? new FollowerState(
                        UNKNOWN_OFFSET,
                        LogOffsetMetadata.UNKNOWN_OFFSET_METADATA,
                        UNKNOWN_OFFSET,
                        0,
                        baseMs,
                        brokerEpoch,
                        IdleSpell.NONE,
                        false)
                : new FollowerState(
                        logStartOffset, endOffset, leaderEndOffset, baseMs, baseMs, brokerEpoch, IdleSpell.NONE, false);
    }
}
