package io.regent.lab.drill.application;

import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.TopicPartition;

/**
 * A consumer without a group, which reads the newest record of each partition again in each step. Its pauses show when
 * a consumer finds the new leaders, because it waits neither for a producer nor for a coordinator.
 */
final class FetchingClient implements Client {
    private static final Duration POLL = Duration.ofMillis(200);

    private final Consumer<byte[], byte[]> consumer;
    private final PauseMeter fetches;

    FetchingClient(Consumer<byte[], byte[]> consumer, String topic, int partitions) {
        this.consumer = consumer;
        this.fetches = new PauseMeter(partitions, System.nanoTime());
        consumer.assign(IntStream.range(0, partitions)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .toList());
    }

    @Override
    public void step() {
        ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
        for (TopicPartition partition : records.partitions()) {
            fetches.succeeded(partition.partition(), System.nanoTime());
            consumer.seek(partition, records.records(partition).getLast().offset());
        }
    }

    @Override
    public boolean pacesItself() {
        return true;
    }

    @Override
    public Map<Activity, PauseMeter> meters() {
        return Map.of(Activity.FETCHES, fetches);
    }

    @Override
    public void close() {
        consumer.close(Duration.ZERO);
    }
}
