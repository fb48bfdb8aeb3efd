package io.regent.lab.drill.load;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.WakeupException;

/**
 * Consumes a drill's topic in a consumer group while brokers are killed, and counts the distinct records.
 *
 * <p>Started and closed by one thread. Only a thread of its own uses the consumer. Any thread may read the counts.
 */
public final class LiveConsumer implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(100);

    /**
     * A pause after each poll: without it, on two cores, brokers spent a third of their processor time on fetches of a
     * few records.
     */
    private static final long REST_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long CLOSE_TIMEOUT_MS = 10_000;

    private final Consumer<byte[], byte[]> consumer;
    private final DrillWorkload workload;
    private final ReadBack seen;
    private final Thread thread = new Thread(this::run, "live-consumer");
    private volatile boolean stopped;
    private volatile String lastError = "";

    public LiveConsumer(Consumer<byte[], byte[]> consumer, DrillWorkload workload) {
        this.consumer = consumer;
        this.workload = workload;
        this.seen = new ReadBack(workload.run());
        thread.setDaemon(true);
    }

    public void start() {
        thread.start();
    }

    private void run() {
        try (consumer) {
            consumer.subscribe(List.of(workload.topic()));
            while (!stopped) {
                pollOnce();
                LockSupport.parkNanos(REST_NANOS);
            }
        } catch (WakeupException e) {
            // {@link #close} was called.
            return;
        } catch (KafkaException e) {
            lastError = e.getMessage();
        }
    }

    private void pollOnce() {
        try {
            for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
                synchronized (seen) {
                    seen.found(record.partition(), record.value());
                }
            }
        } catch (WakeupException e) {
            throw e;
        } catch (KafkaException e) {
            lastError = e.getMessage();
        }
    }

    /** The number of distinct records received. */
    public long distinct() {
        synchronized (seen) {
            return IntStream.range(0, workload.partitions())
                    .mapToLong(seen::distinct)
                    .sum();
        }
    }

    /** The error of the last failed poll, or an empty string. */
    public String lastError() {
        return lastError;
    }

    @Override
    public void close() {
        stopped = true;
        consumer.wakeup();
        try {
            thread.join(CLOSE_TIMEOUT_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
