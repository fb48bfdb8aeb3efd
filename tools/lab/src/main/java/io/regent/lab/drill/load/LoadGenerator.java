package io.regent.lab.drill.load;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;

/**
 * Writes to every partition at a steady rate, and records what was sent and acknowledged.
 *
 * <p>Started and stopped by one thread; it sends on a thread of its own, and acknowledgements arrive on the producer's.
 * Sends each record once: the producer retries.
 */
public final class LoadGenerator implements AutoCloseable {
    /** After a longer stall the missed records are skipped, so that a burst does not hide the next gap. */
    private static final long MAX_CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Producer<byte[], byte[]> producer;
    private final DrillWorkload workload;
    private final WriteLedger ledger;
    private final Thread thread = new Thread(this::run, "load-generator");
    private volatile boolean stopped;
    private volatile String lastError = "";

    public LoadGenerator(Producer<byte[], byte[]> producer, DrillWorkload workload, WriteLedger ledger) {
        this.producer = producer;
        this.workload = workload;
        this.ledger = ledger;
        thread.setDaemon(true);
    }

    public void start() {
        thread.start();
    }

    private void run() {
        // Wait for the first record of each partition before sending more. A new leader that has not received its
        // LeaderAndIsr request yet refuses the first batch, and may accept the second one: the idempotent producer does
        // not recover from that.
        ledger.partitions().forEach(this::sendOne);
        producer.flush();
        long intervalNanos = workload.intervalNanos();
        long next = System.nanoTime();
        while (!stopped) {
            ledger.partitions().forEach(this::sendOne);
            next = Math.max(next + intervalNanos, System.nanoTime() - MAX_CATCH_UP_NANOS);
            long wait = next - System.nanoTime();
            if (wait > 0) {
                LockSupport.parkNanos(wait);
            }
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The callback handles every outcome.
    private void sendOne(PartitionLedger partition) {
        int sequence = partition.nextSequence();
        byte[] value = new DrillRecord(workload.run(), partition.partition(), sequence).encode();
        long sentNanos = System.nanoTime();
        try {
            producer.send(
                    new ProducerRecord<>(workload.topic(), partition.partition(), null, value), (metadata, error) -> {
                        if (error == null) {
                            partition.acknowledged(sequence, sentNanos, System.nanoTime());
                        } else {
                            lastError = error.getMessage();
                        }
                    });
        } catch (KafkaException | IllegalStateException e) {
            // The record counts as sent and not acknowledged.
            lastError = e.getMessage();
        }
    }

    /** The error of the last failed write, or an empty string. */
    public String lastError() {
        return lastError;
    }

    /**
     * Stops sending, and waits until each record is acknowledged or has failed: at most the producer's delivery
     * timeout.
     */
    public void finish() {
        stopped = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        producer.flush();
    }

    @Override
    public void close() {
        stopped = true;
        producer.close(Duration.ZERO);
    }
}
