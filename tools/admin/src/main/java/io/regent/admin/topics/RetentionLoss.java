package io.regent.admin.topics;

import com.google.common.collect.Maps;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Units;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.reading.Disks;
import io.regent.broker.metadata.PartitionMetadata;
import io.regent.broker.metadata.TopicMetadata;
import io.regent.metadata.PartitionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;

/**
 * How many of a topic's present records the brokers may delete after a change of its settings. It counts offsets, and
 * reads no record. Brokers delete whole segments, so some of these records stay longer. Immutable.
 *
 * @param records empty if the number is unknown
 * @param text a warning with that number, or with the reason why it is unknown
 */
public record RetentionLoss(OptionalLong records, String text) {
    /** The settings of a topic that decide what it keeps. */
    public static final Set<String> KEYS = Set.of(
            TopicConfig.CLEANUP_POLICY_CONFIG,
            TopicConfig.RETENTION_MS_CONFIG,
            TopicConfig.RETENTION_BYTES_CONFIG,
            TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG,
            TopicConfig.DELETE_RETENTION_MS_CONFIG);

    private static final String WARNING = "the new settings may delete records that the old ones kept";

    /**
     * A failed or denied request makes the number unknown, and throws nothing.
     *
     * @param current the topic's settings in force
     * @param changed the new values, by the names of a topic's settings
     * @return empty if the new settings keep all that the current ones keep
     */
    public static Optional<RetentionLoss> estimate(
            ClusterClient cluster, TopicMetadata topic, Config current, Map<String, String> changed) {
        Retention old = Retention.of(current, Map.of());
        Retention next = Retention.of(current, changed);
        if (!next.keepsLessThan(old)) {
            return Optional.empty();
        }
        if (!topic.partitions().allMatch(PartitionMetadata::hasLeader)) {
            return Optional.of(unknown("a partition has no leader"));
        }
        try {
            return Optional.of(count(cluster, topic, old, next));
        } catch (CommandFailure e) {
            return Optional.of(unknown(e.getMessage()));
        }
    }

    public static RetentionLoss unknown(String reason) {
        return new RetentionLoss(OptionalLong.empty(), WARNING + "; how many is unknown: " + reason);
    }

    private static RetentionLoss count(ClusterClient cluster, TopicMetadata topic, Retention old, Retention next) {
        LogRanges logs = LogRanges.read(cluster, topic.partitionIds().toList());
        Map<TopicPartition, Long> held = Maps.transformEntries(
                logs.ends(), (partition, end) -> end - logs.starts().get(partition));
        Map<TopicPartition, Long> lost = new HashMap<>();
        List<String> reasons = new ArrayList<>();
        if (next.ms() < old.ms()) {
            lost.putAll(expired(cluster, logs, next.ms()));
            reasons.add("older than " + Units.duration(Duration.ofMillis(next.ms())));
        }
        if (next.bytes() < old.bytes()) {
            sizes(cluster, topic)
                    .forEach((partition, size) ->
                            lost.merge(partition, next.excess(held.get(partition), size), Math::max));
            reasons.add("beyond " + Units.bytes(next.bytes()) + " in a partition, estimated by their average size");
        }
        if (next.compactsMoreThan(old)) {
            lost.putAll(held);
            reasons.add("without a key or a value, or with a later record of the same key");
        }
        return new RetentionLoss(
                OptionalLong.of(sum(lost)),
                WARNING + ": now up to " + Units.number(sum(lost)) + " of " + Units.count(sum(held), "record")
                        + " (those " + String.join("; those ", reasons) + ")");
    }

    /** Where the leader finds no newer record, all count, which keeps the result an upper bound. */
    private static Map<TopicPartition, Long> expired(ClusterClient cluster, LogRanges logs, long retentionMs) {
        List<TopicPartition> partitions = List.copyOf(logs.ends().keySet());
        var kept = OffsetReader.require(cluster, partitions, Math.max(0, System.currentTimeMillis() - retentionMs));
        return Maps.transformEntries(
                logs.starts(),
                (partition, start) -> logs.nearest(partition, kept.getOrDefault(partition, Long.MAX_VALUE)) - start);
    }

    /** The size of each partition's largest replica. */
    private static Map<TopicPartition, Long> sizes(ClusterClient cluster, TopicMetadata topic) {
        List<PartitionId> ids = topic.partitions()
                .map(state -> new PartitionId(topic.name(), state.partition()))
                .toList();
        var brokers = cluster.askAll(
                broker -> Disks.read(broker, Optional.of(ids), /* hasLogs= */ false),
                "read the sizes of the partitions");
        return Maps.toMap(
                topic.partitionIds().toList(),
                partition -> brokers.values().stream()
                        .map(disks -> disks.sizes().get(new PartitionId(partition.topic(), partition.partition())))
                        .filter(Objects::nonNull)
                        .max(Long::compare)
                        .orElseThrow(() -> new CommandFailure("no broker reports the size of " + partition)));
    }

    private static long sum(Map<TopicPartition, Long> counts) {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }
}
