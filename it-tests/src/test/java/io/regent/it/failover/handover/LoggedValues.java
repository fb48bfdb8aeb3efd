package io.regent.it.failover.handover;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.Settings;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Counts the copies of each value in a topic, while a producer continues to write. One thread. */
final class LoggedValues implements AutoCloseable {
    private final List<TopicPartition> partitions;
    private final KafkaProducer<String, String> producer;
    private final KafkaConsumer<String, String> consumer;
    private final Map<String, Integer> copies = new HashMap<>();

    LoggedValues(ItCluster cluster, String topic, int partitionCount) {
        partitions = IntStream.range(0, partitionCount)
                .mapToObj(number -> new TopicPartition(topic, number))
                .toList();
        // Old record formats have no idempotence. The linger collects the markers for a broker in one request.
        Map<String, Object> settings = Map.copyOf(Settings.merged(
                cluster.clientSettings(),
                Map.of(
                        "acks",
                        "all",
                        "enable.idempotence",
                        "false",
                        "linger.ms",
                        "10",
                        "batch.size",
                        "256",
                        "auto.offset.reset",
                        "earliest",
                        "fetch.max.wait.ms",
                        "50")));
        producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.assign(partitions);
    }

    /**
     * Reads all that the leaders have appended so far. The high watermark may be below that, so each partition is read
     * up to a marker that is written with {@code acks=all}.
     */
    void catchUp() throws InterruptedException, ExecutionException {
        List<Future<RecordMetadata>> markers = partitions.stream()
                .map(partition ->
                        producer.send(new ProducerRecord<>(partition.topic(), partition.partition(), null, "marker")))
                .toList();
        Map<TopicPartition, Long> unread = new HashMap<>();
        for (TopicPartition partition : partitions) {
            unread.put(partition, markers.get(partition.partition()).get().offset());
        }
        long startNs = System.nanoTime();
        while (!unread.isEmpty()) {
            assertThat(System.nanoTime() - startNs)
                    .as("the time to read up to %s", unread)
                    .isLessThan(ItCluster.TIMEOUT.toNanos());
            consumer.poll(Duration.ofMillis(100)).forEach(record -> copies.merge(record.value(), 1, Integer::sum));
            unread.entrySet().removeIf(marker -> consumer.position(marker.getKey()) > marker.getValue());
        }
    }

    int copiesOf(String value) {
        return copies.getOrDefault(value, 0);
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
        consumer.close(Duration.ZERO);
    }
}
