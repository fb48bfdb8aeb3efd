package io.regent.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.cli.cluster.NodeName;
import io.regent.cli.node.BrokerProbe;
import io.regent.metadata.PartitionState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;

/**
 * A topic of one partition whose records are numbers, and the numbers that were acknowledged.
 *
 * <p>One thread at a time.
 */
final class NumberedTopic {
    private static final AtomicInteger TOPICS = new AtomicInteger();

    /** A few records, so that half of a log's bytes are about half of its records. */
    private static final int BATCH_BYTES = 256;

    private static final int SEND_TIMEOUT_MS = 2_000;

    /** Far above the ids that a test's cluster hands out. */
    private static final long UNASSIGNED_PRODUCER_ID = 1_000_000;

    private final String name = "numbers-" + TOPICS.incrementAndGet();
    private final ItCluster cluster;
    private final List<Integer> replicas;
    private final List<Integer> acknowledged = new ArrayList<>();
    private int next;

    /** Creates the topic; the first replica leads. */
    NumberedTopic(ItCluster cluster, List<Integer> replicas, Map<String, String> config) throws Exception {
        this.cluster = cluster;
        this.replicas = replicas;
        cluster.create(ItCluster.placed(name, List.of(replicas)).configs(config));
    }

    String name() {
        return name;
    }

    /** Writes records with acks=all, and waits until all are acknowledged. */
    void write(int records) throws Exception {
        write(records, "all");
    }

    void write(int records, String acks) throws Exception {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", addressOfLeader(), "acks", acks, "batch.size", BATCH_BYTES);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            List<Integer> numbers =
                    IntStream.range(next, next + records).boxed().toList();
            next += records;
            List<Future<?>> sent = new ArrayList<>();
            numbers.forEach(number -> sent.add(producer.send(new ProducerRecord<>(name, 0, null, number.toString()))));
            for (Future<?> record : sent) {
                record.get();
            }
            acknowledged.addAll(numbers);
        }
    }

    /** Sends a record with acks=1 to this broker, leader or not, and returns its error. The record may be lost. */
    Errors offerTo(int broker) throws IOException {
        return send(broker, 1, MemoryRecords.withRecords(Compression.NONE, nextRecord()));
    }

    private SimpleRecord nextRecord() {
        return new SimpleRecord(Integer.toString(next++).getBytes(StandardCharsets.UTF_8));
    }

    /**
     * The first batch of an idempotent producer. Its records must not be lost, so the test sends it until it is
     * acknowledged.
     */
    MemoryRecords idempotentBatch(int records) {
        IntStream.range(next, next + records).forEach(acknowledged::add);
        return firstBatchOf(Stream.generate(this::nextRecord).limit(records).toArray(SimpleRecord[]::new));
    }

    /** The first batch of an idempotent producer, whose records do not count as acknowledged. */
    static MemoryRecords firstBatchOf(SimpleRecord... batch) {
        return MemoryRecords.withIdempotentRecords(Compression.NONE, UNASSIGNED_PRODUCER_ID, (short) 0, 0, batch);
    }

    /** Sends one request to this broker, leader or not, and returns its error. */
    Errors send(int broker, int acks, MemoryRecords records) throws IOException {
        ProduceRequestData data = new ProduceRequestData().setAcks((short) acks).setTimeoutMs(SEND_TIMEOUT_MS);
        data.topicData()
                .add(new TopicProduceData()
                        .setName(name)
                        .setPartitionData(List.of(new PartitionProduceData().setRecords(records))));
        ProduceRequest request = ProduceRequest.forCurrentMagic(data).build();
        try (BrokerProbe probe = cluster.probe(NodeName.broker(broker))) {
            return probe.send(request.apiKey(), request.version(), request)
                    .errorCounts()
                    .keySet()
                    .iterator()
                    .next();
        }
    }

    /** Sends a batch with acks=all to this broker until the broker acknowledges it. */
    void sendUntilAcknowledged(int broker, MemoryRecords batch) {
        Awaitility.await("an acknowledgement by broker " + broker)
                .atMost(ItCluster.TIMEOUT)
                .until(() -> send(broker, -1, batch) == Errors.NONE);
    }

    /** The file of a segment in a broker's first log directory. */
    Path segment(int broker, long baseOffset) {
        Path logDir = cluster.local().files().logDir(NodeName.broker(broker), 1);
        return logDir.resolve(name + "-0").resolve("%020d.log".formatted(baseOffset));
    }

    /** Deletes the topic, and waits until it is gone. */
    void delete() throws Exception {
        try (Admin admin = cluster.admin()) {
            admin.deleteTopics(List.of(name)).all().get();
        }
        cluster.awaitDeleted(name);
    }

    /** The partition's state in ZooKeeper. */
    PartitionState state() {
        return cluster.awaitState("the state of " + name, name, PartitionState::exists);
    }

    /** Waits until the partition has a leader in ZooKeeper that is not dead, and returns it. */
    int awaitLeader() {
        return cluster.awaitState(
                        "a leader of " + name, name, state -> state.hasLeader() && !cluster.isDead(state.leader()))
                .leader();
    }

    /** Waits until the ISR in ZooKeeper has this many members. */
    void awaitIsrSize(int size) {
        cluster.awaitState(
                size + " replicas in the ISR of " + name,
                name,
                state -> state.isr().size() == size);
    }

    /**
     * Waits until all replicas are in sync and have taken one more write, by when they have truncated; then reads the
     * log.
     */
    void assertHealsWithoutLoss() throws Exception {
        cluster.awaitIsr(name, replicas.size());
        write(1);
        assertNothingLost();
    }

    /** The log has to be readable to its end: as many replicas as min.insync.replicas are in sync. */
    void assertNothingLost() {
        List<Integer> lost = new ArrayList<>(acknowledged);
        lost.removeAll(read());
        assertThat(lost.size())
                .as("lost of %d acknowledged records", acknowledged.size())
                .isZero();
    }

    /** The numbers in the leader's log. */
    List<Integer> read() {
        TopicPartition partition = new TopicPartition(name, 0);
        Map<String, Object> settings = Map.of("bootstrap.servers", addressOfLeader(), "auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            List<Integer> numbers = new ArrayList<>();
            Awaitility.await("the end of " + name)
                    .atMost(ItCluster.TIMEOUT)
                    .pollInSameThread()
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(100))
                                .forEach(record -> numbers.add(Integer.valueOf(record.value())));
                        return consumer.position(partition) >= end;
                    });
            return numbers;
        }
    }

    /** A client that begins with a paused broker would wait for it. */
    private String addressOfLeader() {
        return "127.0.0.1:" + cluster.local().portOf(NodeName.broker(awaitLeader()));
    }
}
