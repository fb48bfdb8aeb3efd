package io.regent.metadata;

/**
 * Where the log of a replica ends. The greater of two is the longer log: by epoch, then by offset.
 *
 * @param epoch the leader epoch of the last record; -1 if the log never had a record with an epoch
 * @param offset the log end offset
 */
public record LogEnd(int epoch, long offset) implements Comparable<LogEnd> {

    @Override
    public int compareTo(LogEnd other) {
        return epoch != other.epoch ? Integer.compare(epoch, other.epoch) : Long.compare(offset, other.offset);
    }

    @Override
    public String toString() {
        return "offset " + offset + " in epoch " + epoch;
    }
}
