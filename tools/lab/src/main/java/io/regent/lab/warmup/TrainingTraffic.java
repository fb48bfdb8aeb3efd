package io.regent.lab.warmup;

import io.regent.admin.common.CommandFailure;
import io.regent.lab.node.KafkaClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Writes and reads records in each of the ways that take different branches in a broker. The optimizing compiler omits
 * a branch that the archived profile lacks, and has to compile the method again when it occurs.
 *
 * <p>One thread.
 */
final class TrainingTraffic {
    /** A kind of Produce request. */
    private record Shape(String topic, int partitions, int recordsPerBatch, int recordBytes) {}

    private static final String REPLICATED = "replicated";
    private static final String SINGLE = "single";

    /** Half of them stay idle, as in the fetch sessions of a real cluster. */
    private static final int PARTITIONS = 24;

    private static final int SINGLE_PARTITIONS = 3;

    private static final List<Shape> SMALL =
            List.of(new Shape(REPLICATED, 1, 1, 100), new Shape(SINGLE, SINGLE_PARTITIONS, 1, 100));
    private static final List<Shape> LARGE = List.of(
            new Shape(REPLICATED, PARTITIONS / 2, 8, 100),
            new Shape(REPLICATED, 1, 64, 1_000),
            new Shape(SINGLE, 1, 64, 1_000));

    static final List<String> ALL_CODECS = List.of("none", "lz4", "zstd", "snappy", "gzip");

    /** A profile counts calls, so the cheap requests get most of the time. */
    private static final int SMALL_PER_LARGE = 20;

    /** Every eighth turn of writes is read, so that reads find one batch as well as several. */
    private static final int TURNS_PER_READ = 8;

    private static final int BATCH_BYTES = 128 << 10;
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(60);

    private final KafkaClients clients;
    private final byte[] text = new byte[1_000];
    private final List<TopicPartition> partitions = new ArrayList<>();
    private long written;

    private TrainingTraffic(KafkaClients clients) {
        this.clients = clients;
        Random letters = new Random(0);
        for (int i = 0; i < text.length; i++) {
            text[i] = (byte) letters.nextInt('a', 'z');
        }
    }

    /**
     * Writes for about this time, and in every shape and codec at least once. Consumers read along, and again from the
     * start.
     *
     * @param codecs small writes use the first
     * @throws CommandFailure if a write fails, or a record is not read
     */
    static void run(KafkaClients clients, int brokers, List<String> codecs, Duration duration) {
        TrainingTraffic traffic = new TrainingTraffic(clients);
        traffic.createTopics(brokers);
        traffic.writeAndRead(codecs, duration);
        try (Consumer<byte[], byte[]> late = traffic.consumer()) {
            traffic.readRest(late, 0);
        }
    }

    private void createTopics(int brokers) {
        List<NewTopic> topics = List.of(
                new NewTopic(REPLICATED, PARTITIONS, (short) brokers),
                new NewTopic(SINGLE, SINGLE_PARTITIONS, (short) 1));
        try (Admin admin = clients.admin(Map.of())) {
            KafkaClients.await(admin.createTopics(topics).all(), "create the topics of the warm-up");
        }
        topics.forEach(topic -> IntStream.range(0, topic.numPartitions())
                .forEach(index -> partitions.add(new TopicPartition(topic.name(), index))));
    }

    private void writeAndRead(List<String> codecs, Duration duration) {
        List<Producer<byte[], byte[]>> producers =
                codecs.stream().map(this::producer).toList();
        try (Consumer<byte[], byte[]> tail = consumer()) {
            long read = 0;
            long endNs = System.nanoTime() + duration.toNanos();
            for (int round = 0; round < producers.size() || System.nanoTime() - endNs < 0; round++) {
                for (int turn = 0; turn < SMALL_PER_LARGE; turn++) {
                    write(producers.getFirst(), SMALL, round);
                    if (turn % TURNS_PER_READ == 0) {
                        read += tail.poll(Duration.ZERO).count();
                    }
                }
                write(producers.get(round % producers.size()), LARGE, round);
            }
            readRest(tail, read);
        } finally {
            producers.forEach(Producer::close);
        }
    }

    /** Idempotent and with {@code acks=all}, by default. Only a flush sends a batch. */
    private Producer<byte[], byte[]> producer(String codec) {
        return clients.producer(
                Map.of("compression.type", codec, "batch.size", BATCH_BYTES, "linger.ms", 1_000),
                new ByteArraySerializer());
    }

    private Consumer<byte[], byte[]> consumer() {
        // Closing a consumer waits for its last fetch.
        Consumer<byte[], byte[]> consumer = clients.consumer(
                Map.of("auto.offset.reset", "earliest", "max.poll.records", 100_000, "fetch.max.wait.ms", 50),
                new ByteArrayDeserializer());
        consumer.assign(partitions);
        return consumer;
    }

    /** @param round moves the writes over the first half of the partitions */
    private void write(Producer<byte[], byte[]> producer, List<Shape> shapes, int round) {
        KafkaFutureImpl<Void> outcome = new KafkaFutureImpl<>();
        for (Shape shape : shapes) {
            int used = shape.topic().equals(REPLICATED) ? PARTITIONS / 2 : SINGLE_PARTITIONS;
            byte[] value = Arrays.copyOf(text, shape.recordBytes());
            for (int i = 0; i < shape.partitions() * shape.recordsPerBatch(); i++) {
                int partition = (round + i / shape.recordsPerBatch()) % used;
                var _ = producer.send(
                        new ProducerRecord<>(shape.topic(), partition, null, value), (stored, failure) -> {
                            if (failure != null) {
                                outcome.completeExceptionally(failure);
                            }
                        });
                written++;
            }
        }
        producer.flush();
        outcome.complete(null);
        KafkaClients.await(outcome, "write the records of the warm-up");
    }

    private void readRest(Consumer<byte[], byte[]> consumer, long alreadyRead) {
        long read = alreadyRead;
        while (read < written) {
            int more = consumer.poll(READ_TIMEOUT).count();
            if (more == 0) {
                throw new CommandFailure("the warm-up read only " + read + " of " + written + " records");
            }
            read += more;
        }
    }
}
