package io.regent.broker.replica.fetcher;

import java.util.Optional;
import org.apache.kafka.server.common.OffsetAndEpoch;

/**
 * Decides to which offset a follower truncates a log that diverged from its leader's (KIP-101, KIP-279, KIP-595). Pure.
 */
final class Truncation {
    private static final int UNDEFINED = -1;

    private Truncation() {}

    /**
     * The offset to truncate to.
     *
     * @param leaderEnd the leader's newest epoch that is not above the follower's last epoch, with its end offset on
     *     the leader
     * @param ownEnd the follower's newest epoch that is not above the epoch of {@code leaderEnd}, with its end offset
     *     on the follower
     * @param logEnd the follower's log end offset
     * @param fetchOffset the offset to use if the leader reported no end offset
     */
    static long offset(OffsetAndEpoch leaderEnd, Optional<OffsetAndEpoch> ownEnd, long logEnd, long fetchOffset) {
        if (leaderEnd.offset() == UNDEFINED) {
            return Math.min(fetchOffset, logEnd);
        }
        if (leaderEnd.leaderEpoch() == UNDEFINED || ownEnd.isEmpty()) {
            return Math.min(leaderEnd.offset(), logEnd);
        }
        OffsetAndEpoch own = ownEnd.get();
        if (own.leaderEpoch() != leaderEnd.leaderEpoch()) {
            // The follower lacks the leader's epoch, so it truncates to the end of its own previous epoch. The next
            // fetch compares that epoch, and this repeats until both logs have the epoch.
            return Math.min(own.offset(), logEnd);
        }
        return Math.min(Math.min(own.offset(), leaderEnd.offset()), logEnd);
    }
}
