package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class ShortBrokerTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Map<String, String> SHORT = Map.of("regent.log.disk.reserve.bytes", Long.toString(1L << 60));

    @TempDir
    Path dir;

    @Test
    void aShortBrokerGivesUpItsPartitionAndIsNotElectedAgain() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            BrokerServer first = cluster.start(1);
            cluster.start(2, SHORT);
            await().atMost(TIMEOUT).until(() -> first.liveBrokerIds().size() == 2);
            try (Admin admin = TestCluster.admin(first);
                    var producer = new KafkaProducer<>(
                            Map.of("bootstrap.servers", TestCluster.address(first)),
                            new ByteArraySerializer(),
                            new ByteArraySerializer())) {
                admin.createTopics(List.of(new NewTopic("orders", Map.of(0, List.of(2, 1)))))
                        .all()
                        .get();
                TopicPartition orders = new TopicPartition("orders", 0);

                // The election is needed only after broker 2 has resigned.
                await().atMost(TIMEOUT)
                        .untilAsserted(() -> assertThat(admin.electLeaders(ElectionType.PREFERRED, Set.of(orders))
                                        .partitions()
                                        .get()
                                        .get(orders))
                                .hasValueSatisfying(refusal ->
                                        assertThat(refusal).hasMessageContaining("replica 2 is short of disk space")));

                assertThat(producer.send(new ProducerRecord<>("orders", new byte[1])))
                        .succeedsWithin(TIMEOUT);
            }
        }
    }
}
