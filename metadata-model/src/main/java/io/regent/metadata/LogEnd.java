package io.regent.metadata;

/**
 * Where the log of a replica ends.
 *
 * @param epoch the leader epoch of the last record; {@link #NO_EPOCH}; or {@link #EPOCH_NOT_REPORTED}
 * @param offset the log end offset
 */
public record LogEnd(int epoch, long offset) {
    /** The log has no record with an epoch. */
    public static final int NO_EPOCH = -1;

    /** The broker does not let the controller read the topic. */
    public static final int EPOCH_NOT_REPORTED = -2;

    /** The broker does not let the controller describe the topic, so nothing is known of its log. */
    public static final LogEnd DENIED = new LogEnd(EPOCH_NOT_REPORTED, -1);

    @Override
    public String toString() {
        return "offset " + offset + " in epoch " + epoch;
    }
}
