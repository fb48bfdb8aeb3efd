package io.regent.lab.traffic;

import com.google.common.base.Throwables;
import io.regent.admin.common.CommandFailure;
import io.regent.lab.node.KafkaClients;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Kafka's Java clients on one cluster, with a topic that {@link #close} deletes. Each load runs for about the given
 * time, and returns the number of its operations. One thread.
 */
final class ClientLoad implements AutoCloseable {
    private static final int PARTITIONS = 6;
    private static final byte[] VALUE = new byte[1_000];
    private static final Duration TRANSACTION = Duration.ofMillis(100);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** The buffer is small enough that a transaction's commit does not wait long for the records before it. */
    private static final int PRODUCER_BUFFER_BYTES = 2 << 20;

    private final KafkaClients clients;
    private final String topic = "traffic-" + UUID.randomUUID();
    private final List<TopicPartition> partitions = IntStream.range(0, PARTITIONS)
            .mapToObj(partition -> new TopicPartition(topic, partition))
            .toList();
    private final Admin admin;
    private final Producer<byte[], byte[]> producer;
    private final Consumer<byte[], byte[]> consumer;
    private Optional<Producer<byte[], byte[]>> transactional = Optional.empty();
    private long written;
    private long read;

    ClientLoad(KafkaClients clients) {
        this.clients = clients;
        this.admin = clients.admin(Map.of());
        this.producer = producer(Map.of());
        this.consumer = clients.consumer(
                Map.of("group.id", topic, "enable.auto.commit", "false", "auto.offset.reset", "earliest"),
                new ByteArrayDeserializer());
    }

    /** Creates the topic, and lets the clients find the leaders and the coordinators. */
    void connect(int replicas) {
        var topics = List.of(new NewTopic(topic, PARTITIONS, (short) replicas));
        KafkaClients.await(admin.createTopics(topics).all(), "create a topic", TIMEOUT);
        consumer.assign(partitions);
        for (TopicPartition partition : partitions) {
            var _ = producer.send(new ProducerRecord<>(topic, partition.partition(), null, VALUE));
            written++;
        }
        catchUp();
        consumer.commitSync();
        if (brokersHaveTransactions()) {
            transactional = Optional.of(producer(Map.of("transactional.id", topic)));
            transactional.get().initTransactions();
        }
    }

    private boolean brokersHaveTransactions() {
        var known = admin.listTransactions().all().toCompletionStage().toCompletableFuture();
        return known.handle((_, failure) ->
                        failure == null || !(Throwables.getRootCause(failure) instanceof UnsupportedVersionException))
                .join();
    }

    boolean hasTransactions() {
        return transactional.isPresent();
    }

    long produce(Duration time) {
        long records = produce(producer, time);
        written += records;
        return records;
    }

    /** Writes as fast as the brokers accept records, and returns the number of records when all are acknowledged. */
    private long produce(Producer<byte[], byte[]> with, Duration time) {
        AtomicReference<Exception> failure = new AtomicReference<>();
        long records = repeat(time, () -> {
            var _ = with.send(new ProducerRecord<>(topic, VALUE), (_, error) -> failure.compareAndSet(null, error));
            return 1;
        });
        with.flush();
        if (failure.get() != null) {
            throw new KafkaException(failure.get());
        }
        return records;
    }

    /** Reads what {@link #produce} has written, and starts again at its end. */
    long consume(Duration time) {
        return repeat(time, () -> {
            if (read == written) {
                consumer.seekToBeginning(partitions);
                read = 0;
            }
            return poll();
        });
    }

    /** Reads the rest, so that the next record is a new one. */
    void catchUp() {
        while (read < written) {
            poll();
        }
    }

    /** Sends one record after the other to the consumer, which must have caught up, and records their latencies. */
    long roundTrips(Duration time, Histogram micros) {
        return repeat(time, () -> {
            long startNanos = System.nanoTime();
            var _ = producer.send(new ProducerRecord<>(topic, 0, null, VALUE));
            written++;
            catchUp();
            micros.recordValue(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - startNanos));
            return 1;
        });
    }

    long commit(Duration time) {
        return repeat(time, () -> {
            consumer.commitSync();
            return 1;
        });
    }

    /** Counts records. The consumer cannot be used afterwards. */
    long produceInTransactions(Duration time) {
        Producer<byte[], byte[]> with = transactional.orElseThrow();
        return repeat(time, () -> {
            with.beginTransaction();
            long records = produce(with, TRANSACTION);
            with.commitTransaction();
            return records;
        });
    }

    private int poll() {
        int records = consumer.poll(TIMEOUT).count();
        if (records == 0) {
            throw new CommandFailure((written - read) + " records did not arrive within " + TIMEOUT.toSeconds() + " s");
        }
        read += records;
        return records;
    }

    /** Repeats a step for this time, but at least once, and returns the sum of its results. */
    private static long repeat(Duration time, LongSupplier step) {
        long sum = 0;
        long startNanos = System.nanoTime();
        do {
            sum += step.getAsLong();
        } while (System.nanoTime() - startNanos < time.toNanos());
        return sum;
    }

    private Producer<byte[], byte[]> producer(Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("buffer.memory", PRODUCER_BUFFER_BYTES);
        return clients.producer(settings, new ByteArraySerializer());
    }

    @Override
    public void close() {
        try (admin) {
            transactional.ifPresent(open -> open.close(Duration.ZERO));
            producer.close(Duration.ZERO);
            consumer.close();
            KafkaClients.await(admin.deleteTopics(List.of(topic)).all(), "delete a topic", TIMEOUT);
        }
    }
}
