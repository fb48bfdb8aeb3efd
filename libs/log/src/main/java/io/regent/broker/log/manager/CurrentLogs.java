package io.regent.broker.log.manager;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.regent.broker.log.PartitionLog;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;
import org.apache.kafka.server.util.Scheduler;

/**
 * The partitions' logs, found by partition or topic and counted by directory, each with its metrics. Any thread may
 * read it; {@link LogManager} changes it under its lock.
 */
final class CurrentLogs {
    private final Map<TopicPartition, PartitionLog> logs = new ConcurrentHashMap<>();
    private final Map<String, Integer> counts = new ConcurrentHashMap<>();

    @GuardedBy("this")
    private final Map<String, Set<PartitionLog>> byTopic = new HashMap<>();

    private final DeferredGauges gauges;

    CurrentLogs(Scheduler scheduler) {
        this.gauges = new DeferredGauges(new KafkaMetricsGroup("kafka.log", "Log"), Map.of(), scheduler);
    }

    Optional<PartitionLog> find(TopicPartition topicPartition) {
        return Optional.ofNullable(logs.get(topicPartition));
    }

    Collection<PartitionLog> all() {
        return List.copyOf(logs.values());
    }

    int count() {
        return logs.size();
    }

    synchronized List<String> topics() {
        return List.copyOf(byTopic.keySet());
    }

    synchronized List<PartitionLog> of(String topic) {
        return List.copyOf(byTopic.getOrDefault(topic, Set.of()));
    }

    synchronized Optional<PartitionLog> anyOf(String topic) {
        return byTopic.getOrDefault(topic, Set.of()).stream().findAny();
    }

    /** Adds a log, replacing any previous log of the partition. */
    synchronized void put(PartitionLog log) {
        Optional<PartitionLog> _ = remove(log.topicPartition());
        logs.put(log.topicPartition(), log);
        counts.merge(log.logDir(), 1, Integer::sum);
        byTopic.computeIfAbsent(log.topicPartition().topic(), topic -> new HashSet<>())
                .add(log);
        gauges.add(log.topicPartition(), gaugesOf(log));
    }

    /** The gauges have the names that dashboards for Kafka read. */
    private static Map<String, Supplier<Number>> gaugesOf(PartitionLog log) {
        return Map.of(
                "NumLogSegments", log::numberOfSegments,
                "LogStartOffset", log::logStartOffset,
                "LogEndOffset", log::logEndOffset,
                "Size", log::sizeInBytes);
    }

    synchronized Optional<PartitionLog> remove(TopicPartition topicPartition) {
        Optional<PartitionLog> removed = Optional.ofNullable(logs.remove(topicPartition));
        removed.ifPresent(log -> {
            counts.merge(log.logDir(), -1, Integer::sum);
            byTopic.computeIfPresent(topicPartition.topic(), (topic, others) -> {
                others.remove(log);
                return others.isEmpty() ? null : others;
            });
            gauges.remove(topicPartition);
        });
        return removed;
    }

    int countIn(String logDir) {
        return counts.getOrDefault(logDir, 0);
    }
}
