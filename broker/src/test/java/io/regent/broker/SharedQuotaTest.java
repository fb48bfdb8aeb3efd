package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two consumers with one client id, under the default windows of quotas. */
@Tag("thorough")
class SharedQuotaTest {
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration TIMEOUT = Duration.ofSeconds(45);

    /** The large record takes nearly all that the windows hold, and the other consumer never leaves them empty. */
    @Test
    void aConsumerOfLargeRecordsMakesProgressBesideAnother(@TempDir Path dir) throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            BrokerServer broker = cluster.start(1, Map.of());
            Map<String, Object> settings = Map.of("bootstrap.servers", TestCluster.address(broker), "client.id", "app");
            try (Admin admin = TestCluster.admin(broker)) {
                var quota = new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of("client-id", "app")),
                        List.of(new ClientQuotaAlteration.Op("consumer_byte_rate", 100_000.0)));
                admin.alterClientQuotas(List.of(quota)).all().get();
                admin.createTopics(List.of(new NewTopic("small", 1, (short) 1), new NewTopic("large", 1, (short) 1)))
                        .all()
                        .get();
            }
            try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
                    var small = consumer(settings, "small");
                    var large = consumer(settings, "large")) {
                producer.send(new ProducerRecord<>("large", new byte[990_000])).get();
                producer.send(new ProducerRecord<>("small", new byte[300_000])).get();
                await().atMost(TIMEOUT).until(() -> !small.poll(POLL).isEmpty());

                await().atMost(TIMEOUT).untilAsserted(() -> {
                    producer.send(new ProducerRecord<>("small", new byte[10_000]))
                            .get();
                    small.poll(POLL);
                    assertThat(large.poll(POLL).count()).isOne();
                });
            }
        }
    }

    private static KafkaConsumer<byte[], byte[]> consumer(Map<String, Object> settings, String topic) {
        var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        TopicPartition partition = new TopicPartition(topic, 0);
        consumer.assign(List.of(partition));
        consumer.seek(partition, 0);
        return consumer;
    }
}
