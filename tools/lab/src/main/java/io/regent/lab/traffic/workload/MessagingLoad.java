package io.regent.lab.traffic.workload;

import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import com.google.common.util.concurrent.Uninterruptibles;
import io.regent.common.ExceptionText;
import io.regent.lab.drill.system.OwnCluster;
import io.regent.lab.node.Waiting;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Kafka's Java producer and consumer on one topic with a retention by size. A record's key is its number, and its value
 * starts with the time at which it was due. The calling thread sends, and the consumer has its own thread.
 *
 * <p>One topic serves the whole run, and the brokers apply its retention every second. After the young cluster is
 * measured, {@link #fill} writes about 2 GB, so that the logs roll and lose segments one by one. That can prolong a
 * short warm-up.
 */
final class MessagingLoad implements Load {
    /**
     * The settings of all systems. By default, a broker would apply the retention only every five minutes. Kafka's
     * default socket buffers have 64 to 100 KB, so here the operating system sizes them, as it does for Regent.
     */
    static final Map<String, String> BROKER_SETTINGS = Map.of(
            "log.retention.check.interval.ms", "1000",
            "socket.send.buffer.bytes", "-1",
            "socket.receive.buffer.bytes", "-1",
            "replica.socket.receive.buffer.bytes", "-1");

    /** This is twice the size from which Regent flushes a log in the background, so both kinds of flush occur. */
    private static final long SEGMENT_BYTES = 32 << 20;

    private static final long RETENTION_BYTES = 4 << 20;
    private static final Map<String, String> TOPIC =
            Map.of("segment.bytes", Long.toString(SEGMENT_BYTES), "retention.bytes", Long.toString(RETENTION_BYTES));

    /**
     * The producer waits when it is this far ahead of the oldest record that was not consumed. That is a quarter of
     * what the topic retains, so no record is deleted before it is consumed.
     */
    private static final int MAX_LAG_RECORDS = 100_000;

    private static final int LAG_CHECK_RECORDS = 1_000;

    /** Filling visits each partition this often, so that the consumer's lag is spread over all of them. */
    private static final int FILL_ROUNDS = 100;

    /**
     * Each batch takes its full size from the producer's buffer, however few records it has. Five requests to each
     * broker hold 500 batches, and the default buffer has room for 256. The producer would then block with nearly empty
     * batches.
     */
    private static final long BUFFER_BYTES = 512 << 20;

    private static final Map<String, Object> PRODUCER =
            Map.of("acks", "all", "linger.ms", 1, "batch.size", 131_072, "buffer.memory", BUFFER_BYTES);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration DELIVERY_TIMEOUT = Duration.ofMinutes(2);

    /** The wait for the last record counts as part of a run, so it has to end promptly. */
    private static final Duration DELIVERY_CHECK = Duration.ofMillis(2);

    private final Deliveries deliveries = new Deliveries();
    private final BatchSizes batchSizes = new BatchSizes();
    private final LoadTopic topic;
    private final AtomicLongArray acknowledged;
    private final byte[] value;
    private final Producer<byte[], byte[]> producer;
    private final Thread consuming =
            Thread.ofPlatform().name("load-consumer").daemon().unstarted(this::consume);
    private volatile boolean closed;
    private int sent;

    private MessagingLoad(OwnCluster cluster, Writes writes) {
        this.topic = LoadTopic.create(cluster, writes.partitions(), TOPIC);
        this.acknowledged = new AtomicLongArray(writes.partitions());
        this.value = new byte[writes.valueBytes()];
        new Random(0).nextBytes(value);
        this.producer = cluster.clients().producer(PRODUCER, new ByteArraySerializer());
    }

    /** Returns once a record has got through, so that no run includes the forming of the group. */
    static MessagingLoad open(OwnCluster cluster, Writes writes) {
        MessagingLoad load = new MessagingLoad(cluster, writes);
        try {
            load.consuming.start();
            load.send(System.nanoTime());
            load.awaitDeliveries();
            return load;
        } catch (RuntimeException e) {
            load.close();
            throw e;
        }
    }

    private void consume() {
        Map<String, String> settings = Map.of("group.id", topic.name(), "auto.offset.reset", "earliest");
        try (Consumer<byte[], byte[]> consumer =
                topic.cluster().clients().consumer(settings, new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(topic.name()));
            while (!closed) {
                for (var record : consumer.poll(POLL)) {
                    deliveries.add(
                            Ints.fromByteArray(record.key()), System.nanoTime() - Longs.fromByteArray(record.value()));
                }
            }
        } catch (RuntimeException e) {
            deliveries.fail("the consumer failed: " + ExceptionText.withCauses(e));
        }
    }

    /**
     * Gives the logs the sizes that they have in an old topic: the retention, and evenly different shares of a segment.
     * From then on, they roll and are deleted one by one. Logs of equal size would all do so at the same moment, which
     * a run could include or miss.
     */
    void fill() {
        for (int round = 0; round < FILL_ROUNDS; round++) {
            for (int partition = 0; partition < topic.partitions(); partition++) {
                long bytes = RETENTION_BYTES + SEGMENT_BYTES * partition / topic.partitions();
                for (long left = bytes / FILL_ROUNDS; left > 0; left -= value.length) {
                    send(System.nanoTime(), partition);
                }
            }
        }
        awaitDeliveries();
    }

    /**
     * The pace counts records. The run lasts until the last of them is consumed. At a pace, the tally's time ends when
     * the last one is sent, because in a short run its latency would look like a lower rate.
     */
    @Override
    public Tally run(Duration time, int pace) {
        int first = sent;
        long startNanos = System.nanoTime();
        while (true) {
            long elapsedNanos = System.nanoTime() - startNanos;
            long dueNanos = pace == Driver.UNPACED ? elapsedNanos : TimeUnit.SECONDS.toNanos(sent - first) / pace;
            // A system that is far behind its pace would otherwise hold up the run without a bound.
            if (dueNanos >= time.toNanos() || elapsedNanos >= 2 * time.toNanos()) {
                break;
            }
            if (dueNanos > elapsedNanos) {
                LockSupport.parkNanos(dueNanos - elapsedNanos);
            } else {
                send(startNanos + dueNanos);
            }
        }
        long sentNanos = System.nanoTime();
        Histogram micros = awaitDeliveries();
        long endNanos = pace == Driver.UNPACED ? System.nanoTime() : sentNanos;
        return new Tally(micros.getTotalCount(), sent - first, endNanos - startNanos, micros);
    }

    private void send(long dueNanos) {
        send(dueNanos, null);
    }

    /** @param partition null if the key decides, as in {@link ProducerRecord} */
    private void send(long dueNanos, Integer partition) {
        if (sent > MAX_LAG_RECORDS && sent % LAG_CHECK_RECORDS == 0) {
            awaitConsumed(sent - MAX_LAG_RECORDS);
        }
        // The producer has copied the value when it returns.
        ByteBuffer.wrap(value).putLong(dueNanos);
        var _ = producer.send(
                new ProducerRecord<>(topic.name(), partition, Ints.toByteArray(sent++), value), this::answered);
    }

    private void answered(RecordMetadata record, Exception failure) {
        if (failure == null) {
            acknowledged.incrementAndGet(record.partition());
            batchSizes.acknowledged(record.partition());
        } else {
            deliveries.fail("the producer failed: " + ExceptionText.withCauses(failure));
        }
    }

    private Histogram awaitDeliveries() {
        producer.flush();
        awaitConsumed(sent);
        return deliveries.takeMicros();
    }

    private void awaitConsumed(int records) {
        Waiting.untilNo(DELIVERY_TIMEOUT, DELIVERY_CHECK, () -> deliveries.missingOf(records));
    }

    /** For how long the producer has waited for room in its buffer, since it was opened. */
    double bufferWaitNanos() {
        return producer.metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals("bufferpool-wait-time-ns-total"))
                .mapToDouble(metric -> (double) metric.metricValue())
                .findFirst()
                .orElseThrow();
    }

    BatchSizes batchSizes() {
        return batchSizes;
    }

    long deletedRecords() {
        return topic.deletedRecords();
    }

    /** The retention bounds the use of the disk. */
    @Override
    public boolean isFull() {
        return false;
    }

    @Override
    public long check() {
        List<Long> counts = IntStream.range(0, topic.partitions())
                .mapToObj(acknowledged::get)
                .toList();
        topic.checkLogDirs(new RetainedRecords(topic.name(), counts, RETENTION_BYTES)::faultIn);
        return sent;
    }

    @Override
    public void delete() {
        close();
        topic.delete();
    }

    @Override
    public void close() {
        closed = true;
        producer.close(Duration.ZERO);
        Uninterruptibles.joinUninterruptibly(consuming);
    }
}
