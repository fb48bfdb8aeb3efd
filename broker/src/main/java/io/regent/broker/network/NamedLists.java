package io.regent.broker.network;

import java.util.Arrays;
import org.apache.kafka.common.errors.InvalidRequestException;

/**
 * Limits for the lists that Kafka's parser keeps in a hash table by name. The table searches linearly for a free slot, so that names
 * which are equal, or whose hashes are close, cost far more time than their bytes deserve. Pure functions.
 */
final class NamedLists {
    /** Old clients repeat a topic for each of its partitions. */
    static final int MAX_REPEATS = 200;

    /** On average. Names that differ by a number take up to some hundred steps. */
    static final int MAX_STEPS_PER_NAME = 2_000;

    private NamedLists() {}

    /** @throws InvalidRequestException when the names with these hashes exceed a limit */
    static void check(String list, int[] hashes) {
        int[] sorted = hashes.clone();
        Arrays.sort(sorted);
        for (int i = MAX_REPEATS; i < sorted.length; i++) {
            if (sorted[i] == sorted[i - MAX_REPEATS]) {
                throw new InvalidRequestException("its " + list + " name the same more than " + MAX_REPEATS + " times");
            }
        }
        // The table starts with this many slots, and grows once.
        int slots = 2 * hashes.length + 1;
        if (Math.max(steps(hashes, slots), steps(hashes, 2 * slots + 1)) > (long) MAX_STEPS_PER_NAME * hashes.length) {
            throw new InvalidRequestException("the names of its " + list + " are too much alike");
        }
    }

    /** How often names have to move on to the next slot. */
    private static long steps(int[] hashes, int slots) {
        int[] arriving = new int[slots];
        for (int hash : hashes) {
            arriving[(hash & Integer.MAX_VALUE) % slots]++;
        }
        long steps = 0;
        long moving = 0;
        for (int slot = 0; slot < slots || moving > 0; slot++) {
            moving = Math.max(0, moving + arriving[slot % slots] - 1);
            steps += moving;
        }
        return steps;
    }
}
