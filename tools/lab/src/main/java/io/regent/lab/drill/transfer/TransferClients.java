package io.regent.lab.drill.transfer;

import io.regent.lab.node.KafkaClients;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;

/**
 * Kafka's own clients for the transactional load, with their default timeouts.
 *
 * @param prefix of the names of topics, groups and transactional ids
 */
record TransferClients(KafkaClients clients, String prefix) {
    static final String ORDERS = "-orders";
    static final String ACCOUNTS = "-accounts";

    /** After an abort a consumer goes back, and has to wait for the fetch that it has sent ahead. */
    private static final int FETCH_WAIT_MS = 100;

    TopicPartition orders(int worker) {
        return new TopicPartition(prefix + ORDERS, worker);
    }

    String accounts() {
        return prefix + ACCOUNTS;
    }

    /**
     * Ids that differ by one in their last character belong to neighbouring partitions, and so mostly to different
     * coordinators.
     */
    private String id(int worker) {
        return prefix + "-transfers-" + worker;
    }

    Producer<byte[], Integer> orderProducer() {
        return clients.producer(Map.of(), new IntegerSerializer());
    }

    Consumer<byte[], Integer> orderConsumer(int worker) {
        return clients.consumer(
                Map.of(
                        "group.id",
                        id(worker),
                        "enable.auto.commit",
                        false,
                        "allow.auto.create.topics",
                        false,
                        "fetch.max.wait.ms",
                        FETCH_WAIT_MS,
                        "isolation.level",
                        "read_committed"),
                new IntegerDeserializer());
    }

    Producer<byte[], byte[]> bookingProducer(int worker) {
        return clients.producer(Map.of("transactional.id", id(worker)), new ByteArraySerializer());
    }

    Consumer<byte[], byte[]> bookingConsumer(IsolationLevel isolation) {
        return clients.consumer(Map.of("isolation.level", isolation.toString()), new ByteArrayDeserializer());
    }
}
