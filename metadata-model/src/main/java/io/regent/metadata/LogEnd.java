package io.regent.metadata;

/**
 * Where the log of a replica ends.
 *
 * @param epoch the leader epoch of the last record; -1 if the log has no record with an epoch; or {@link #EPOCH_NOT_REPORTED}
 * @param offset the log end offset
 */
public record LogEnd(int epoch, long offset) {
    /** The broker does not let the controller read the topic. */
    public static final int EPOCH_NOT_REPORTED = -2;

    /** The broker does not let the controller describe the topic, so nothing is known of its log. */
    public static final LogEnd DENIED = new LogEnd(EPOCH_NOT_REPORTED, -1);

    /** By epoch, then by offset. By offset alone if an epoch is unknown, as after retention has deleted all records. */
    public boolean isLongerThan(LogEnd other) {
        return (epoch == other.epoch || epoch < 0 || other.epoch < 0) ? offset > other.offset : epoch > other.epoch;
    }

    @Override
    public String toString() {
        return "offset " + offset + " in epoch " + epoch;
    }
}
