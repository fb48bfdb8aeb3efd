package io.regent.lab.drill.load;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts the copies of each record of a drill in the log.
 *
 * <p>One thread. {@link Verifier} evaluates the counts.
 */
public final class ReadBack {
    private static final int INITIAL_CAPACITY = 1_024;

    private final long run;
    private final Map<Integer, Found> partitions = new HashMap<>();
    private long foreign;

    /** The records of one partition. */
    private static final class Found {
        private int[] copies = new int[INITIAL_CAPACITY];
        private int[] places = new int[INITIAL_CAPACITY];
        private int records;

        void count(int sequence) {
            if (sequence >= copies.length) {
                int length = Math.max(sequence + 1, copies.length * 2);
                copies = Arrays.copyOf(copies, length);
                places = Arrays.copyOf(places, length);
            }
            records++;
            if (copies[sequence]++ == 0) {
                places[sequence] = records;
            }
        }
    }

    public ReadBack(long run) {
        this.run = run;
    }

    /** Counts a record that was read from a partition, in the order of the log. */
    public void found(int partition, byte[] value) {
        DrillRecord.decode(value)
                .filter(found -> found.run() == run && found.partition() == partition && found.sequence() >= 0)
                .ifPresentOrElse(
                        found -> partitions
                                .computeIfAbsent(partition, p -> new Found())
                                .count(found.sequence()),
                        () -> foreign++);
    }

    public int copiesOf(int partition, int sequence) {
        Found found = partitions.get(partition);
        return found == null || sequence >= found.copies.length ? 0 : found.copies[sequence];
    }

    /** The place of a record's first copy among all records of its partition, from 1 on; 0 when it is not there. */
    int placeOf(int partition, int sequence) {
        Found found = partitions.get(partition);
        return found == null || sequence >= found.places.length ? 0 : found.places[sequence];
    }

    /** The number of records that this drill did not write there. */
    long foreign() {
        return foreign;
    }

    /** The number of distinct records of this partition in the log. */
    public int distinct(int partition) {
        Found found = partitions.get(partition);
        return found == null
                ? 0
                : (int) Arrays.stream(found.copies).filter(count -> count > 0).count();
    }
}
