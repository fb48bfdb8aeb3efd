package io.regent.broker.log;

import com.google.common.collect.Sets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.storage.internals.log.LogConfig;

/**
 * The settings of a topic that decide deletion or durability, each with the value under which no record is lost. That
 * value replaces a stored one that cannot be applied, because the default may delete what the stored value was meant to
 * keep. Pure.
 */
public final class SafeValues {
    /** Stands for the value of a key in a znode that cannot be parsed. It is valid for no key. */
    public static final String UNREADABLE = "<unreadable>";

    /** A duration that never ends, but does not overflow when it is added to a timestamp. */
    private static final long FOREVER_MS = Long.MAX_VALUE / 4;

    private static final Map<String, String> OF_DELETION = Map.of(
            TopicConfig.RETENTION_MS_CONFIG,
            "-1",
            TopicConfig.RETENTION_BYTES_CONFIG,
            "-1",
            TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG,
            Long.toString(FOREVER_MS),
            TopicConfig.DELETE_RETENTION_MS_CONFIG,
            Long.toString(FOREVER_MS));

    /** A leader limits the minimum ISR to the number of replicas, so that value means all of them. */
    private static final Map<String, String> OTHERS = Map.of(
            TopicConfig.CLEANUP_POLICY_CONFIG, "",
            TopicConfig.MAX_COMPACTION_LAG_MS_CONFIG, Long.toString(Long.MAX_VALUE),
            TopicConfig.MIN_CLEANABLE_DIRTY_RATIO_CONFIG, "1.0",
            TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG, Short.toString(Short.MAX_VALUE),
            TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG, "false",
            TopicConfig.FLUSH_MESSAGES_INTERVAL_CONFIG, "1",
            TopicConfig.FLUSH_MS_CONFIG, "0");

    private SafeValues() {}

    public static Optional<String> of(String topicKey) {
        return Optional.ofNullable(OF_DELETION.getOrDefault(topicKey, OTHERS.get(topicKey)));
    }

    /** Whether the key decides deletion or durability. The type of timestamps does, but neither type is safe. */
    public static boolean isCritical(String topicKey) {
        return of(topicKey).isPresent() || topicKey.equals(TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG);
    }

    /**
     * Returns the settings that stand for a znode that cannot be parsed. If its former content is known, only deletion
     * is suspended.
     *
     * @param storedName gives the name that a key of topics has in this znode
     */
    public static Map<String, String> ofUnreadable(
            Optional<Map<String, String>> lastKnown, UnaryOperator<String> storedName) {
        Map<String, String> settings = new HashMap<>(lastKnown.orElse(Map.of()));
        Set<String> unknown =
                lastKnown.isPresent() ? OF_DELETION.keySet() : Sets.union(OF_DELETION.keySet(), OTHERS.keySet());
        unknown.forEach(key -> settings.put(storedName.apply(key), UNREADABLE));
        return settings;
    }

    /** Whether the cleaner must skip the log. A pass would write the endless retention into its tombstones. */
    public static boolean suspendsCompaction(LogConfig config) {
        return config.deleteRetentionMs == FOREVER_MS || config.compactionLagMs == FOREVER_MS;
    }
}
