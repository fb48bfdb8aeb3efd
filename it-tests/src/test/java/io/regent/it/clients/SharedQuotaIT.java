package io.regent.it.clients;

import static org.awaitility.Awaitility.await;

import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.testing.Programs;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Live consumers share a quota with a replay for a minute, on Regent and on Kafka 3.9. The test prints their waits. */
@Tag("long")
@Tag("alone")
class SharedQuotaIT {
    private static final int SECONDS = 60;
    private static final int BACKLOG_RECORDS = 10_000;
    private static final long NOISE_MS = 2_000;

    /** The burst, the reserve and the last response, with a margin for the end of the run. */
    private static final int ADVANCE_SECONDS = 20;

    private static final List<Load> LOADS = List.of(
            new Load("beside-1", 1_000_000, 1, 100, 100),
            new Load("beside-4", 1_000_000, 4, 100, 100),
            new Load("beside-12", 1_000_000, 12, 100, 100),
            new Load("large-records", 100_000, 12, 90_000, 8_000));

    /** @param name the client id, and the live topic, which gets one record in each interval */
    private record Load(String name, int quota, int replaying, int recordBytes, int intervalMs) {}

    private record Outcome(Map<String, Long> longestWaitsMs, long bytes) {}

    @Test
    void liveConsumersWaitNoLongerThanOnKafkaAndTheQuotaHolds() throws Exception {
        Programs.require("kcat");
        Map<Load, Outcome> regent = measure(new MixedLauncher());
        Map<Load, Outcome> kafka = measure(new MixedLauncher().kafka("kafka-3.9", 1));

        SoftAssertions softly = new SoftAssertions();
        for (Load load : LOADS) {
            System.out.printf("%s%n  Regent: %s%n  Kafka:  %s%n", load, regent.get(load), kafka.get(load));
            regent.get(load)
                    .longestWaitsMs()
                    .forEach((consumer, waitMs) -> softly.assertThat(waitMs)
                            .as("%s: %s", load.name(), consumer)
                            .isLessThanOrEqualTo(
                                    kafka.get(load).longestWaitsMs().get(consumer) + NOISE_MS));
            softly.assertThat((int) (regent.get(load).bytes() / load.quota()))
                    .as("%s: used seconds of the quota", load.name())
                    .isBetween(SECONDS * 3 / 4, SECONDS + ADVANCE_SECONDS);
        }
        softly.assertAll();
    }

    private static Map<Load, Outcome> measure(MixedLauncher launcher) throws Exception {
        try (ItCluster cluster = ItCluster.startZooKeeperFor(1, Map.of(), launcher)) {
            cluster.restore();
            prepare(cluster);
            try (ExecutorService threads = Executors.newCachedThreadPool()) {
                Map<Load, Future<Outcome>> runs = new HashMap<>();
                LOADS.forEach(load -> runs.put(load, threads.submit(() -> run(cluster.bootstrap(), load))));
                Map<Load, Outcome> outcomes = new HashMap<>();
                for (Load load : LOADS) {
                    outcomes.put(load, runs.get(load).get());
                }
                return outcomes;
            }
        }
    }

    private static void prepare(ItCluster cluster) throws Exception {
        for (Load load : LOADS) {
            var quota = new ClientQuotaAlteration(
                    new ClientQuotaEntity(Map.of("client-id", load.name())),
                    List.of(new ClientQuotaAlteration.Op("consumer_byte_rate", (double) load.quota())));
            try (var admin = cluster.admin()) {
                admin.alterClientQuotas(List.of(quota)).all().get();
            }
            cluster.create(new NewTopic(load.name(), 1, (short) 1));
        }
        cluster.create(new NewTopic("backlog", 1, (short) 1));
        try (var producer = producer(cluster.bootstrap())) {
            for (int i = 0; i < BACKLOG_RECORDS; i++) {
                var _ = producer.send(new ProducerRecord<>("backlog", "x".repeat(10_000)));
            }
        }
    }

    private static KafkaProducer<String, String> producer(String bootstrap) {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap), new StringSerializer(), new StringSerializer());
    }

    /** The replay and the measurement begin once every live consumer has a record. */
    private static Outcome run(String bootstrap, Load load) throws Exception {
        try (var producer = producer(bootstrap);
                Consumers consumers = new Consumers(bootstrap, load.name())) {
            Map<String, Progress> live = new LinkedHashMap<>();
            live.put("Java", consumers.java(load.name(), 1, Duration.ZERO));
            live.put("Java, slow polls", consumers.java(load.name(), 1, Duration.ofSeconds(1)));
            live.put("Java, min bytes", consumers.java(load.name(), 100_000, Duration.ZERO));
            live.put("librdkafka", consumers.kcat(load.name(), 1));
            live.put("librdkafka, min bytes", consumers.kcat(load.name(), 100_000));
            producer.send(new ProducerRecord<>(load.name(), "first")).get();
            await().atMost(ItCluster.TIMEOUT).until(() -> live.values().stream().allMatch(each -> each.bytes() > 0));
            live.values().forEach(Progress::restart);

            long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
            List<Progress> all = new ArrayList<>(live.values());
            for (int i = 0; i < load.replaying(); i++) {
                all.add(consumers.java("backlog", 1, Duration.ZERO));
            }
            while (endNs - System.nanoTime() > 0) {
                producer.send(new ProducerRecord<>(load.name(), "x".repeat(load.recordBytes())))
                        .get();
                LockSupport.parkNanos(
                        Math.min(endNs - System.nanoTime(), TimeUnit.MILLISECONDS.toNanos(load.intervalMs())));
            }
            Map<String, Long> waitsMs = new LinkedHashMap<>();
            live.forEach((name, progress) -> waitsMs.put(name, progress.longestWaitMs()));
            return new Outcome(waitsMs, all.stream().mapToLong(Progress::bytes).sum());
        }
    }

    /** What one consumer has read, and its longest time without a record. */
    private static final class Progress {
        private long bytes;
        private long lastNs = System.nanoTime();
        private long longestMs;

        synchronized void restart() {
            lastNs = System.nanoTime();
            longestMs = 0;
        }

        synchronized void received(String value) {
            bytes += value.length();
            longestMs = longestWaitMs();
            lastNs = System.nanoTime();
        }

        synchronized long longestWaitMs() {
            return Math.max(longestMs, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - lastNs));
        }

        synchronized long bytes() {
            return bytes;
        }
    }

    /** The running consumers of one client id. */
    private static final class Consumers implements AutoCloseable {
        private final String bootstrap;
        private final String clientId;
        private final ExecutorService threads = Executors.newCachedThreadPool();
        private final List<Process> processes = new ArrayList<>();

        Consumers(String bootstrap, String clientId) {
            this.bootstrap = bootstrap;
            this.clientId = clientId;
        }

        Progress java(String topic, int minBytes, Duration betweenPolls) {
            Progress progress = new Progress();
            Map<String, Object> settings =
                    Map.of("bootstrap.servers", bootstrap, "client.id", clientId, "fetch.min.bytes", minBytes);
            threads.execute(() -> {
                var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
                try {
                    consumer.assign(List.of(new TopicPartition(topic, 0)));
                    consumer.seekToBeginning(List.of());
                    while (!threads.isShutdown()) {
                        consumer.poll(Duration.ofMillis(100)).forEach(record -> progress.received(record.value()));
                        LockSupport.parkNanos(betweenPolls.toNanos());
                    }
                } finally {
                    consumer.close(Duration.ZERO);
                }
            });
            return progress;
        }

        Progress kcat(String topic, int minBytes) throws IOException {
            Progress progress = new Progress();
            String command = "kcat -C -q -u -o beginning -b %s -t %s -X client.id=%s -X fetch.min.bytes=%d"
                    .formatted(bootstrap, topic, clientId, minBytes);
            Process kcat = new ProcessBuilder(command.split(" "))
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            processes.add(kcat);
            threads.execute(() -> kcat.inputReader().lines().forEach(progress::received));
            return progress;
        }

        @Override
        public void close() {
            processes.forEach(process -> process.toHandle().destroyForcibly());
            threads.close();
        }
    }
}
