package io.regent.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MemberHost;
import io.regent.it.fixtures.PeerProcess;
import io.regent.testing.Programs;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A topic is deleted and created again under the clients that need a process. {@code RecreatedTopicTest} has Java 3.9.
 */
@Tag("thorough")
class RecreatedTopicIT {
    @AutoClose
    private static ItCluster cluster;

    @BeforeAll
    static void startCluster() throws Exception {
        cluster = ItCluster.start(
                1,
                Map.of(
                        "auto.create.topics.enable",
                        "false",
                        "offsets.topic.num.partitions",
                        "1",
                        "transaction.state.log.num.partitions",
                        "1",
                        "transaction.state.log.replication.factor",
                        "1",
                        "transaction.state.log.min.isr",
                        "1",
                        "group.initial.rebalance.delay.ms",
                        "0",
                        "group.consumer.heartbeat.interval.ms",
                        "300",
                        "group.consumer.min.heartbeat.interval.ms",
                        "300"));
    }

    @Test
    void javaConsumersOfThe4LineReadFromTheStartWithBothProtocols() throws Exception {
        Map<String, Object> client = Map.of("bootstrap.servers", cluster.bootstrap());
        List<String> protocols = List.of("classic", "consumer");
        NewTopic topic = new NewTopic("orders", 1, (short) 1);
        try (MemberHost java = MemberHost.ofJava(cluster.bootstrap());
                Admin admin = Admin.create(client);
                var producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
            cluster.create(topic);
            producer.send(new ProducerRecord<>(topic.name(), "old")).get();
            protocols.forEach(group -> java.start(group, "a", topic.name(), "group.protocol=" + group));
            protocols.forEach(group -> java.awaitCommitted(group, List.of("old")));

            admin.deleteTopics(List.of(topic.name())).all().get();
            admin.createTopics(List.of(topic)).all().get();
            producer.send(new ProducerRecord<>(topic.name(), "new")).get();

            protocols.forEach(group -> java.awaitCommitted(group, List.of("old", "new")));
        }
    }

    @Test
    void librdkafkaReadsFromTheStartAndItsCommitsAreStoredAsTheyAre() throws Exception {
        Path environment = Path.of("target", "librdkafka");
        Programs.requireCondaPackage("python-confluent-kafka of conda-forge", environment);
        List<String> command = List.of(
                environment.resolve("bin/python").toString(),
                "src/test/resources/librdkafka-recreation.py",
                cluster.bootstrap(),
                "refunds",
                Long.toString(ItCluster.TIMEOUT.toSeconds()));

        assertThat(PeerProcess.run(command, "").succeeded().lines())
                .contains(
                        "running: 300",
                        "restarted: 300",
                        "member: 70",
                        "transaction: 80",
                        "admin: 90",
                        "continued: 210");
    }
}
