package io.regent.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * A cluster that was stopped while an election waited because of a claim. Broker 2 is the last member of the ISR and is
 * stored as doubtful, and broker 3 lacks a record. Broker 1 is the controller.
 */
record StoredClaims(StoredNodes nodes) {
    private static final TopicPartition CLAIMED = new TopicPartition("claimed", 0);

    /** Writes this data to a new cluster in the directory that the argument names. */
    public static void main(String[] arguments) throws Exception {
        try (StoredNodes nodes = new StoredNodes(Path.of(arguments[0]))) {
            new StoredClaims(nodes).write();
        }
    }

    private void write() throws Exception {
        List.of(1, 2, 3).forEach(this::start);
        try (Admin admin = nodes.admin();
                KafkaProducer<String, String> producer = nodes.producer(Map.of())) {
            await().atMost(StoredNodes.TIMEOUT)
                    .until(() -> admin.describeCluster().nodes().get().size() == 3);
            admin.createTopics(List.of(new NewTopic(CLAIMED.topic(), Map.of(0, List.of(2, 3)))))
                    .all()
                    .get();
            producer.send(new ProducerRecord<>(CLAIMED.topic(), "first")).get();
            nodes.stop(3);
            producer.send(new ProducerRecord<>(CLAIMED.topic(), "second")).get();
        }
        nodes.stop(2);
        Files.delete(nodes.file("broker-2/.kafka_cleanshutdown"));
        start(2);
        await().atMost(StoredNodes.TIMEOUT).until(() -> !nodes.claims().isEmpty());
    }

    /** No broker may be running. */
    void verify() throws Exception {
        assertThat(nodes.znode("/regent/eligible/claimed@0").at("/partitions/0/doubtful"))
                .hasToString("[2]");
        assertThat(state().get("leader").asInt()).isEqualTo(-1);

        start(1);
        nodes.awaitNoClaims();

        // A controller that followed the claim would wait for broker 3.
        start(2);
        await().atMost(StoredNodes.TIMEOUT)
                .until(this::state, state -> state.get("leader").asInt() == 2);
        start(3);
        await().atMost(StoredNodes.TIMEOUT)
                .until(this::state, state -> state.get("isr").size() == 2);
        assertThat(nodes.committedValues(CLAIMED)).containsExactly("first", "second");
    }

    private void start(int id) {
        nodes.start(id, Map.of("regent.leader.recovery.timeout.ms", StoredNodes.NEVER));
    }

    private JsonNode state() throws Exception {
        return nodes.znode("/brokers/topics/claimed/partitions/0/state");
    }
}
