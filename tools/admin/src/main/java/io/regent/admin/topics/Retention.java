package io.regent.admin.topics;

import com.google.common.primitives.Longs;
import io.regent.admin.common.CommaList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.config.TopicConfig;

/**
 * What a topic's settings make the brokers keep. A limit that its cleanup policy does not apply is {@link #UNLIMITED}.
 * Pure.
 *
 * @param bytes of each partition
 * @param replacedMs how long compaction keeps a record whose key has a later one
 * @param tombstoneMs how long compaction keeps a tombstone
 */
record Retention(long ms, long bytes, long replacedMs, long tombstoneMs) {
    static final long UNLIMITED = Long.MAX_VALUE;

    /** @param changed the values that replace the current ones */
    static Retention of(Config current, Map<String, String> changed) {
        Map<String, String> values = new HashMap<>();
        current.entries().forEach(entry -> values.put(entry.name(), Objects.requireNonNullElse(entry.value(), "")));
        values.putAll(changed);
        List<String> policy = CommaList.parse(
                values.getOrDefault(TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_DELETE));
        boolean deletes = policy.contains(TopicConfig.CLEANUP_POLICY_DELETE);
        boolean compacts = policy.contains(TopicConfig.CLEANUP_POLICY_COMPACT);
        return new Retention(
                deletes ? limit(values, TopicConfig.RETENTION_MS_CONFIG) : UNLIMITED,
                deletes ? limit(values, TopicConfig.RETENTION_BYTES_CONFIG) : UNLIMITED,
                compacts ? limit(values, TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG) : UNLIMITED,
                compacts ? limit(values, TopicConfig.DELETE_RETENTION_MS_CONFIG) : UNLIMITED);
    }

    private static long limit(Map<String, String> values, String key) {
        // Brokers accept a plus sign.
        Long number = Longs.tryParse(values.getOrDefault(key, "").strip().replaceFirst("^\\+", ""));
        return number == null || number < 0 ? UNLIMITED : number;
    }

    boolean compactsMoreThan(Retention old) {
        return replacedMs < old.replacedMs || tombstoneMs < old.tombstoneMs;
    }

    boolean keepsLessThan(Retention old) {
        return ms < old.ms || bytes < old.bytes || compactsMoreThan(old);
    }

    /** How many records of a partition have no room, if all are of the same size. */
    long excess(long records, long sizeBytes) {
        return sizeBytes <= bytes ? 0 : records - (long) ((double) records * bytes / sizeBytes);
    }
}
