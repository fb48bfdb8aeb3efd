package io.regent.it.storage.mishap;

import com.google.common.collect.Sets;
import java.util.BitSet;
import java.util.Set;

/**
 * What became of one row on one product. Nobody changes its sets of records.
 *
 * @param kept the required records that are in the segments of any replica at the end
 */
record Outcome(Reading java, Reading librdkafka, BitSet kept, Set<Fact> facts) {
    /** What else holds at the end. The table prints the first letter of each. */
    enum Fact {
        /** No write with {@code acks=all}, or no commit, has succeeded. */
        NO_WRITES,
        /** A broker of the row has ended by itself. */
        ENDED,
        /** {@code regent health} reports damage in the partition. */
        REPORTED,
        /** A broker has logged that it gave up offsets of the partition. */
        GIVEN_UP,
        /** Each running replica has all required records. */
        WHOLE,
        /** The consumers have waited, and have reached the end after the commands that {@code regent health} prints. */
        UNBLOCKED
    }

    /**
     * What one consumer has received.
     *
     * @param records the required records; in a row about offsets, the partitions whose commits were in force
     * @param wrong the number of changed, aborted or deleted records
     * @param errors the number of errors that reached the application
     * @param reachedEnd whether it has also received what was written after the mishap
     * @param seconds the time until its last record
     */
    record Reading(BitSet records, int wrong, int errors, boolean reachedEnd, int seconds) {
        /** Returns the number of records, including the one that was written after the mishap. */
        int amount() {
            return records.cardinality() + (reachedEnd ? 1 : 0);
        }
    }

    /** Whether both consumers have reached the end. */
    boolean reachedEnd() {
        return java.reachedEnd() && librdkafka.reachedEnd();
    }

    Outcome with(Fact fact) {
        return new Outcome(java, librdkafka, kept, Set.copyOf(Sets.union(facts, Set.of(fact))));
    }

    boolean has(Fact fact) {
        return facts.contains(fact);
    }
}
