package io.regent.admin.topics;

import com.google.common.collect.ImmutableMap;
import io.regent.admin.common.Units;
import io.regent.admin.output.Cells;
import io.regent.admin.output.Document;
import io.regent.admin.output.TextTable;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.requests.MetadataResponse.PartitionMetadata;
import org.apache.kafka.common.requests.MetadataResponse.TopicMetadata;

/**
 * One topic as text and as JSON. Pure.
 *
 * @param settings empty if they could not be read
 * @param starts the log start offsets that are known
 * @param ends the high watermarks that are known
 */
public record TopicReport(
        TopicMetadata topic,
        Optional<Config> settings,
        Map<TopicPartition, Long> starts,
        Map<TopicPartition, Long> ends) {

    /** Shown even with their defaults, since they decide how long records stay and when writes are refused. */
    private static final Set<String> ALWAYS_SHOWN = Set.of(
            TopicConfig.CLEANUP_POLICY_CONFIG,
            TopicConfig.RETENTION_MS_CONFIG,
            TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG);

    public List<String> lines(boolean allSettings) {
        String title = "Topic " + topic.topic() + ": "
                + Units.count(topic.partitionMetadata().size(), "partition") + ", replication factor "
                + replicationFactor(topic);
        TextTable table = new TextTable("SETTING", "VALUE", "SOURCE");
        entries()
                .filter(entry -> allSettings || ALWAYS_SHOWN.contains(entry.name()) || !entry.isDefault())
                .forEach(entry -> table.row(entry.name(), TopicSettings.readable(entry), source(entry)));
        TextTable partitions = new TextTable("PARTITION", "LEADER", "REPLICAS", "ISR", "START", "END");
        partitions()
                .forEach(partition -> partitions.row(
                        Integer.toString(partition.partition()),
                        Cells.number(partition.leaderId, "none"),
                        Cells.list(partition.replicaIds),
                        Cells.list(partition.inSyncReplicaIds),
                        Cells.number(offset(starts, partition), Cells.UNKNOWN),
                        Cells.number(offset(ends, partition), Cells.UNKNOWN)));
        return Cells.paragraphs(Stream.of(
                List.of(title),
                settings.isPresent() ? table.lines() : List.of("The settings are unknown."),
                partitions.lines()));
    }

    public Map<String, Object> document() {
        Map<String, Object> described = new LinkedHashMap<>();
        entries()
                .forEach(entry -> described.put(
                        entry.name(),
                        ImmutableMap.of("value", Optional.ofNullable(entry.value()), "source", source(entry))));
        return Document.of("name", topic.topic())
                .with("internal", topic.isInternal())
                .with("replicationFactor", replicationFactor(topic))
                .with("settings", settings.map(known -> described))
                .with(
                        "partitions",
                        partitions()
                                .map(partition -> Document.of("partition", partition.partition())
                                        .with("leader", partition.leaderId)
                                        .with("replicas", partition.replicaIds)
                                        .with("isr", partition.inSyncReplicaIds)
                                        .with("startOffset", offset(starts, partition))
                                        .with("endOffset", offset(ends, partition)))
                                .toList());
    }

    private Stream<PartitionMetadata> partitions() {
        return topic.partitionMetadata().stream().sorted(Comparator.comparing(PartitionMetadata::partition));
    }

    private Stream<ConfigEntry> entries() {
        return settings.stream()
                .flatMap(config -> config.entries().stream())
                .sorted(Comparator.comparing(ConfigEntry::name));
    }

    private static Optional<Long> offset(Map<TopicPartition, Long> offsets, PartitionMetadata partition) {
        return Optional.ofNullable(offsets.get(partition.topicPartition));
    }

    private static String source(ConfigEntry entry) {
        return switch (entry.source()) {
            case DYNAMIC_TOPIC_CONFIG -> "topic";
            case DEFAULT_CONFIG -> "default";
            default -> "broker";
        };
    }

    /** The fewest replicas of a partition, since one that is being moved has more. */
    public static int replicationFactor(TopicMetadata topic) {
        return topic.partitionMetadata().stream()
                .mapToInt(partition -> partition.replicaIds.size())
                .min()
                .orElse(0);
    }
}
