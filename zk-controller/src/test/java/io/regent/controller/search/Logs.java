package io.regent.controller.search;

/**
 * Logs as sets of bits. Records are numbered in the order in which they are written, and every log holds its records in that order, so
 * bit N says that the log has record N. Pure.
 */
final class Logs {

    private Logs() {}

    /** Whether a log is the beginning of another, or equal to it. */
    static boolean isPrefix(int log, int other) {
        return firstRecords(other, Integer.bitCount(log)) == log;
    }

    static int firstRecords(int log, long count) {
        int kept = log;
        while (Integer.bitCount(kept) > count) {
            kept = withoutLast(kept);
        }
        return kept;
    }

    static int withoutLast(int log) {
        return log & ~Integer.highestOneBit(log);
    }

    /** The number of the last record; -1 for an empty log. */
    static int last(int log) {
        return Integer.SIZE - 1 - Integer.numberOfLeadingZeros(log);
    }
}
