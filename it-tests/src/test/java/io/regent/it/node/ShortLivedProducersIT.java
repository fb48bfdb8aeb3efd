package io.regent.it.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.admin.connect.BrokerProbe;
import io.regent.cli.Main;
import io.regent.it.fixtures.ItCluster;
import io.regent.local.node.RegentLauncher;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three brokers with heaps of 80 MB, and an application whose producers each write once to 30 partitions. */
@Tag("thorough")
class ShortLivedProducersIT {
    private static final String TOPIC = "clicks";
    private static final int PARTITIONS = 30;
    private static final int THREADS = Integer.getInteger("threads", 8);

    /** The budget has room for about 1,090 of these producers. */
    private static final int NEAR_THE_BUDGET = 880;

    /** The ids do not come from these brokers, as if another broker gave them out. */
    private static final long FIRST_ID = 1_000_000;

    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final AtomicLong created = new AtomicLong();
    private final AtomicBoolean stopped = new AtomicBoolean();

    @AutoClose("shutdownNow")
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @AutoClose
    private ItCluster cluster;

    @Test
    void brokersWarnThenSlowTheCarelessApplicationAndServeTheOthers() throws Exception {
        List<String> jvm = List.of("-Xmx80m", "-XX:+UseG1GC", "-XX:TieredStopAtLevel=1");
        cluster = ItCluster.startZooKeeperFor(3, Map.of(), new RegentLauncher(jvm));
        cluster.restore();
        cluster.create(ItCluster.placed(
                TOPIC,
                IntStream.range(0, PARTITIONS)
                        .mapToObj(i -> List.of(i % 3 + 1, (i + 1) % 3 + 1, (i + 2) % 3 + 1))
                        .toList()));
        try (var older = producer("billing")) {
            write(older, "before", 1);
            join(flood(NEAR_THE_BUDGET));
            await().atMost(ItCluster.TIMEOUT)
                    .untilAsserted(() -> assertThat(health())
                            .contains("forgets idle producers at 100 %", "Most new ones come from '"));

            List<Future<?>> careless = flood(Long.MAX_VALUE);
            await().atMost(ItCluster.TIMEOUT)
                    .untilAsserted(() -> assertThat(health()).contains("slows new producers"));
            long slowedAt = created.get();
            long slowedNs = System.nanoTime();
            write(older, "older", PARTITIONS);
            try (var restarted = producer("shipping")) {
                write(restarted, "restarted", PARTITIONS);
            }
            await().atMost(Duration.ofMinutes(3)).until(() -> created.get() >= slowedAt + 2L * THREADS);
            stopped.set(true);
            join(careless);
            // The pace is 2.5 producers a second. A slow machine only makes this bound more generous.
            long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - slowedNs);
            assertThat(created.get() - slowedAt).isLessThan(4L * THREADS + 3 * seconds + 10);
        }

        List<String> stored = readAll();
        Set<String> distinct = Set.copyOf(stored);
        assertThat(stored.size() - distinct.size()).as("duplicates").isZero();
        assertThat(acknowledged).isNotEmpty().allMatch(distinct::contains);
        cluster.awaitIsr(TOPIC, 3);
        assertThat(cluster.linesWith("out of memory")).isEmpty();
    }

    private List<Future<?>> flood(long producers) {
        List<Future<?>> running = new ArrayList<>();
        for (int i = 0; i < THREADS; i++) {
            running.add(threads.submit(() -> {
                try (BrokerProbe first = connect(1);
                        BrokerProbe second = connect(2);
                        BrokerProbe third = connect(3)) {
                    while (!stopped.get() && created.get() < producers) {
                        long id = FIRST_ID + created.getAndIncrement();
                        writeOnce(first, 0, id);
                        writeOnce(second, 1, id);
                        writeOnce(third, 2, id);
                    }
                }
                return null;
            }));
        }
        return running;
    }

    private static void join(List<Future<?>> running) throws Exception {
        for (Future<?> thread : running) {
            thread.get(3, TimeUnit.MINUTES);
        }
    }

    private BrokerProbe connect(int broker) throws IOException {
        return BrokerProbe.connect("127.0.0.1", cluster.portOf(broker), (int) ItCluster.TIMEOUT.toMillis());
    }

    private void writeOnce(BrokerProbe leader, int firstPartition, long id) throws IOException {
        TopicProduceData topic = new TopicProduceData().setName(TOPIC);
        for (int partition = firstPartition; partition < PARTITIONS; partition += 3) {
            var value = new SimpleRecord((id + "/" + partition).getBytes(StandardCharsets.UTF_8));
            topic.partitionData()
                    .add(new PartitionProduceData()
                            .setIndex(partition)
                            .setRecords(
                                    MemoryRecords.withIdempotentRecords(Compression.NONE, id, (short) 0, 0, value)));
        }
        ProduceRequestData data = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
        data.topicData().add(topic);
        leader
                .send(ProduceRequest.forCurrentMagic(data), ProduceResponse.class)
                .data()
                .responses()
                .find(TOPIC)
                .partitionResponses()
                .stream()
                .filter(partition -> partition.errorCode() == 0)
                .forEach(partition -> acknowledged.add(id + "/" + partition.index()));
    }

    private KafkaProducer<String, String> producer(String clientId) {
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrap(), "client.id", clientId);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private void write(KafkaProducer<String, String> producer, String name, int partitions) throws Exception {
        for (int partition = 0; partition < partitions; partition++) {
            producer.send(new ProducerRecord<>(TOPIC, partition, null, name + "/" + partition))
                    .get();
            acknowledged.add(name + "/" + partition);
        }
    }

    private List<String> readAll() {
        List<String> values = new ArrayList<>();
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", cluster.bootstrap(), "auto.offset.reset", "earliest", "max.poll.records", 100_000);
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(IntStream.range(0, PARTITIONS)
                    .mapToObj(i -> new TopicPartition(TOPIC, i))
                    .toList());
            long total = consumer.endOffsets(consumer.assignment()).values().stream()
                    .mapToLong(end -> end)
                    .sum();
            await().atMost(ItCluster.TIMEOUT).pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
                return values.size() >= total;
            });
        }
        return values;
    }

    private String health() {
        StringWriter out = new StringWriter();
        String[] arguments = {"health", "--bootstrap-server=" + cluster.bootstrap()};
        var _ = Main.run(arguments, new PrintWriter(out), new PrintWriter(out));
        return out.toString().replaceAll("\\s+", " ");
    }
}
