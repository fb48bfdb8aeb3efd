package io.regent.admin.topics;

import com.google.common.collect.Maps;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ClusterClient;
import io.regent.broker.metadata.PartitionMetadata;
import io.regent.broker.metadata.TopicMetadata;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;

/**
 * The values to which some settings of a topic return when it no longer has its own. They come from the brokers'
 * settings, because a topic's description omits a default in another unit, such as {@code log.retention.hours}.
 * Immutable.
 *
 * @param variants the values by key; more than one map if the topic's brokers differ, and an empty one after a failure
 * @param failure why the values are unknown
 */
public record InheritedSettings(List<Map<String, String>> variants, Optional<String> failure) {

    /** Returns a lookup of a broker's settings that asks each broker once, and may throw {@link CommandFailure}. */
    public static IntFunction<Config> brokerSettings(ClusterClient cluster) {
        Map<ConfigResource, KafkaFuture<Config>> asked = new HashMap<>();
        return id -> cluster.await(
                asked.computeIfAbsent(
                        new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(id)),
                        broker -> cluster.admin()
                                .describeConfigs(List.of(broker))
                                .values()
                                .get(broker)),
                "read the brokers' defaults");
    }

    public static InheritedSettings read(IntFunction<Config> settings, TopicMetadata topic, List<String> keys) {
        List<String> inherited = keys.stream()
                .filter(ServerTopicConfigSynonyms.ALL_TOPIC_CONFIG_SYNONYMS::containsKey)
                .toList();
        if (inherited.isEmpty()) {
            return new InheritedSettings(List.of(Map.of()), Optional.empty());
        }
        List<Integer> brokers = topic.partitions()
                .filter(PartitionMetadata::hasLeader)
                .flatMap(partition -> partition.isr().stream())
                .distinct()
                .toList();
        if (brokers.isEmpty()) {
            return new InheritedSettings(List.of(Map.of()), Optional.of("no partition has a leader"));
        }
        try {
            List<Map<String, String>> variants = brokers.stream()
                    .<Map<String, String>>map(
                            broker -> Maps.toMap(inherited, key -> valueOf(key, settings.apply(broker))))
                    .distinct()
                    .toList();
            return new InheritedSettings(variants, Optional.empty());
        } catch (CommandFailure e) {
            return new InheritedSettings(List.of(Map.of()), Optional.of(e.getMessage()));
        }
    }

    private static String valueOf(String key, Config broker) {
        return ServerTopicConfigSynonyms.ALL_TOPIC_CONFIG_SYNONYMS.get(key).stream()
                .flatMap(synonym -> Optional.ofNullable(broker.get(synonym.name()))
                        .map(ConfigEntry::value)
                        // This stands for no limit in every unit.
                        .map(value ->
                                value.equals("-1") ? value : synonym.converter().apply(value))
                        .stream())
                .findFirst()
                .orElseThrow(() -> new CommandFailure("a broker reports no default for " + key));
    }

    List<String> valuesOf(String key) {
        return variants.stream()
                .map(values -> values.get(key))
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    String text(String key) {
        String values = valuesOf(key).stream()
                .map(value -> TopicSettings.readable(new ConfigEntry(key, value)))
                .collect(Collectors.joining(" or "));
        return "the brokers' default"
                + (failure.isPresent() ? ", which is unknown" : values.isEmpty() ? "" : ", " + values);
    }
}
