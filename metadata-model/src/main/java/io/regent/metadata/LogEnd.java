package io.regent.metadata;

import java.util.OptionalLong;

/**
 * Where the log of a replica ends.
 *
 * @param epoch the leader epoch of the last record; {@link #NO_EPOCH}; or {@link #EPOCH_NOT_REPORTED}
 * @param offset the log end offset
 * @param checksum that of the batch with the last record. It is read only for a {@link LogQuestion} with a limit, and
 *     is empty if retention or compaction has changed the batch
 * @param startOffset the log start offset; empty if the broker has not reported it
 */
public record LogEnd(int epoch, long offset, OptionalLong checksum, OptionalLong startOffset) {
    /** The log has no record with an epoch. */
    public static final int NO_EPOCH = -1;

    /** The broker does not let the controller read the topic. */
    public static final int EPOCH_NOT_REPORTED = -2;

    /** The broker does not let the controller describe the topic, so nothing is known of its log. */
    public static final LogEnd DENIED = new LogEnd(EPOCH_NOT_REPORTED, -1);

    public LogEnd(int epoch, long offset) {
        this(epoch, offset, OptionalLong.empty());
    }

    public LogEnd(int epoch, long offset, OptionalLong checksum) {
        this(epoch, offset, checksum, OptionalLong.empty());
    }

    public LogEnd startingAt(long start) {
        return new LogEnd(epoch, offset, checksum, OptionalLong.of(start));
    }

    public LogEnd withoutChecksum() {
        return new LogEnd(epoch, offset, OptionalLong.empty(), startOffset);
    }

    /** Whether the log is known to have no record below this offset. */
    public boolean hasNothingBelow(long limit) {
        return limit == 0 || (startOffset.isPresent() && startOffset.getAsLong() >= limit);
    }

    @Override
    public String toString() {
        return "offset " + offset + " in epoch " + epoch;
    }
}
