package io.regent.broker.replica;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.yammer.metrics.core.Meter;
import io.regent.broker.log.manager.DeferredGauges;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;
import org.apache.kafka.server.util.Scheduler;

/**
 * The beans of one fetcher and of its partitions' lags, under Kafka's names. Only the fetcher's thread calls it.
 *
 * <p>Registering a bean takes longer than fetching a partition. So a partition gets its bean no earlier than at its
 * second refresh, and the first fetches from a new leader do not wait for that.
 */
public final class FetcherMetrics implements AutoCloseable {
    /** Longer than a failover, and shorter than the interval at which anybody collects metrics. */
    private static final long REFRESH_MS = 2_000;

    private static final String REQUESTS = "RequestsPerSec";
    private static final String BYTES = "BytesPerSec";
    private static final String LAG = "ConsumerLag";

    private final KafkaMetricsGroup stats = new KafkaMetricsGroup("kafka.server", "FetcherStats");
    private final DeferredGauges lagGauges;
    private final String name;
    private final ImmutableMap<String, String> tags;
    private final Map<String, FetcherMetrics> shown;
    private volatile Map<TopicPartition, Long> lags = Map.of();
    private volatile Optional<Meter> requests = Optional.empty();
    private volatile long failedPartitions;
    private Set<TopicPartition> seenBefore = Set.of();
    private long newRequests;
    private long newBytes;
    private long dueMs;

    /** @param shown the fetchers with beans, by name: one that is ending may still have the name of its successor */
    FetcherMetrics(String name, Node leader, Map<String, FetcherMetrics> shown, Scheduler scheduler) {
        this.lagGauges = new DeferredGauges(
                new KafkaMetricsGroup("kafka.server", "FetcherLagMetrics"), Map.of("clientId", name), scheduler);
        this.name = name;
        this.tags = ImmutableMap.of(
                "clientId", name, "brokerHost", leader.host(), "brokerPort", Integer.toString(leader.port()));
        this.shown = shown;
    }

    public void fetched(long bytes) {
        newRequests++;
        newBytes += bytes;
    }

    public boolean isDue(long nowMs) {
        return nowMs >= dueMs;
    }

    /** @param failed how many partitions fail repeatedly */
    public void refresh(Map<TopicPartition, Long> presentLags, long failed, long nowMs) {
        dueMs = nowMs + REFRESH_MS;
        if (shown.computeIfAbsent(name, free -> this) != this) {
            return;
        }
        requests = Optional.of(stats.newMeter(REQUESTS, "requests", TimeUnit.SECONDS, tags));
        requests.orElseThrow().mark(newRequests);
        stats.newMeter(BYTES, "bytes", TimeUnit.SECONDS, tags).mark(newBytes);
        newRequests = 0;
        newBytes = 0;
        failedPartitions = failed;
        ImmutableMap<TopicPartition, Long> present = ImmutableMap.copyOf(presentLags);
        // An idle fetcher passes the map that is shown, which costs nothing to compare.
        if (!present.equals(lags)) {
            showLags(
                    seenBefore.containsAll(present.keySet())
                            ? present
                            : ImmutableMap.copyOf(Maps.filterKeys(present, seenBefore::contains)));
        } else {
            lags = present;
        }
        seenBefore = present.keySet();
    }

    private void showLags(Map<TopicPartition, Long> present) {
        Set<TopicPartition> before = lags.keySet();
        lags = present;
        Sets.difference(before, present.keySet()).forEach(lagGauges::remove);
        Sets.difference(present.keySet(), before)
                .forEach(added -> lagGauges.add(added, Map.of(LAG, () -> lags.getOrDefault(added, 0L))));
    }

    double fetchesPerSecond() {
        return requests.map(Meter::oneMinuteRate).orElse(0.0);
    }

    long failedPartitions() {
        return failedPartitions;
    }

    @Override
    public void close() {
        if (shown.get(name) == this) {
            showLags(Map.of());
            stats.removeMetric(REQUESTS, tags);
            stats.removeMetric(BYTES, tags);
            shown.remove(name);
        }
    }
}
