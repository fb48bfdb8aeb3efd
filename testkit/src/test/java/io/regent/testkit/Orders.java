package io.regent.testkit;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** The clients with which tests write to one topic of a cluster, and describe it. */
final class Orders {
    static final Duration PATIENCE = Duration.ofSeconds(30);
    static final String TOPIC = "orders";

    private Orders() {}

    /** With default settings, a client that asks a hung broker first waits for half a minute. */
    private static Map<String, Object> client(RegentCluster cluster) {
        return Map.of("bootstrap.servers", cluster.bootstrapServers(), "request.timeout.ms", "2000");
    }

    static Admin admin(RegentCluster cluster) {
        return Admin.create(client(cluster));
    }

    /** Writes a record to all replicas. Returns its offset. */
    static long write(RegentCluster cluster) throws Exception {
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(client(cluster), new StringSerializer(), new StringSerializer())) {
            return producer.send(new ProducerRecord<>(TOPIC, 0, "key", "value"))
                    .get(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                    .offset();
        }
    }

    static void awaitInSync(Admin admin, int replicas) {
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> describe(admin).partitions().stream()
                        .allMatch(partition -> partition.isr().size() == replicas));
    }

    static TopicDescription describe(Admin admin) throws Exception {
        return admin.describeTopics(List.of(TOPIC))
                .allTopicNames()
                .get(10, TimeUnit.SECONDS)
                .get(TOPIC);
    }
}
