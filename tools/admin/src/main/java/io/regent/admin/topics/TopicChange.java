package io.regent.admin.topics;

import com.google.common.collect.ImmutableMap;
import com.google.common.primitives.Longs;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Units;
import io.regent.admin.output.Cells;
import io.regent.admin.output.Document;
import io.regent.broker.metadata.TopicMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.TopicConfig;

/**
 * How {@code topic alter} changes one topic, and what follows from that. Pure.
 *
 * @param partitions the number of partitions afterwards
 * @param settings only those that change
 */
public record TopicChange(TopicMetadata topic, int partitions, List<Setting> settings) {
    private static final Set<String> RETENTION =
            Set.of(TopicConfig.RETENTION_MS_CONFIG, TopicConfig.RETENTION_BYTES_CONFIG);

    /**
     * @param from the value in force; empty if the brokers report none
     * @param to empty if the topic returns to the brokers' default
     */
    public record Setting(String key, Optional<String> from, Optional<String> to) {
        public AlterConfigOp operation() {
            return new AlterConfigOp(
                    new ConfigEntry(key, to.orElse("")),
                    to.isPresent() ? AlterConfigOp.OpType.SET : AlterConfigOp.OpType.DELETE);
        }

        private boolean mayDeleteRecords() {
            return RETENTION.contains(key)
                    ? limit(to).orElse(0L) < limit(from).orElse(Long.MAX_VALUE)
                    : key.equals(TopicConfig.CLEANUP_POLICY_CONFIG) && !to.equals(from);
        }

        private String text(Optional<String> value, String otherwise) {
            return value.map(known -> TopicSettings.readable(new ConfigEntry(key, known)))
                    .orElse(otherwise);
        }
    }

    /** @throws CommandFailure if the topic cannot have so many partitions, or a setting to remove is unknown */
    public static TopicChange of(
            TopicMetadata topic, Config current, Optional<Integer> partitions, Map<String, Optional<String>> wanted) {
        int count = topic.partitionCount();
        int newCount = partitions.orElse(count);
        if (newCount < count) {
            throw new CommandFailure("topic " + topic.name() + " has " + Units.count(count, "partition")
                    + ", and none can be removed; --partitions is the new total");
        }
        if (newCount > count && topic.isInternal()) {
            throw new CommandFailure(topic.name()
                    + " is an internal topic; with more partitions, the brokers would not find what it stores");
        }
        List<Setting> settings = new ArrayList<>();
        wanted.forEach((key, value) -> {
            Optional<ConfigEntry> entry = Optional.ofNullable(current.get(key));
            if (entry.isEmpty() && value.isEmpty()) {
                throw new CommandFailure("topic " + topic.name() + " has no setting " + key);
            }
            if (!entry.filter(own -> own.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                    .map(ConfigEntry::value)
                    .equals(value)) {
                settings.add(new Setting(key, entry.map(ConfigEntry::value), value));
            }
        });
        return new TopicChange(topic, newCount, settings);
    }

    /** A negative number stands for no limit. */
    private static Optional<Long> limit(Optional<String> value) {
        return value.map(String::strip).map(Longs::tryParse).map(number -> number < 0 ? Long.MAX_VALUE : number);
    }

    public boolean addsPartitions() {
        return partitions > topic.partitionCount();
    }

    public boolean isEmpty() {
        return settings.isEmpty() && !addsPartitions();
    }

    private List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (addsPartitions()) {
            warnings.add(
                    "partitions cannot be removed again, and new records of a key may go to another partition than its old ones");
        }
        int fewestInSync = topic.partitions()
                .mapToInt(partition -> partition.isr().size())
                .min()
                .orElse(0);
        for (Setting setting : settings) {
            if (setting.mayDeleteRecords()) {
                warnings.add("the new " + setting.key() + " may delete records that the old one kept");
            }
            if (setting.key().equals(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG)
                    && limit(setting.to()).orElse(0L) > fewestInSync) {
                warnings.add("a partition has only " + Units.count(fewestInSync, "replica")
                        + " in sync, and may refuse writes with acks=all");
            }
            if (setting.key().equals(TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG)
                    && setting.to().filter(Boolean::parseBoolean).isPresent()) {
                warnings.add("a partition without a leader may elect a replica that lacks acknowledged records");
            }
        }
        return warnings;
    }

    public List<String> lines(String verb) {
        List<String> lines = new ArrayList<>(List.of(verb + " topic " + topic.name() + ":"));
        if (addsPartitions()) {
            lines.add("  partitions: " + topic.partitionCount() + " -> " + partitions);
        }
        settings.forEach(setting -> lines.add("  " + setting.key() + ": " + setting.text(setting.from(), Cells.NONE)
                + " -> " + setting.text(setting.to(), "the brokers' default")));
        warnings().forEach(warning -> lines.add("  warning: " + warning));
        return lines;
    }

    public Map<String, Object> document() {
        return Document.of("oldPartitions", topic.partitionCount())
                .with("newPartitions", partitions)
                .with(
                        "settings",
                        settings.stream()
                                .collect(ImmutableMap.toImmutableMap(
                                        Setting::key,
                                        setting ->
                                                ImmutableMap.of("oldValue", setting.from(), "newValue", setting.to()))))
                .with("warnings", warnings());
    }
}
