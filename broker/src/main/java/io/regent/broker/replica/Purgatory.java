package io.regent.broker.replica;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;
import org.apache.kafka.server.util.timer.Timer;

/**
 * Holds the delayed operations of one kind, by the partitions that they wait for. Any thread may call it. Its size is
 * bounded by the requests in flight, each of which leaves at its timeout. It starts no thread.
 */
public final class Purgatory implements AutoCloseable {
    private static final List<String> GAUGES = List.of("NumDelayedOperations", "PurgatorySize");

    private final KafkaMetricsGroup metrics = new KafkaMetricsGroup("kafka.server", "DelayedOperationPurgatory");
    private final Map<String, String> tags;
    private final Timer timer;
    private final Executor timeouts;
    private final ConcurrentHashMap<TopicPartition, Set<DelayedOperation<?>>> watchers = new ConcurrentHashMap<>();
    private final AtomicInteger delayed = new AtomicInteger();

    /**
     * @param name as in Kafka's metric: Produce, Fetch, DeleteRecords
     * @param timeouts completes the operations that time out
     */
    Purgatory(String name, Timer timer, Executor timeouts) {
        this(name, timer, timeouts, () -> 0, () -> 0);
    }

    /** With gauges that also count the requests of this kind that wait elsewhere. */
    Purgatory(String name, Timer timer, Executor timeouts, IntSupplier alsoDelayed, IntSupplier alsoWatched) {
        this.timeouts = timeouts;
        this.timer = timer;
        this.tags = Map.of("delayedOperation", name);
        metrics.newGauge(GAUGES.get(0), () -> delayed() + alsoDelayed.getAsInt(), tags);
        metrics.newGauge(GAUGES.get(1), () -> watched() + alsoWatched.getAsInt(), tags);
    }

    /** Operations that have not completed yet. */
    int delayed() {
        return delayed.get();
    }

    private int watched() {
        return watchers.values().stream().mapToInt(Set::size).sum();
    }

    /** Completes the operation now if it is satisfied, or lets it wait. */
    public void tryCompleteElseWatch(DelayedOperation<?> operation) {
        tryCompleteElseWatch(operation, timeouts);
    }

    void tryCompleteElseWatch(DelayedOperation<?> operation, Executor atTimeout) {
        if (operation.tryComplete()) {
            return;
        }
        watch(operation);
        // Its conditions may have been met before it was watched.
        operation.watched().forEach(operation::changed);
        if (operation.tryComplete()) {
            return;
        }
        operation.timeOutOn(atTimeout);
        timer.add(operation);
        if (operation.isCompleted()) {
            operation.cancel();
        }
    }

    private void watch(DelayedOperation<?> operation) {
        delayed.incrementAndGet();
        operation
                .watched()
                .forEach(partition -> watchers.compute(partition, (key, operations) -> {
                    Set<DelayedOperation<?>> all = operations == null ? new LinkedHashSet<>() : operations;
                    all.add(operation);
                    return all;
                }));
        operation.whenDone(() -> unwatch(operation));
    }

    private void unwatch(DelayedOperation<?> operation) {
        delayed.decrementAndGet();
        operation
                .watched()
                .forEach(partition -> watchers.computeIfPresent(partition, (key, operations) -> {
                    operations.remove(operation);
                    return operations.isEmpty() ? null : operations;
                }));
    }

    /** To be called after every change of a partition that an operation may wait for, without any lock held. */
    void checkAndComplete(TopicPartition partition) {
        if (!watchers.containsKey(partition)) {
            return;
        }
        List<DelayedOperation<?>> now = new ArrayList<>();
        watchers.computeIfPresent(partition, (key, operations) -> {
            now.addAll(operations);
            return operations;
        });
        for (DelayedOperation<?> operation : now) {
            operation.changed(partition);
            operation.tryComplete();
        }
    }

    /** Removes its beans. It does not complete operations that still wait. */
    @Override
    public void close() {
        GAUGES.forEach(name -> metrics.removeMetric(name, tags));
    }
}
