package io.regent.lab.traffic;

import io.regent.admin.common.CommandFailure;
import io.regent.lab.node.KafkaClients;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Measures each {@link TrafficFigure} once, with Kafka's Java clients, on a topic that {@link #close} deletes. One
 * thread.
 */
final class TrafficRound implements AutoCloseable {
    private static final int PARTITIONS = 6;
    private static final byte[] VALUE = new byte[1_000];
    private static final Duration TRANSACTION = Duration.ofMillis(100);
    private static final Duration POLL_TIMEOUT = Duration.ofMinutes(1);

    /** The buffer is small enough that a transaction's commit does not wait long for the records before it. */
    private static final int PRODUCER_BUFFER_BYTES = 2 << 20;

    private final KafkaClients clients;
    private final LongSupplier brokersCpuMs;
    private final Duration duration;
    private final String topic = "traffic-" + UUID.randomUUID();
    private final Admin admin;

    /**
     * @param brokersCpuMs reads the processor time that the brokers have used so far
     * @param duration for how long each figure is measured
     */
    TrafficRound(KafkaClients clients, LongSupplier brokersCpuMs, Duration duration) {
        this.clients = clients;
        this.brokersCpuMs = brokersCpuMs;
        this.duration = duration;
        this.admin = clients.admin(Map.of());
    }

    /** Measures the figures, omitting those that the brokers do not support. */
    Map<TrafficFigure, Long> measure(int replicas) throws ExecutionException, InterruptedException {
        admin.createTopics(List.of(new NewTopic(topic, PARTITIONS, (short) replicas)))
                .all()
                .get();
        Map<TrafficFigure, Long> figures = new EnumMap<>(TrafficFigure.class);
        try (var producer = producer(Map.of());
                var consumer = consumer()) {
            // The clients connect, and find the leaders and the coordinator, before the measurement starts.
            for (int partition = 0; partition < PARTITIONS; partition++) {
                producer.send(new ProducerRecord<>(topic, partition, null, VALUE))
                        .get();
            }
            consume(consumer, PARTITIONS);
            consumer.commitSync();

            long startCpuMs = brokersCpuMs.getAsLong();
            long startNanos = System.nanoTime();
            long records = produce(producer, duration);
            figures.put(TrafficFigure.PRODUCE, perSecond(records, startNanos));
            figures.put(TrafficFigure.PRODUCE_CPU, cpuMsPerMillion(records, startCpuMs));
            startCpuMs = brokersCpuMs.getAsLong();
            startNanos = System.nanoTime();
            consume(consumer, records);
            figures.put(TrafficFigure.CONSUME, perSecond(records, startNanos));
            figures.put(TrafficFigure.CONSUME_CPU, cpuMsPerMillion(records, startCpuMs));

            long[] micros = microsOfEach(() -> {
                var _ = producer.send(new ProducerRecord<>(topic, 0, null, VALUE));
                consume(consumer, 1);
            });
            figures.put(TrafficFigure.MEDIAN_LATENCY, micros[micros.length / 2]);
            figures.put(TrafficFigure.P99_LATENCY, micros[micros.length * 99 / 100]);

            startNanos = System.nanoTime();
            figures.put(TrafficFigure.COMMITS, perSecond(microsOfEach(consumer::commitSync).length, startNanos));
        }
        if (hasTransactions()) {
            figures.put(TrafficFigure.TRANSACTIONS, produceInTransactions());
        }
        return figures;
    }

    private boolean hasTransactions() throws ExecutionException, InterruptedException {
        try {
            admin.listTransactions().all().get();
            return true;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof UnsupportedVersionException) {
                return false;
            }
            throw e;
        }
    }

    private long produceInTransactions() throws ExecutionException {
        try (var producer = producer(Map.of("transactional.id", topic))) {
            producer.initTransactions();
            long records = 0;
            long startNanos = System.nanoTime();
            while (System.nanoTime() - startNanos < duration.toNanos()) {
                producer.beginTransaction();
                records += produce(producer, TRANSACTION);
                producer.commitTransaction();
            }
            return perSecond(records, startNanos);
        }
    }

    /** Writes as fast as the brokers accept records, and returns the number of records when all are acknowledged. */
    private long produce(Producer<byte[], byte[]> producer, Duration time) throws ExecutionException {
        AtomicReference<Exception> failure = new AtomicReference<>();
        long records = 0;
        for (long startNanos = System.nanoTime(); System.nanoTime() - startNanos < time.toNanos(); records++) {
            var _ = producer.send(
                    new ProducerRecord<>(topic, VALUE), (written, error) -> failure.compareAndSet(null, error));
        }
        producer.flush();
        if (failure.get() != null) {
            throw new ExecutionException(failure.get());
        }
        return records;
    }

    private static void consume(Consumer<byte[], byte[]> consumer, long records) {
        for (long left = records; left > 0; ) {
            int read = consumer.poll(POLL_TIMEOUT).count();
            if (read == 0) {
                throw new CommandFailure(left + " records did not arrive within " + POLL_TIMEOUT.toSeconds() + " s");
            }
            left -= read;
        }
    }

    /**
     * Repeats an action for the round's duration. Returns the sorted durations of the runs, of which there is at least
     * one.
     */
    private long[] microsOfEach(Runnable action) {
        LongStream.Builder micros = LongStream.builder();
        long startNanos = System.nanoTime();
        do {
            long beforeNanos = System.nanoTime();
            action.run();
            micros.add(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - beforeNanos));
        } while (System.nanoTime() - startNanos < duration.toNanos());
        return micros.build().sorted().toArray();
    }

    private long cpuMsPerMillion(long records, long startCpuMs) {
        return Math.round((brokersCpuMs.getAsLong() - startCpuMs) * 1e6 / records);
    }

    private static long perSecond(long count, long startNanos) {
        return Math.round(count * 1e9 / (System.nanoTime() - startNanos));
    }

    private Producer<byte[], byte[]> producer(Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("buffer.memory", PRODUCER_BUFFER_BYTES);
        return clients.producer(settings, new ByteArraySerializer());
    }

    private Consumer<byte[], byte[]> consumer() {
        var consumer = clients.consumer(
                Map.of("group.id", topic, "enable.auto.commit", "false", "auto.offset.reset", "earliest"),
                new ByteArrayDeserializer());
        consumer.assign(IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .toList());
        return consumer;
    }

    @Override
    public void close() throws ExecutionException, InterruptedException {
        try (admin) {
            admin.deleteTopics(List.of(topic)).all().get();
        }
    }
}
