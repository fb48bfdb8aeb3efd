package io.regent.admin.config;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.output.Output;
import io.regent.admin.topics.RetentionLoss;
import io.regent.admin.topics.TopicSettings;
import io.regent.broker.metadata.TopicMetadata;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.server.config.ConfigSynonym;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;

/** Finds the records that topics may lose when the brokers' defaults change. Stateless. */
final class DefaultRetention {
    private DefaultRetention() {}

    /** What a broker gives the topics without a value of their own, by the names of a topic's settings. */
    private record Defaults(Map<String, String> before, Map<String, String> after) {}

    static boolean dependsOn(Set<String> brokerKeys) {
        return RetentionLoss.KEYS.stream()
                .map(ServerTopicConfigSynonyms::serverSynonym)
                .anyMatch(brokerKeys::contains);
    }

    /** The topics that may lose records, by name. */
    static Map<String, RetentionLoss> losses(ClusterClient cluster, SettingEdits edits) {
        Map<Integer, Defaults> byBroker = new HashMap<>();
        edits.reached()
                .forEach(on -> byBroker.put(
                        on.scope().brokerId().orElseThrow(),
                        new Defaults(
                                defaults(key -> edits.effect(on, key).before()),
                                defaults(key -> edits.effect(on, key).after()))));
        Stopwatch spent = Stopwatch.createStarted();
        Map<String, RetentionLoss> losses = new TreeMap<>();
        for (TopicMetadata topic : cluster.topics()) {
            Set<Integer> brokers = topic.partitions()
                    .flatMap(state -> state.replicas().stream())
                    .filter(id -> edits.scope().brokerId().orElse(id).equals(id))
                    .collect(Collectors.toCollection(TreeSet::new));
            if (!brokers.isEmpty()) {
                Optional<RetentionLoss> loss = spent.elapsed().compareTo(cluster.timeout()) > 0
                        ? Optional.of(RetentionLoss.unknown("counting takes longer than --timeout"))
                        : loss(cluster, topic, brokers, byBroker);
                loss.ifPresent(found -> losses.put(topic.name(), found));
            }
        }
        return losses;
    }

    /** Each replica applies its own broker's defaults and may become the leader, so the largest loss counts. */
    private static Optional<RetentionLoss> loss(
            ClusterClient cluster, TopicMetadata topic, Set<Integer> brokers, Map<Integer, Defaults> byBroker) {
        Map<String, String> own = new HashMap<>();
        try {
            TopicSettings.read(cluster, topic.name()).entries().stream()
                    .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                    .forEach(entry -> own.put(entry.name(), entry.value()));
        } catch (CommandFailure e) {
            return Optional.of(RetentionLoss.unknown(e.getMessage()));
        }
        Set<Integer> silent = Sets.difference(brokers, byBroker.keySet());
        return brokers.stream()
                .map(byBroker::get)
                .filter(Objects::nonNull)
                .distinct()
                .flatMap(defaults -> RetentionLoss.estimate(
                        cluster,
                        topic,
                        inForce(defaults.before(), own),
                        Maps.filterKeys(defaults.after(), key -> !own.containsKey(key)))
                        .stream())
                .max(Comparator.comparingLong(loss -> loss.records().orElse(Long.MAX_VALUE)))
                .or(() -> silent.isEmpty()
                        ? Optional.empty()
                        : Optional.of(RetentionLoss.unknown(
                                "the defaults of " + Output.brokers(silent) + " cannot be read")));
    }

    private static Config inForce(Map<String, String> defaults, Map<String, String> own) {
        return new Config(defaults.keySet().stream()
                .map(key -> new ConfigEntry(key, own.getOrDefault(key, defaults.get(key))))
                .toList());
    }

    /** Converts a broker's values, some of which are in hours or minutes, to those of a topic. */
    private static Map<String, String> defaults(Function<String, Optional<SourcedValue>> ofBrokerKey) {
        Map<String, String> defaults = new HashMap<>();
        for (String key : RetentionLoss.KEYS) {
            Optional<SourcedValue> found = ofBrokerKey.apply(ServerTopicConfigSynonyms.serverSynonym(key));
            for (ConfigSynonym unit : ServerTopicConfigSynonyms.ALL_TOPIC_CONFIG_SYNONYMS.get(key)) {
                found.filter(value -> value.key().equals(unit.name()))
                        .flatMap(SourcedValue::value)
                        .map(unit.converter())
                        .ifPresent(value -> defaults.put(key, value));
            }
        }
        return defaults;
    }
}
