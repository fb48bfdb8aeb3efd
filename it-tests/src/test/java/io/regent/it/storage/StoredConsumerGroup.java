package io.regent.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Storage format 3: an enabled feature, and a group of the consumer protocol with a static member and an offset. */
record StoredConsumerGroup(StoredNodes nodes) {
    private static final String GROUP = "billing";
    private static final String TOPIC = "orders";

    /** Writes this data to a new cluster in the directory that the argument names. */
    public static void main(String[] arguments) throws Exception {
        try (StoredNodes nodes = new StoredNodes(Path.of(arguments[0]))) {
            nodes.start(1, Map.of("regent.features.auto.enable", "true"));
            new StoredConsumerGroup(nodes).assertReadsNext("first");
        }
    }

    /** No broker may be running. */
    void verify() throws Exception {
        nodes.start(1, Map.of());
        try (Admin admin = nodes.admin()) {
            await().atMost(StoredNodes.TIMEOUT).ignoreExceptions().untilAsserted(() -> {
                ConsumerGroupDescription group =
                        admin.describeConsumerGroups(List.of(GROUP)).all().get().get(GROUP);
                assertThat(group.type()).isEqualTo(GroupType.CONSUMER);
            });
        }
        assertReadsNext("second");
    }

    /** Writes a record, which must be the next one that the group reads, and commits it. */
    private void assertReadsNext(String value) throws Exception {
        try (KafkaProducer<String, String> producer = nodes.producer(Map.of())) {
            producer.send(new ProducerRecord<>(TOPIC, value)).get();
        }
        Map<String, Object> settings = nodes.client(Map.of(
                "group.id",
                GROUP,
                "group.protocol",
                "consumer",
                "group.instance.id",
                "one",
                "auto.offset.reset",
                "earliest"));
        try (var member = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            member.subscribe(List.of(TOPIC));
            var records = await().atMost(StoredNodes.TIMEOUT)
                    .until(() -> member.poll(Duration.ofMillis(100)), polled -> !polled.isEmpty());
            assertThat(records.iterator().next().value()).isEqualTo(value);
            member.commitSync();
        }
    }
}
