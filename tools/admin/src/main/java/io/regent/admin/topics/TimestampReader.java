package io.regent.admin.topics;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Maps;
import io.regent.admin.common.Units;
import io.regent.admin.connect.ClusterClient;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteBufferDeserializer;

/**
 * Reads the timestamp of each record as a consumer sees it, whatever the header of its batch or an index claims. That
 * includes aborted and open transactions, but not their markers. Failures are Kafka's exceptions. One thread.
 */
final class TimestampReader implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(100);

    /** The records exist already, and other requests to a broker wait behind a fetch. */
    private static final int FETCH_WAIT_MS = 10;

    /** A response of every broker must fit into the small heap of a command. */
    private static final int FETCH_BYTES = 4 << 20;

    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(10);

    interface Visitor {
        /** Returns whether to continue in this partition. */
        boolean visit(TopicPartition partition, long offset, long timestampMs);
    }

    private final KafkaConsumer<?, ?> consumer;
    private final Duration timeout;
    private final Consumer<String> progress;

    /** @param timeout the longest time without an advance in any partition */
    TimestampReader(ClusterClient cluster, Duration timeout, Consumer<String> progress) {
        Map<String, Object> config = cluster.config(Map.of(ConsumerConfig.FETCH_MAX_BYTES_CONFIG, FETCH_BYTES));
        // An application's file must neither hide records nor have the offsets of its group moved.
        config.keySet().removeIf(key -> key.startsWith("group."));
        config.remove(ConsumerConfig.INTERCEPTOR_CLASSES_CONFIG);
        config.remove(ConsumerConfig.ISOLATION_LEVEL_CONFIG);
        config.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
        config.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
        config.put(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, FETCH_WAIT_MS);
        // Retention may overtake the reader, which must then skip only what is gone.
        config.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
        this.consumer = ClusterClient.create(
                () -> new KafkaConsumer<>(config, new ByteBufferDeserializer(), new ByteBufferDeserializer()));
        this.timeout = timeout;
        this.progress = progress;
    }

    /** The offsets that the leaders find in their indexes. A partition whose format has no timestamps is left out. */
    Map<TopicPartition, Long> lookUp(Set<TopicPartition> partitions, Instant time) {
        var found = consumer.offsetsForTimes(Maps.toMap(partitions, partition -> time.toEpochMilli()), timeout);
        return Maps.transformValues(Maps.filterValues(found, Objects::nonNull), OffsetAndTimestamp::offset);
    }

    /** Visits the records from these offsets on, and none at or after the end of its partition. */
    void read(Map<TopicPartition, Long> from, Map<TopicPartition, Long> ends, Visitor visitor) {
        Map<TopicPartition, Long> unread =
                new HashMap<>(Maps.filterEntries(from, each -> each.getValue() < ends.get(each.getKey())));
        consumer.assign(Set.copyOf(unread.keySet()));
        consumer.resume(unread.keySet());
        unread.forEach(consumer::seek);
        Stopwatch stalled = Stopwatch.createStarted();
        Stopwatch silent = Stopwatch.createStarted();
        long count = 0;
        while (!unread.isEmpty()) {
            var records = consumer.poll(POLL);
            count += records.count();
            for (TopicPartition partition : List.copyOf(unread.keySet())) {
                long end = ends.get(partition);
                boolean continues = visitAll(partition, records.records(partition), end, visitor);
                // Unlike the last record's offset, the position also passes markers and the gaps of compaction.
                long position = consumer.position(partition, timeout);
                if (position > unread.get(partition)) {
                    unread.put(partition, position);
                    stalled.reset().start();
                }
                if (!continues || position >= end) {
                    unread.remove(partition);
                    consumer.pause(List.of(partition));
                }
            }
            if (stalled.elapsed().compareTo(timeout) > 0) {
                throw new TimeoutException();
            }
            if (silent.elapsed().compareTo(PROGRESS_INTERVAL) > 0) {
                progress.accept("checking timestamps; " + Units.count(count, "record") + " read so far");
                silent.reset().start();
            }
        }
    }

    private static boolean visitAll(
            TopicPartition partition, List<? extends ConsumerRecord<?, ?>> records, long end, Visitor visitor) {
        for (ConsumerRecord<?, ?> record : records) {
            if (record.offset() >= end || !visitor.visit(partition, record.offset(), record.timestamp())) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void close() {
        consumer.close(Duration.ZERO);
    }
}
