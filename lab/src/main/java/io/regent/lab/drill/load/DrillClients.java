package io.regent.lab.drill.load;

import io.regent.cli.common.CommandFailure;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaFuture;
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
    private static final long ADMIN_TIMEOUT_S = 60;
    private static final Duration POLL = Duration.ofMillis(200);

    /** While reading back: after so long without a record, the log counts as unreadable. */
    private static final long READ_BACK_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final String bootstrap;
    private final Workload workload;

    public DrillClients(String bootstrap, Workload workload) {
        this.bootstrap = bootstrap;
        this.workload = workload;
    }

    public void createTopics() {
        List<NewTopic> topics = workload.topics().entrySet().stream()
                .map(topic -> new NewTopic(topic.getKey(), topic.getValue(), workload.replicationFactor())
                        .configs(Map.of("min.insync.replicas", Integer.toString(workload.minInsyncReplicas()))))
                .toList();
        try (Admin admin = admin(bootstrap)) {
            await(admin.createTopics(topics).all(), "create the topic " + workload.topic());
        }
    }

    public void deleteTopics() {
        try (Admin admin = admin(bootstrap)) {
            await(admin.deleteTopics(workload.topics().keySet()).all(), "delete the topic " + workload.topic());
        }
    }

    /**
     * Elects the preferred leaders.
     *
     * @return the reason if an election failed; callers retry, as the client does not when the controller has just changed
     */
    public Optional<String> electPreferredLeaders() {
        try (Admin admin = admin(bootstrap)) {
            var elections = admin.electLeaders(ElectionType.PREFERRED, Set.copyOf(partitions()));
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
    public static Map<String, String> settingsOf(String bootstrap, int broker) {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(broker));
        try (Admin admin = admin(bootstrap)) {
            Map<String, String> settings = new HashMap<>();
            await(admin.describeConfigs(List.of(resource)).all(), "read the settings of broker " + broker)
                    .get(resource)
                    .entries()
                    .stream()
                    .filter(entry -> entry.value() != null)
                    .forEach(entry -> settings.put(entry.name(), entry.value()));
            return settings;
        } catch (CommandFailure e) {
            return Map.of();
        }
    }

    private List<TopicPartition> partitions() {
        return IntStream.range(0, workload.partitions())
                .mapToObj(partition -> new TopicPartition(workload.topic(), partition))
                .toList();
    }

    private static Admin admin(String bootstrap) {
        return Admin.create(Map.of("bootstrap.servers", bootstrap, "client.id", "regent-drill"));
    }

    private static <T> T await(KafkaFuture<T> future, String what) {
        try {
            return future.get(ADMIN_TIMEOUT_S, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new CommandFailure("cannot " + what + ": " + e.getCause().getMessage(), e);
        } catch (TimeoutException e) {
            throw new CommandFailure("cannot " + what + " within " + ADMIN_TIMEOUT_S + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure("interrupted while trying to " + what, e);
        }
    }

    /** An idempotent producer with acks=all. Both are defaults, and explicit here because the drill depends on them. */
    public Producer<byte[], byte[]> producer() {
        return new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers",
                        bootstrap,
                        "client.id",
                        "regent-drill",
                        "acks",
                        "all",
                        "enable.idempotence",
                        true),
                new ByteArraySerializer(),
                new ByteArraySerializer());
    }

    public Consumer<byte[], byte[]> groupConsumer() {
        return consumer(Map.of(
                "bootstrap.servers",
                bootstrap,
                "client.id",
                "regent-drill",
                "group.id",
                workload.topic(),
                "auto.offset.reset",
                "earliest"));
    }

    private static Consumer<byte[], byte[]> consumer(Map<String, Object> settings) {
        return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    /** Reads the whole topic. */
    public ReadBack readBack(Runnable tick) {
        List<TopicPartition> partitions = partitions();
        ReadBack found = new ReadBack(workload.run());
        try (Consumer<byte[], byte[]> consumer =
                consumer(Map.of("bootstrap.servers", bootstrap, "client.id", "regent-drill-read-back"))) {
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
                            "the log cannot be read back: a partition returns no records before its end");
                }
                tick.run();
            }
        }
        return found;
    }
}
