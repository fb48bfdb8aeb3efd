package io.regent.broker.network.decode;

import io.regent.broker.protocol.KeyedLists;
import java.util.Arrays;
import java.util.Map;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Limits for the lists that Kafka's parser keeps in a hash table by name. The table searches linearly for a free slot,
 * so that names which are equal, or whose hashes are close, cost far more time than their bytes deserve. Pure
 * functions.
 */
final class NamedLists {
    /** Old clients repeat a topic for each of its partitions. */
    static final int MAX_REPEATS = 200;

    /** On average. Names that differ by a number mostly take ten steps, and rarely hundreds. */
    static final int MAX_STEPS_PER_NAME = 5_000;

    private static final Map<ApiKeys, Map<String, Integer>> LISTS = Map.ofEntries(
            Map.entry(ApiKeys.PRODUCE, Map.of("topic_data", 1)),
            Map.entry(ApiKeys.JOIN_GROUP, Map.of("protocols", 1)),
            Map.entry(ApiKeys.CREATE_TOPICS, Map.of("topics", 1, "assignments", 1, "configs", 1)),
            Map.entry(ApiKeys.OFFSET_FOR_LEADER_EPOCH, Map.of("topics", 1)),
            Map.entry(ApiKeys.ADD_PARTITIONS_TO_TXN, Map.of("transactions", 1, "topics", 1, "v3_and_below_topics", 1)),
            Map.entry(ApiKeys.ALTER_CONFIGS, Map.of("resources", 2, "configs", 1)),
            Map.entry(ApiKeys.ALTER_REPLICA_LOG_DIRS, Map.of("dirs", 1, "topics", 1)),
            Map.entry(ApiKeys.DESCRIBE_LOG_DIRS, Map.of("topics", 1)),
            Map.entry(ApiKeys.CREATE_PARTITIONS, Map.of("topics", 1)),
            Map.entry(ApiKeys.ELECT_LEADERS, Map.of("topic_partitions", 1)),
            Map.entry(ApiKeys.INCREMENTAL_ALTER_CONFIGS, Map.of("resources", 2, "configs", 2)),
            Map.entry(ApiKeys.OFFSET_DELETE, Map.of("topics", 1)),
            Map.entry(ApiKeys.UPDATE_FEATURES, Map.of("feature_updates", 1)));

    private NamedLists() {}

    /**
     * The named lists of a request by their fields' names, each with how many leading fields of an element make up its
     * name.
     */
    static Map<String, Integer> of(ApiKeys key) {
        return LISTS.getOrDefault(key, Map.of());
    }

    /** @throws InvalidRequestException when the names with these hashes exceed a limit */
    static void check(String list, int[] hashes) {
        int[] sorted = hashes.clone();
        Arrays.sort(sorted);
        for (int i = MAX_REPEATS; i < sorted.length; i++) {
            if (sorted[i] == sorted[i - MAX_REPEATS]) {
                throw new InvalidRequestException("its " + list + " repeat a name more than " + MAX_REPEATS + " times");
            }
        }
        int slots = 2 * KeyedLists.roomFor(hashes.length) + 1;
        if (steps(hashes, slots) > (long) MAX_STEPS_PER_NAME * hashes.length) {
            throw new InvalidRequestException("the names of its " + list + " cause too many hash collisions");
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
