package io.regent.broker.log.manager;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;
import org.apache.kafka.server.util.Scheduler;

/**
 * Gauges that each partition has, in one type of beans. Registering a partition's beans takes longer than making it a
 * follower. So only the first {@link #AT_ONCE} partitions get theirs on the calling thread, and the others in the
 * background, once the start or the failover that added them is likely to be over. Any thread may call it.
 */
public final class DeferredGauges {
    /** So few beans delay nothing noticeably. */
    static final int AT_ONCE = 200;

    /** Longer than a failover, and shorter than the usual interval at which metrics are collected. */
    static final long DELAY_MS = 5_000;

    /** With {@link #PAUSE_MS}, this leaves most of a core to the requests. */
    static final int PER_TURN = 50;

    static final long PAUSE_MS = 100;

    private final KafkaMetricsGroup group;
    private final Map<String, String> leadingTags;
    private final Scheduler scheduler;

    @GuardedBy("this")
    private final SequencedMap<TopicPartition, Map<String, Supplier<Number>>> waiting = new LinkedHashMap<>();

    @GuardedBy("this")
    private final Map<TopicPartition, Set<String>> shown = new HashMap<>();

    @GuardedBy("this")
    private boolean scheduled;

    /** @param leadingTags the tags that precede the topic and the partition in a bean's name */
    public DeferredGauges(KafkaMetricsGroup group, Map<String, String> leadingTags, Scheduler scheduler) {
        this.group = group;
        this.leadingTags = leadingTags;
        this.scheduler = scheduler;
    }

    /** Shows a partition's gauges, given by name, now or soon. Does nothing if the partition has gauges already. */
    public synchronized void add(TopicPartition partition, Map<String, Supplier<Number>> gauges) {
        if (shown.containsKey(partition) || waiting.containsKey(partition)) {
            return;
        }
        if (shown.size() < AT_ONCE) {
            show(partition, gauges);
        } else {
            waiting.put(partition, gauges);
            schedule(DELAY_MS);
        }
    }

    public synchronized void remove(TopicPartition partition) {
        waiting.remove(partition);
        Set<String> names = shown.remove(partition);
        if (names != null) {
            names.forEach(name -> group.removeMetric(name, tags(partition)));
        }
    }

    public synchronized void clear() {
        waiting.clear();
        List.copyOf(shown.keySet()).forEach(this::remove);
    }

    @GuardedBy("this")
    private void schedule(long delayMs) {
        if (!scheduled && !waiting.isEmpty()) {
            scheduled = true;
            var _ = scheduler.scheduleOnce("register-gauges", this::showSome, delayMs);
        }
    }

    private void showSome() {
        try {
            // The lock is released after each partition, so that a change of leaders need not wait for the whole turn.
            for (int i = 0; i < PER_TURN; i++) {
                showNext();
            }
        } finally {
            synchronized (this) {
                scheduled = false;
                schedule(PAUSE_MS);
            }
        }
    }

    private synchronized void showNext() {
        var next = waiting.pollFirstEntry();
        if (next != null) {
            show(next.getKey(), next.getValue());
        }
    }

    @GuardedBy("this")
    private void show(TopicPartition partition, Map<String, Supplier<Number>> gauges) {
        shown.put(partition, Set.copyOf(gauges.keySet()));
        Map<String, String> tags = tags(partition);
        gauges.forEach((name, value) -> group.newGauge(name, value, tags));
    }

    private Map<String, String> tags(TopicPartition partition) {
        // The tags are in Kafka's order, because the order is part of the bean's name.
        Map<String, String> tags = new LinkedHashMap<>(leadingTags);
        tags.put("topic", partition.topic());
        tags.put("partition", Integer.toString(partition.partition()));
        return tags;
    }
}
