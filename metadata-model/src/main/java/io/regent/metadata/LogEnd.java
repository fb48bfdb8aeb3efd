package io.regent.metadata;

/**
 * Where the log of a replica ends.
 *
 * @param epoch the leader epoch of the last record; -1 if the log has no record with an epoch, or the broker does not report it
 * @param offset the log end offset
 */
public record LogEnd(int epoch, long offset) {

    /** By epoch, then by offset. By offset alone if an epoch is unknown, as after retention has deleted all records. */
    public boolean isLongerThan(LogEnd other) {
        return (epoch == other.epoch || epoch < 0 || other.epoch < 0) ? offset > other.offset : epoch > other.epoch;
    }

    @Override
    public String toString() {
        return "offset " + offset + " in epoch " + epoch;
    }
}
