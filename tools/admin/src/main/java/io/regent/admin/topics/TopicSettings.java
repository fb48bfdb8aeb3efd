package io.regent.admin.topics;

import com.google.common.collect.Lists;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Nearest;
import io.regent.admin.common.Units;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.output.Cells;
import io.regent.metadata.TieredTopics;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.storage.internals.log.LogConfig;

/** The settings of topics, as users type and read them. Stateless. */
public final class TopicSettings {
    /** A broker reads a znode for each topic, and all of a request have to be read within one timeout. */
    private static final int TOPICS_PER_REQUEST = 500;

    private TopicSettings() {}

    public static ConfigResource resource(String topic) {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic);
    }

    public static Config read(ClusterClient cluster, String topic) {
        return readAll(cluster, List.of(topic)).apply(topic);
    }

    /** Returns a lookup that throws {@link CommandFailure} for a topic whose settings could not be read. */
    public static Function<String, Config> readAll(ClusterClient cluster, List<String> topics) {
        Map<ConfigResource, KafkaFuture<Config>> results = new HashMap<>();
        for (List<String> batch : Lists.partition(topics, TOPICS_PER_REQUEST)) {
            var response = cluster.admin().describeConfigs(Lists.transform(batch, TopicSettings::resource));
            results.putAll(response.values());
            // A timeout runs from the call, so the next batch waits for this one.
            var _ = cluster.awaitOptional(response.all());
        }
        return topic -> cluster.await(results.get(resource(topic)), "read the settings of topic " + topic);
    }

    public static boolean isTiered(Config config) {
        ConfigEntry entry = config.get(TieredTopics.KEY);
        return entry != null && entry.value() != null && TieredTopics.isTiered(Map.of(entry.name(), entry.value()));
    }

    /** The end of the message of a failure, if its cause is that one of these keys is misspelled. */
    public static String hint(CommandFailure failure, Collection<String> keys) {
        return keys.stream()
                .filter(key -> failure.getMessage().contains(key)
                        && !LogConfig.configNames().contains(key))
                .findFirst()
                .map(key -> Nearest.hint(key, LogConfig.configNames()))
                .orElse("");
    }

    /**
     * Adds the unit to a large time or size. The largest long, which stands for "never", has too many digits to match.
     */
    public static String readable(ConfigEntry entry) {
        String value = Objects.requireNonNullElse(entry.value(), "");
        if (value.matches("\\d{4,18}") && entry.name().endsWith(".ms")) {
            return value + " (" + Units.duration(Duration.ofMillis(Long.parseLong(value))) + ")";
        }
        if (value.matches("\\d{4,18}") && entry.name().endsWith(".bytes")) {
            return value + " (" + Units.bytes(Long.parseLong(value)) + ")";
        }
        return value.isEmpty() ? Cells.NONE : value;
    }
}
