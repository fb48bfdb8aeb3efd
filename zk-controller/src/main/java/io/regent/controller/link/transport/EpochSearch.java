package io.regent.controller.link.transport;

import static io.regent.metadata.LogEnd.NO_EPOCH;

import io.regent.metadata.LogEnd;

/**
 * Finds the leader epoch of a log's last record by bisection, from where the broker says that epochs end. The last
 * epoch that a log knows may have no records: a leader notes its epoch before the first write. If all records were
 * deleted, the search finds that last epoch. The search works as well for the part of a log below an offset. Immutable.
 *
 * @param endOffset where the log ends, or the part of it that is searched
 * @param low the epoch is at least this
 * @param high the epoch is at most this
 * @param hasRecords false once the broker has said that the log starts at its end
 */
record EpochSearch(long endOffset, int low, int high, boolean hasRecords) {

    /** @param leaderEpoch no log has a higher one */
    static EpochSearch of(long endOffset, int leaderEpoch) {
        return new EpochSearch(endOffset, NO_EPOCH, endOffset == 0 ? NO_EPOCH : Math.max(NO_EPOCH, leaderEpoch), true);
    }

    boolean isOpen() {
        return low < high;
    }

    /** Whether the responses contradict each other, because the log changed meanwhile. */
    boolean hasFailed() {
        return low > high;
    }

    LogEnd result() {
        return new LogEnd(low, endOffset);
    }

    /** The epoch to ask about next, rounded so that every response narrows the search. */
    int probe() {
        return (int) Math.max(0, Math.floorDiv((long) low + high + (hasRecords ? 0 : 1), 2));
    }

    /** The log knows neither the probed epoch nor a higher one. */
    EpochSearch unknown() {
        return new EpochSearch(endOffset, low, probe() - 1, hasRecords);
    }

    /** The probed epoch ends at this offset. */
    EpochSearch endsAt(long offset, long logStartOffset) {
        if (!hasRecords || logStartOffset >= endOffset) {
            return new EpochSearch(endOffset, probe(), high, false);
        }
        return offset < endOffset
                ? new EpochSearch(endOffset, probe() + 1, high, true)
                : new EpochSearch(endOffset, Math.max(0, low), probe(), true);
    }

    /** The broker does not report its epochs. */
    EpochSearch refused() {
        return new EpochSearch(endOffset, LogEnd.EPOCH_NOT_REPORTED, LogEnd.EPOCH_NOT_REPORTED, hasRecords);
    }
}
