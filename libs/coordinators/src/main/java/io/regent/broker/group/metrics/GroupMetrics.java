package io.regent.broker.group.metrics;

import com.google.common.base.Suppliers;
import com.google.common.collect.Multiset;
import com.yammer.metrics.core.MetricsRegistry;
import io.regent.kafka4.coordinator.group.metrics.GroupCoordinatorMetrics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.Gauge;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.Sensor;
import org.apache.kafka.common.metrics.stats.Meter;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;

/**
 * The metrics of groups under Kafka 4's names, in the broker's registries. They exist from the start, before any class
 * of Kafka 4 is loaded. Thread-safe.
 */
public final class GroupMetrics implements AutoCloseable {
    private static final String GROUP = "group-coordinator-metrics";
    private static final String CLASSIC = "classic";
    private static final Map<String, List<String>> STATES = Map.of(
            CLASSIC,
            List.of("Empty", "PreparingRebalance", "CompletingRebalance", "Stable", "Dead"),
            "consumer",
            List.of("Empty", "Assigning", "Reconciling", "Stable", "Dead"),
            "streams",
            List.of("Empty", "NotReady", "Assigning", "Reconciling", "Stable", "Dead"));

    /** The type and state of a group, as ListGroups names them. */
    public record Kind(String type, String state) {}

    private final MetricsRegistry registry;
    private final Metrics metrics;
    private final List<Runnable> removals = new ArrayList<>();
    private final Map<String, Sensor> sensors = new HashMap<>();
    private final Map<Integer, Multiset<Kind>> groups = new ConcurrentHashMap<>();
    private final Map<Integer, LongSupplier> offsets = new ConcurrentHashMap<>();
    private final Supplier<ShardMetrics> shards = Suppliers.memoize(() -> new ShardMetrics(this::record, offsets));

    public GroupMetrics(MetricsRegistry registry, Metrics metrics) {
        this.registry = registry;
        this.metrics = metrics;
        STATES.forEach((type, states) -> {
            gauge("group-count", type + " groups", Map.of("protocol", type), () -> count(type));
            states.forEach(state -> gauge(
                    type + "-group-count",
                    type + " groups in a state",
                    Map.of("state", state),
                    () -> count(type, state)));
        });
        gauge("offset-count", "stored offsets", Map.of(), this::countOffsets);
        yammerGauge("NumOffsets", this::countOffsets);
        yammerGauge("NumGroups", () -> count(CLASSIC));
        STATES.get(CLASSIC).forEach(state -> yammerGauge("NumGroups" + state, () -> count(CLASSIC, state)));
        meter(GroupCoordinatorMetrics.OFFSET_COMMITS_SENSOR_NAME, "offset-commit", "committed offsets");
        meter(GroupCoordinatorMetrics.OFFSET_EXPIRED_SENSOR_NAME, "offset-expiration", "expired offsets");
        meter(GroupCoordinatorMetrics.OFFSET_DELETIONS_SENSOR_NAME, "offset-deletion", "deleted offsets");
        meter(
                GroupCoordinatorMetrics.CLASSIC_GROUP_COMPLETED_REBALANCES_SENSOR_NAME,
                "group-completed-rebalance",
                "completed rebalances of classic groups");
        meter(
                GroupCoordinatorMetrics.CONSUMER_GROUP_REBALANCES_SENSOR_NAME,
                "consumer-group-rebalance",
                "rebalances of consumer groups");
        meter(
                GroupCoordinatorMetrics.STREAMS_GROUP_REBALANCES_SENSOR_NAME,
                "streams-group-rebalance",
                "rebalances of streams groups");
    }

    private void gauge(String name, String what, Map<String, String> tags, LongSupplier value) {
        MetricName full = metrics.metricName(name, GROUP, "The number of " + what, tags);
        metrics.addMetric(full, (Gauge<Long>) (config, nowMs) -> value.getAsLong());
        removals.add(() -> metrics.removeMetric(full));
    }

    /** Adds a gauge of the memory budget, which Kafka does not have. To be called before the coordinator starts. */
    public void addMemoryGauge(String name, LongSupplier value) {
        yammerGauge("kafka.server", "GroupMemory", name, value);
    }

    private void yammerGauge(String name, LongSupplier value) {
        yammerGauge("kafka.coordinator.group", "GroupMetadataManager", name, value);
    }

    private void yammerGauge(String domain, String type, String name, LongSupplier value) {
        var full = KafkaYammerMetrics.getMetricName(domain, type, name);
        registry.newGauge(full, new com.yammer.metrics.core.Gauge<Long>() {
            @Override
            public Long value() {
                return value.getAsLong();
            }
        });
        removals.add(() -> registry.removeMetric(full));
    }

    private void meter(String sensorName, String name, String what) {
        Sensor sensor = metrics.sensor(sensorName);
        sensor.add(new Meter(
                metrics.metricName(name + "-rate", GROUP, "The rate of " + what),
                metrics.metricName(name + "-count", GROUP, "The total number of " + what)));
        sensors.put(sensorName, sensor);
        removals.add(() -> metrics.removeSensor(sensorName));
    }

    private void record(String sensor, double count) {
        if (sensors.containsKey(sensor)) {
            sensors.get(sensor).record(count);
        }
    }

    private long count(String type) {
        return STATES.get(type).stream().mapToLong(state -> count(type, state)).sum();
    }

    private long count(String type, String state) {
        return groups.values().stream()
                .mapToLong(kinds -> kinds.count(new Kind(type, state)))
                .sum();
    }

    private long countOffsets() {
        return offsets.values().stream().mapToLong(LongSupplier::getAsLong).sum();
    }

    /** The metrics to which the state machines report. */
    public ShardMetrics shards() {
        return shards.get();
    }

    /** Replaces the counts of a partition's groups. */
    public void setGroups(int partition, Multiset<Kind> kinds) {
        groups.put(partition, kinds);
    }

    @Override
    public void close() {
        removals.forEach(Runnable::run);
    }
}
