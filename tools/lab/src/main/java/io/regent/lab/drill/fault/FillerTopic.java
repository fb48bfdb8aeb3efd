package io.regent.lab.drill.fault;

import io.regent.admin.common.CommandFailure;
import io.regent.lab.node.KafkaClients;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** A topic that gives a drain something to copy: the drill's own records are too few. One thread. */
record FillerTopic(KafkaClients clients, String topic) {
    static final long BYTES = 90_000_000;

    /** More than move at a time, so that each controller has moves to begin. */
    private static final int PARTITIONS = 18;

    private static final int RECORD_BYTES = 100_000;

    /** Creates the topic with its only replicas on this broker, and waits until that has its records. */
    void create(Admin admin, int broker) {
        Map<Integer, List<Integer>> assignment = IntStream.range(0, PARTITIONS)
                .boxed()
                .collect(Collectors.toMap(partition -> partition, partition -> List.of(broker)));
        NewTopic single = new NewTopic(topic, assignment).configs(Map.of("min.insync.replicas", "1"));
        KafkaClients.await(admin.createTopics(List.of(single)).all(), "create the topic " + topic);
        fill();
    }

    private void fill() {
        // If a new leader refuses the first batch and accepts the second, an idempotent producer retries the first
        // forever.
        Map<String, ?> settings = Map.of("client.id", "regent-drill", "enable.idempotence", false);
        AtomicReference<Exception> failure = new AtomicReference<>();
        try (Producer<byte[], byte[]> producer = clients.producer(settings, new ByteArraySerializer())) {
            byte[] value = new byte[RECORD_BYTES];
            // Random, so that the size holds on brokers that compress.
            ThreadLocalRandom.current().nextBytes(value);
            for (int record = 0; record < BYTES / RECORD_BYTES && failure.get() == null; record++) {
                var _ = producer.send(
                        new ProducerRecord<>(topic, record % PARTITIONS, null, value),
                        (metadata, error) -> failure.compareAndSet(null, error));
            }
        }
        if (failure.get() != null) {
            throw new CommandFailure(
                    "cannot write to the topic " + topic + ": " + failure.get().getMessage(), failure.get());
        }
    }

    void delete(Admin admin) {
        KafkaClients.await(admin.deleteTopics(List.of(topic)).all(), "delete the topic " + topic);
    }

    boolean isGone(Admin admin) {
        return !KafkaClients.await(admin.listTopics().names(), "list the topics")
                .contains(topic);
    }
}
