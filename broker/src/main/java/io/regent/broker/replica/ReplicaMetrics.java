package io.regent.broker.replica;

import com.yammer.metrics.core.Meter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;
import org.apache.kafka.server.util.Scheduler;

/**
 * The replica manager's beans under Kafka's names ({@code kafka.server:type=ReplicaManager}). Any thread may mark;
 * gauges are counted when they are read.
 */
public final class ReplicaMetrics implements AutoCloseable {
    private static final String MAX_LAG = "MaxLag";
    private static final String MIN_FETCH_RATE = "MinFetchRate";
    private static final String FAILED_PARTITIONS = "FailedPartitionsCount";
    private static final Map<String, String> FOLLOWERS = Map.of("clientId", "Replica");

    private final KafkaMetricsGroup fetchers = new KafkaMetricsGroup("kafka.server", "ReplicaFetcherManager");
    private final KafkaMetricsGroup group = new KafkaMetricsGroup("kafka.server", "ReplicaManager");
    private final Meter shrinks = group.newMeter("IsrShrinksPerSec", "shrinks", TimeUnit.SECONDS);
    private final Meter expands = group.newMeter("IsrExpandsPerSec", "expands", TimeUnit.SECONDS);
    private final Meter failures = group.newMeter("FailedIsrUpdatesPerSec", "failedUpdates", TimeUnit.SECONDS);

    private final PartitionGauges partitionGauges;
    private final Scheduler scheduler;
    private final Map<String, FetcherMetrics> shownFetchers = new ConcurrentHashMap<>();

    /** @param scheduler registers the beans of single partitions, if there are many */
    public ReplicaMetrics(Scheduler scheduler) {
        this.scheduler = scheduler;
        this.partitionGauges = new PartitionGauges(scheduler);
    }

    /** Shows a partition of this broker until it is removed. */
    void add(Partition partition) {
        partitionGauges.add(partition);
    }

    void remove(TopicPartition partition) {
        partitionGauges.remove(partition);
    }

    /** Registers the gauges of all fetchers together. */
    public void watchFetchers(LongSupplier maxLag) {
        fetchers.newGauge(MAX_LAG, maxLag::getAsLong, FOLLOWERS);
        fetchers.newGauge(
                MIN_FETCH_RATE,
                () -> shownFetchers.values().stream()
                        .mapToDouble(FetcherMetrics::fetchesPerSecond)
                        .min()
                        .orElse(0),
                FOLLOWERS);
        fetchers.newGauge(
                FAILED_PARTITIONS,
                () -> shownFetchers.values().stream()
                        .mapToLong(FetcherMetrics::failedPartitions)
                        .sum(),
                FOLLOWERS);
    }

    public FetcherMetrics ofFetcher(String name, Node leader) {
        return new FetcherMetrics(name, leader, shownFetchers, scheduler);
    }

    /** Registers the gauges that count partitions. */
    public void countPartitions(PartitionRegistry partitions) {
        gauge("PartitionCount", partitions, partition -> 1);
        gauge("LeaderCount", partitions, partition -> partition.isLeader() ? 1 : 0);
        gauge("UnderReplicatedPartitions", partitions, partition -> partition.isUnderReplicated() ? 1 : 0);
        gauge("UnderMinIsrPartitionCount", partitions, partition -> partition.isUnderMinIsr() ? 1 : 0);
        gauge("AtMinIsrPartitionCount", partitions, partition -> partition.isAtMinIsr() ? 1 : 0);
        gauge(
                "ReassigningPartitions",
                partitions,
                partition -> partition.isLeader() && partition.isReassigning() ? 1 : 0);
        gauge("PartitionsWithLateTransactionsCount", partitions, partition -> partition.hasLateTransaction() ? 1 : 0);
        group.newGauge("OfflineReplicaCount", partitions::offlineCount);
        group.newGauge(
                "ProducerIdCount",
                () -> partitions.online().stream()
                        .mapToInt(Partition::producerIdCount)
                        .sum());
    }

    private void gauge(String name, PartitionRegistry partitions, ToIntFunction<Partition> count) {
        group.newGauge(name, () -> partitions.online().stream().mapToInt(count).sum());
    }

    void isrChanged(IsrState.Pending change) {
        switch (change) {
            case IsrState.PendingExpand expand -> expands.mark();
            case IsrState.PendingShrink shrink -> shrinks.mark(shrink.isr().equals(shrink.proposed()) ? 0 : 1);
        }
    }

    void isrUpdateFailed() {
        failures.mark();
    }

    @Override
    public void close() {
        partitionGauges.close();
        List.of(MAX_LAG, MIN_FETCH_RATE, FAILED_PARTITIONS).forEach(name -> fetchers.removeMetric(name, FOLLOWERS));
        for (String name : new String[] {
            "IsrShrinksPerSec",
            "IsrExpandsPerSec",
            "FailedIsrUpdatesPerSec",
            "PartitionCount",
            "LeaderCount",
            "UnderReplicatedPartitions",
            "UnderMinIsrPartitionCount",
            "AtMinIsrPartitionCount",
            "ReassigningPartitions",
            "PartitionsWithLateTransactionsCount",
            "OfflineReplicaCount",
            "ProducerIdCount"
        }) {
            group.removeMetric(name);
        }
    }
}
