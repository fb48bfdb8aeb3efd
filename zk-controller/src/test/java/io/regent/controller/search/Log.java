package io.regent.controller.search;

import java.util.BitSet;

/**
 * The log of a replica. Records are numbered in the order in which they are written, and every log holds its records in
 * that order. Immutable.
 *
 * @param records bit N says that the log has record N, or had it below its start
 * @param start the log start offset
 */
record Log(int records, int start) {

    static final Log EMPTY = new Log(0, 0);

    int end() {
        return Integer.bitCount(records);
    }

    boolean isEmpty() {
        return start == end();
    }

    int lastRecord() {
        return Integer.SIZE - 1 - Integer.numberOfLeadingZeros(records);
    }

    Log append(int record) {
        return new Log(records | (1 << record), start);
    }

    Log truncateTo(long offset) {
        int kept = records;
        while (Integer.bitCount(kept) > offset) {
            kept &= ~Integer.highestOneBit(kept);
        }
        return new Log(kept, Math.min(start, Integer.bitCount(kept)));
    }

    Log deleteBefore(int offset) {
        return new Log(records, Math.clamp(offset, start, end()));
    }

    boolean isPrefixOf(Log other) {
        return other.truncateTo(end()).records == records;
    }

    /** Whether this log ends later, and has each record of the other at an offset that neither has deleted. */
    boolean containsAndExceeds(Log other) {
        int deleted = other.truncateTo(Math.max(start, other.start)).records;
        return end() > other.end() && (other.records & ~deleted & ~records) == 0;
    }

    @Override
    public String toString() {
        return BitSet.valueOf(new long[] {records}).stream().boxed().toList()
                + (start > 0 ? " from offset " + start : "");
    }
}
