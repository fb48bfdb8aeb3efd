package io.regent.it.random;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** A Java consumer of all partitions. */
final class JavaReader implements Client {
    private static final int PAUSE_MS = 400;

    private final IsolationLevel isolation;
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final Reading reading;

    /** @param rack the rack from whose replicas it reads; empty for the leaders */
    JavaReader(IsolationLevel isolation, String rack, Cluster cluster, List<TopicPartition> partitions, Ledger ledger) {
        this.isolation = isolation;
        this.reading = new Reading(toString(), isolation, ledger);
        Map<String, String> settings = Map.of(
                "isolation.level", isolation.toString(),
                "client.rack", rack,
                "auto.offset.reset", "earliest",
                "max.poll.records", "10000",
                "metadata.max.age.ms", "5000");
        this.consumer = new KafkaConsumer<>(
                cluster.clientSettings(settings), new ByteArrayDeserializer(), new ByteArrayDeserializer());
        consumer.assign(partitions);
    }

    Reading reading() {
        return reading;
    }

    @Override
    public int step() {
        for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofSeconds(1))) {
            reading.add(
                    new TopicPartition(record.topic(), record.partition()),
                    record.offset(),
                    record.key(),
                    record.value());
        }
        return PAUSE_MS;
    }

    @Override
    public void close() {
        consumer.close(Duration.ZERO);
    }

    @Override
    public String toString() {
        return "the " + isolation + " consumer";
    }
}
