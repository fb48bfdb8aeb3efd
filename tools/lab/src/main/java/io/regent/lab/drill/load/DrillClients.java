package io.regent.lab.drill.load;

import static io.regent.lab.node.KafkaClients.await;

import io.regent.admin.common.CommandFailure;
import io.regent.lab.node.KafkaClients;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ElectionNotNeededException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Kafka's own clients for a drill, with the default settings that applications use.
 *
 * <p>One thread. The threading rules of the created clients are Kafka's.
 */
public final class DrillClients {
    private static final String CLIENT_ID = "regent-drill";
    private static final Duration POLL = Duration.ofMillis(200);

    /** While reading back: after so long without a record, the log counts as unreadable. */
    private static final long READ_BACK_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final KafkaClients clients;
    private final DrillWorkload workload;
    private final Map<String, Integer> topics;

    /** @param moreTopics created and deleted with those of the workload, with their numbers of partitions */
    public DrillClients(KafkaClients clients, DrillWorkload workload, Map<String, Integer> moreTopics) {
        this.clients = clients;
        this.workload = workload;
        this.topics = new HashMap<>(moreTopics);
        topics.putAll(workload.topics());
    }

    public void createTopics() {
        List<NewTopic> wanted = topics.entrySet().stream()
                .map(topic -> new NewTopic(topic.getKey(), topic.getValue(), workload.replicationFactor())
                        .configs(Map.of("min.insync.replicas", Integer.toString(workload.minInsyncReplicas()))))
                .toList();
        try (Admin admin = admin(clients)) {
            await(admin.createTopics(wanted).all(), "create the topic " + workload.topic());
        }
    }

    public void deleteTopics() {
        try (Admin admin = admin(clients)) {
            await(admin.deleteTopics(topics.keySet()).all(), "delete the topic " + workload.topic());
        }
    }

    /**
     * Elects the preferred leaders of the drill's topics.
     *
     * @return the reason if an election failed; callers retry, as the client does not when the controller has just
     *     changed
     */
    public Optional<String> electPreferredLeaders() {
        try (Admin admin = admin(clients)) {
            Set<TopicPartition> all = topics.keySet().stream()
                    .flatMap(topic -> partitions(topic).stream())
                    .collect(Collectors.toSet());
            var elections = admin.electLeaders(ElectionType.PREFERRED, all);
            return await(elections.partitions(), "elect the preferred leaders").values().stream()
                    .flatMap(Optional::stream)
                    .filter(refusal -> !(refusal instanceof ElectionNotNeededException))
                    .map(refusal -> String.valueOf(refusal.getMessage()))
                    .findFirst();
        } catch (CommandFailure e) {
            return Optional.of(e.getMessage());
        }
    }

    /** The settings of a broker; empty when they cannot be read. */
    public static Map<String, String> settingsOf(KafkaClients clients, int broker) {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(broker));
        try (Admin admin = admin(clients)) {
            Map<String, String> settings = new HashMap<>();
            await(admin.describeConfigs(List.of(resource)).all(), "read the settings of broker " + broker)
                    .get(resource)
                    .entries()
                    .stream()
                    .filter(entry -> entry.value() != null)
                    .forEach(entry -> settings.put(entry.name(), entry.value()));
            return Collections.unmodifiableMap(settings);
        } catch (CommandFailure e) {
            return Map.of();
        }
    }

    private List<TopicPartition> partitions(String topic) {
        return IntStream.range(0, topics.get(topic))
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .toList();
    }

    private static Admin admin(KafkaClients clients) {
        return clients.admin(Map.of("client.id", CLIENT_ID));
    }

    /** A producer that is idempotent if these acknowledgements allow it. */
    public Producer<byte[], byte[]> producer(Acks acks) {
        return clients.producer(
                Map.of("client.id", CLIENT_ID, "acks", acks.toString(), "enable.idempotence", acks.isIdempotent()),
                new ByteArraySerializer());
    }

    public Consumer<byte[], byte[]> groupConsumer() {
        return clients.consumer(
                Map.of("client.id", CLIENT_ID, "group.id", workload.topic(), "auto.offset.reset", "earliest"),
                new ByteArrayDeserializer());
    }

    /** Reads the whole topic. */
    public ReadBack readBack(Runnable tick) {
        List<TopicPartition> partitions = partitions(workload.topic());
        ReadBack found = new ReadBack(workload.run());
        try (Consumer<byte[], byte[]> consumer =
                clients.consumer(Map.of("client.id", CLIENT_ID + "-read-back"), new ByteArrayDeserializer())) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            long lastProgress = System.nanoTime();
            while (partitions.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
                    found.found(record.partition(), record.value());
                    lastProgress = System.nanoTime();
                }
                if (System.nanoTime() - lastProgress > READ_BACK_SILENCE_NANOS) {
                    throw new CommandFailure(
                            "cannot read the topic back: a partition stopped returning records before its end offset");
                }
                tick.run();
            }
        }
        return found;
    }
}
