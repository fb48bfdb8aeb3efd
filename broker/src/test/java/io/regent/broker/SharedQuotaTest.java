package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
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

/** Consumers with one client id, under the default windows of quotas. */
@Tag("thorough")
class SharedQuotaTest {
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration TIMEOUT = Duration.ofSeconds(45);

    /** The large record takes nearly all that the windows hold, and the other consumer never leaves them empty. */
    @Test
    void aConsumerOfLargeRecordsMakesProgressBesideAnother(@TempDir Path dir) throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Map<String, Object> settings = start(cluster, 100_000);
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

    /** The replay's debt lasts for a quarter of an hour. Each live record is larger than a window of the quota. */
    @Test
    void aLiveConsumerIsServedWhileAReplayExceedsTheQuota(@TempDir Path dir) throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Map<String, Object> settings = new HashMap<>(start(cluster, 1_000));
            settings.put("fetch.min.bytes", 100_000);
            try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
                    var live = consumer(settings, "small");
                    var replay = consumer(settings, "large");
                    var lateReplay = consumer(settings, "large")) {
                producer.send(new ProducerRecord<>("large", new byte[2_000])).get();
                producer.send(new ProducerRecord<>("large", new byte[990_000])).get();
                await().atMost(TIMEOUT).until(() -> {
                    replay.seek(new TopicPartition("large", 0), 1);
                    replay.poll(POLL);
                    return wasThrottled(replay);
                });

                await().atMost(TIMEOUT).until(() -> !lateReplay.poll(POLL).isEmpty() || wasThrottled(lateReplay));
                assertThat(lateReplay.position(new TopicPartition("large", 0))).isZero();

                for (int size : List.of(2_000, 3_000)) {
                    producer.send(new ProducerRecord<>("small", new byte[size])).get();
                    await().atMost(TIMEOUT).until(() -> !live.poll(POLL).isEmpty() || wasThrottled(live));
                    assertThat(wasThrottled(live))
                            .as("the live consumer was throttled")
                            .isFalse();
                }
            }
        }
    }

    private static boolean wasThrottled(KafkaConsumer<?, ?> consumer) {
        return consumer.metrics().values().stream()
                .anyMatch(metric -> metric.metricName().name().equals("fetch-throttle-time-max")
                        && (double) metric.metricValue() > 0);
    }

    /** Starts a broker with the quota and both topics, and returns the settings of its clients. */
    private static Map<String, Object> start(TestCluster cluster, double bytesPerSecond) throws Exception {
        BrokerServer broker = cluster.start(1, Map.of());
        try (Admin admin = TestCluster.admin(broker)) {
            var quota = new ClientQuotaAlteration(
                    new ClientQuotaEntity(Map.of("client-id", "app")),
                    List.of(new ClientQuotaAlteration.Op("consumer_byte_rate", bytesPerSecond)));
            admin.alterClientQuotas(List.of(quota)).all().get();
            admin.createTopics(List.of(new NewTopic("small", 1, (short) 1), new NewTopic("large", 1, (short) 1)))
                    .all()
                    .get();
        }
        return Map.of("bootstrap.servers", TestCluster.address(broker), "client.id", "app");
    }

    private static KafkaConsumer<byte[], byte[]> consumer(Map<String, Object> settings, String topic) {
        var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        TopicPartition partition = new TopicPartition(topic, 0);
        consumer.assign(List.of(partition));
        consumer.seek(partition, 0);
        return consumer;
    }
}
