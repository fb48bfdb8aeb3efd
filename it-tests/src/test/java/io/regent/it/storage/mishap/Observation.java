package io.regent.it.storage.mishap;

import io.regent.it.fixtures.Commands;
import io.regent.it.fixtures.Settings;
import io.regent.it.storage.mishap.Outcome.Fact;
import io.regent.it.storage.mishap.Outcome.Reading;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Runs two consumers and one write for each row of a scene, all side by side, and collects the outcomes. One thread.
 */
final class Observation implements AutoCloseable {
    private record Clients(RowTopic topic, Future<Reading> java, Future<Reading> librdkafka, Future<Boolean> written) {}

    private final SceneCluster cluster;
    private final Product product;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final KafkaProducer<String, String> producer;
    private final Admin admin;
    private final List<Clients> clients = new ArrayList<>();

    /** Starts the clients. */
    Observation(SceneCluster cluster, Product product, Consumers consumers, List<RowTopic> topics) {
        this.cluster = cluster;
        this.product = product;
        String timeoutMs = Long.toString(Reception.TIMEOUT.toMillis());
        Map<String, Object> keys = Map.copyOf(Settings.merged(
                cluster.nodes().clientSettings(),
                Map.of(
                        "acks", "all",
                        "enable.idempotence", "false",
                        "request.timeout.ms", "10000",
                        "max.block.ms", "10000",
                        "delivery.timeout.ms", timeoutMs,
                        "default.api.timeout.ms", timeoutMs)));
        producer = new KafkaProducer<>(keys, new StringSerializer(), new StringSerializer());
        admin = Admin.create(keys);
        for (RowTopic topic : topics) {
            clients.add(new Clients(
                    topic,
                    threads.submit(() -> consumers.readWithJava(topic)),
                    threads.submit(() -> consumers.readWithLibrdkafka(topic)),
                    threads.submit(() -> write(topic))));
        }
    }

    /** Writes the last record, or repeats the last commit, and returns whether that has succeeded. */
    private boolean write(RowTopic topic) throws InterruptedException {
        try {
            if (topic.content() == Content.OFFSETS) {
                Filling.commit(admin, topic, Content.COMMITS - 1).get();
            } else {
                producer.send(new ProducerRecord<>(topic.name(), Reception.LAST, Reception.LAST))
                        .get();
            }
            return true;
        } catch (ExecutionException | KafkaException refused) {
            return false;
        }
    }

    /** Waits until all clients have finished or given up. */
    void awaitClients() {
        threads.close();
    }

    /** Waits for the consumers, and returns the rows in which both have reached the end. */
    List<Row> finishedRows() throws InterruptedException, ExecutionException {
        List<Row> rows = new ArrayList<>();
        for (Clients each : clients) {
            if (each.java().get().reachedEnd() && each.librdkafka().get().reachedEnd()) {
                rows.add(each.topic().row());
            }
        }
        return rows;
    }

    Map<Row, Outcome> outcomes() throws Exception {
        String health = product.noticesDamage() && cluster.brokers().stream().anyMatch(cluster::isRunning)
                ? Commands.run("health", "-b", cluster.nodes().bootstrap(), "--timeout", "30s")
                        .output()
                : "";
        Files.writeString(cluster.logs().resolve("health.txt"), health);
        Map<Row, Outcome> outcomes = new HashMap<>();
        for (Clients each : clients) {
            BitSet kept = new BitSet();
            for (int broker : each.topic().brokers()) {
                kept.or(each.topic().storedOn(broker));
            }
            outcomes.put(
                    each.topic().row(),
                    new Outcome(each.java().get(), each.librdkafka().get(), kept, factsOf(each, health)));
        }
        return outcomes;
    }

    private Set<Fact> factsOf(Clients each, String health) throws Exception {
        RowTopic topic = each.topic();
        Map<Fact, Boolean> holds = Map.of(
                Fact.NO_WRITES, !each.written().get(),
                Fact.ENDED, topic.brokers().stream().anyMatch(cluster::hasEndedByItself),
                Fact.REPORTED, isReported(topic, health),
                Fact.GIVEN_UP,
                        cluster.nodes().linesWith("Gave up the offsets").stream()
                                .anyMatch(line -> line.contains(" of " + topic.edited())),
                Fact.WHOLE, isWhole(topic));
        Set<Fact> facts = EnumSet.copyOf(holds.keySet());
        facts.removeIf(fact -> !holds.get(fact));
        return facts;
    }

    private static boolean isReported(RowTopic topic, String health) {
        // A broker names ten replicas and counts the others, which have notes in their directories.
        return health.contains(topic.edited() + ":")
                || topic.brokers().stream()
                        .anyMatch(broker -> Pattern.compile("broker " + broker + " .* of its replicas")
                                        .matcher(health)
                                        .find()
                                && Files.exists(topic.on(broker).directory().resolve("damage-notes")));
    }

    private boolean isWhole(RowTopic topic) throws IOException {
        for (int broker : topic.brokers()) {
            if (cluster.isRunning(broker) && !topic.isWholeOn(broker)) {
                return false;
            }
        }
        return topic.brokers().stream().anyMatch(cluster::isRunning);
    }

    @Override
    public void close() {
        threads.shutdownNow();
        threads.close();
        producer.close(Duration.ZERO);
        admin.close(Duration.ZERO);
    }
}
