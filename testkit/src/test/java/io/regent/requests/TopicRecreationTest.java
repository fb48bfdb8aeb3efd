package io.regent.requests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.testkit.RegentCluster;
import io.regent.testkit.RegentExtension;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("thorough")
class TopicRecreationTest {
    @RegisterExtension
    static final RegentExtension REGENT =
            new RegentExtension(RegentCluster.builder().brokers(3));

    private static Map<String, Object> client(RegentCluster cluster) {
        return Map.of("bootstrap.servers", cluster.bootstrapServers());
    }

    private static List<NewTopic> topic(String name) {
        return List.of(new NewTopic(name, 4, (short) 3));
    }

    @Test
    void aDeletedTopicIsCreatedAgainAtOnceAndIsEmpty(RegentCluster cluster) throws Exception {
        try (Admin admin = Admin.create(client(cluster))) {
            for (int round = 0; round < 10; round++) {
                admin.createTopics(topic("orders")).all().get();
                try (KafkaProducer<String, String> producer =
                        new KafkaProducer<>(client(cluster), new StringSerializer(), new StringSerializer())) {
                    assertThat(producer.send(new ProducerRecord<>("orders", 0, "key", "value"))
                                    .get()
                                    .offset())
                            .isZero();
                }
                admin.deleteTopics(List.of("orders")).all().get();
            }
        }
    }

    @Test
    void aDeletionThatWaitsForADeadBrokerRefusesTheNameWithoutWaiting(RegentCluster cluster) throws Exception {
        int victim = cluster.controllerId() % 3 + 1;
        try (Admin admin = Admin.create(client(cluster))) {
            admin.createTopics(topic("payments")).all().get();
            cluster.kill(victim);
            admin.deleteTopics(List.of("payments")).all().get();

            CreateTopicsOptions forAnHour = new CreateTopicsOptions().timeoutMs(3_600_000);
            assertThatThrownBy(() -> admin.createTopics(topic("payments"), forAnHour)
                            .all()
                            .get(1, TimeUnit.MINUTES))
                    .hasCauseInstanceOf(TopicExistsException.class)
                    .hasMessageContaining("marked for deletion");

            cluster.start(victim);
            admin.createTopics(topic("payments")).all().get();
        }
    }
}
