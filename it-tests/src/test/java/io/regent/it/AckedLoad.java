package io.regent.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;

/**
 * Writes numbered records to a topic at a steady rate with an idempotent producer and acks=all, and records which of
 * them are acknowledged, while a test kills or pauses nodes.
 */
final class AckedLoad implements AutoCloseable {

    private static final Duration PER_RECORD = Duration.ofMillis(2);

    /** The records are sent in bursts. A request for each would take the cores from the nodes that start meanwhile. */
    private static final int SMALL_BURST = 25;

    private static final int LARGE_BURST = 100;

    /** Long enough to collect a burst. */
    private static final int LINGER_MS = 5;

    private final Map<String, Object> clientSettings;
    private final String topic;
    private final int burst;
    private final KafkaProducer<String, String> producer;
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    /** The final errors of the producer, by record. */
    private final Map<String, Exception> failures = new ConcurrentHashMap<>();

    private final Thread thread = new Thread(this::run, "acked-load");
    private volatile int sent;
    private volatile boolean stopped;

    AckedLoad(String bootstrap, String topic) {
        this(Map.of("bootstrap.servers", bootstrap), topic, SMALL_BURST);
    }

    /**
     * The same records in fewer requests, for a test of minutes that is not about the requests that a fault interrupts.
     */
    static AckedLoad inLargeBursts(ItCluster cluster, String topic) {
        return new AckedLoad(cluster.clientSettings(), topic, LARGE_BURST);
    }

    /** A load in large bursts that outlasts a stop of all brokers. */
    static AckedLoad throughAnOutage(ItCluster cluster, String topic) {
        return new AckedLoad(Settings.merged(cluster.clientSettings(), Settings.THROUGH_AN_OUTAGE), topic, LARGE_BURST);
    }

    private AckedLoad(Map<String, String> clientSettings, String topic, int burst) {
        this.burst = burst;
        this.clientSettings = Map.copyOf(clientSettings);
        this.topic = topic;
        this.producer = new KafkaProducer<>(
                Map.<String, Object>copyOf(
                        Settings.merged(clientSettings, Map.of("linger.ms", Integer.toString(LINGER_MS)))),
                new StringSerializer(),
                new StringSerializer());
        thread.start();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The callback handles every outcome.
    private void run() {
        for (int i = 0; !stopped; i++) {
            String value = value(i);
            sent = i + 1;
            producer.send(new ProducerRecord<>(topic, value, value), (metadata, error) -> {
                if (error == null) {
                    acknowledged.add(value);
                } else {
                    failures.put(value, error);
                }
            });
            if (sent % burst == 0) {
                LockSupport.parkNanos(PER_RECORD.multipliedBy(burst).toNanos());
            }
        }
    }

    private static String value(int number) {
        return "record-" + number;
    }

    /**
     * Waits until all of the next {@code records} records are acknowledged, which takes a leader for every partition.
     */
    void awaitMore(int records) {
        int first = sent;
        Set<String> awaited = IntStream.range(first, first + records)
                .mapToObj(AckedLoad::value)
                .collect(Collectors.toSet());
        Awaitility.await("the next " + records + " records acknowledged")
                .atMost(ItCluster.TIMEOUT)
                .untilAsserted(() -> {
                    assertThat(failures).doesNotContainKeys(awaited.toArray(String[]::new));
                    awaited.removeAll(acknowledged);
                    assertThat(awaited).as("not acknowledged yet in " + topic).isEmpty();
                });
    }

    /** How many records the producer failed to write. */
    int failures() {
        return failures.size();
    }

    /** Stops writing, reads the whole topic, and checks that each acknowledged record is there exactly once. */
    void stopAndVerify() throws InterruptedException {
        stopped = true;
        thread.join();
        // An open producer requests the topic's metadata, which might create the topic again after the test has deleted
        // it.
        producer.close();
        Map<String, Integer> copies = readAll();
        Set<String> lost = new HashSet<>(acknowledged);
        lost.removeAll(copies.keySet());
        assertThat(lost).as("acknowledged records that are lost").isEmpty();
        assertThat(copies.values()).as("copies of a record").allMatch(count -> count == 1);
    }

    /** How often each value is in the topic. */
    Map<String, Integer> readAll() {
        Map<String, Integer> copies = new HashMap<>();
        try (var consumer = new KafkaConsumer<>(clientSettings, new StringDeserializer(), new StringDeserializer())) {
            List<TopicPartition> partitions = new ArrayList<>();
            consumer.partitionsFor(topic).forEach(p -> partitions.add(new TopicPartition(topic, p.partition())));
            assertThat(partitions)
                    .as("partitions of " + topic + " that a broker knows")
                    .isNotEmpty();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            long deadline = System.nanoTime() + ItCluster.TIMEOUT.toNanos();
            while (partitions.stream().anyMatch(p -> consumer.position(p) < ends.get(p))) {
                assertThat(System.nanoTime()).as("time to read back").isLessThan(deadline);
                consumer.poll(Duration.ofMillis(200)).forEach(r -> copies.merge(r.value(), 1, Integer::sum));
            }
        }
        return copies;
    }

    @Override
    public void close() {
        stopped = true;
        producer.close(Duration.ZERO);
    }
}
