package io.regent.broker.replica;

import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;
import org.apache.kafka.server.util.timer.Timer;
import org.apache.kafka.server.util.timer.TimerTask;

/**
 * Tells fetches of changes to the partitions that they read, and times their waits. Any thread may call it. Its size is
 * bounded by the memory of fetch sessions and of waiting fetches. It has the gauges of Kafka's purgatory for Fetch.
 */
public final class FetchWatchers implements AutoCloseable {

    private static final String WAITS_GAUGE = "NumDelayedOperations";
    private static final String PARTITIONS_GAUGE = "PurgatorySize";
    private static final Map<String, String> TAGS = Map.of("delayedOperation", "Fetch");
    private static final Watcher[] NONE = {};

    /** One reader of one partition. It is called by the thread that made a change, after the change. */
    public interface Watcher {

        /** The role or an offset may have changed, which may end a wait. No lock of the partition is held. */
        void check();

        /** What was read is outdated, but no wait ends for that. Any lock may be held. */
        void invalidate();
    }

    private final KafkaMetricsGroup metrics = new KafkaMetricsGroup("kafka.server", "DelayedOperationPurgatory");
    private final Timer timer;

    /** The arrays are replaced, not changed: appends far outnumber subscriptions. */
    private final ConcurrentHashMap<TopicPartition, Watcher[]> watchers = new ConcurrentHashMap<>();

    private final AtomicInteger waits = new AtomicInteger();
    private final AtomicInteger awaitedPartitions = new AtomicInteger();

    FetchWatchers(Timer timer) {
        this.timer = timer;
        metrics.newGauge(WAITS_GAUGE, waits::get, TAGS);
        metrics.newGauge(PARTITIONS_GAUGE, awaitedPartitions::get, TAGS);
    }

    public void subscribe(TopicPartition partition, Watcher watcher) {
        watchers.compute(partition, (key, present) -> {
            Watcher[] before = present == null ? NONE : present;
            Watcher[] after = Arrays.copyOf(before, before.length + 1);
            after[before.length] = watcher;
            return after;
        });
    }

    /** @param watcher must be subscribed */
    public void unsubscribe(TopicPartition partition, Watcher watcher) {
        watchers.computeIfPresent(partition, (key, before) -> {
            int index = Arrays.asList(before).indexOf(watcher);
            Watcher[] after = Arrays.copyOf(before, before.length - 1);
            System.arraycopy(before, index + 1, after, index, after.length - index);
            return after.length == 0 ? null : after;
        });
    }

    /** How many sessions and fetches watch the partition. */
    public int subscribers(TopicPartition partition) {
        return watchers.getOrDefault(partition, NONE).length;
    }

    void check(TopicPartition partition) {
        for (Watcher watcher : watchers.getOrDefault(partition, NONE)) {
            watcher.check();
        }
    }

    void invalidate(TopicPartition partition) {
        for (Watcher watcher : watchers.getOrDefault(partition, NONE)) {
            watcher.invalidate();
        }
    }

    /** @param timeout runs on the timer's thread, so it must not block */
    public void waitBegan(TimerTask timeout, int partitions) {
        waits.incrementAndGet();
        awaitedPartitions.addAndGet(partitions);
        timer.add(timeout);
    }

    public void waitEnded(TimerTask timeout, int partitions) {
        timeout.cancel();
        waits.decrementAndGet();
        awaitedPartitions.addAndGet(-partitions);
    }

    @Override
    public void close() {
        metrics.removeMetric(WAITS_GAUGE, TAGS);
        metrics.removeMetric(PARTITIONS_GAUGE, TAGS);
    }
}
