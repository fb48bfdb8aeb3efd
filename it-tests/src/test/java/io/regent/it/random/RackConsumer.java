package io.regent.it.random;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * A Java consumer that reads from the replicas in one rack where it can. It refreshes its metadata only when a broker
 * gives it a reason, so a broker that keeps it without serving it is noticed.
 */
final class RackConsumer implements Client {
    private final String rack;
    private final KafkaConsumer<String, String> consumer;
    private final Set<Probes.Written> read = ConcurrentHashMap.newKeySet();

    RackConsumer(String bootstrap, String rack, List<TopicPartition> partitions) {
        this.rack = rack;
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", bootstrap,
                "client.rack", rack,
                "auto.offset.reset", "earliest",
                "fetch.max.wait.ms", "2000",
                "retry.backoff.ms", "500",
                "metadata.max.age.ms", Integer.toString(Integer.MAX_VALUE),
                // All brokers that the consumer knows may be away.
                "metadata.recovery.strategy", "rebootstrap");
        this.consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.assign(partitions);
    }

    /** Any thread may ask. */
    boolean hasRead(Probes.Written record) {
        return read.contains(record);
    }

    @Override
    public int step() {
        consumer.poll(Duration.ofMillis(100))
                .forEach(record -> read.add(new Probes.Written(
                        new TopicPartition(record.topic(), record.partition()), record.offset(), record.value())));
        return 300;
    }

    @Override
    public void close() {
        consumer.close(Duration.ZERO);
    }

    @Override
    public String toString() {
        return "the consumer in " + rack;
    }
}
