package io.regent.lab.drill.application;

import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Sends a record to each partition in each step, without waiting for the acknowledgements. */
final class WritingClient implements Client {
    static final int RECORD_BYTES = 100;

    private final Producer<byte[], byte[]> producer;
    private final String topic;
    private final int partitions;
    private final PauseMeter writes;
    private boolean hasWritten;

    WritingClient(Producer<byte[], byte[]> producer, String topic, int partitions) {
        this.producer = producer;
        this.topic = topic;
        this.partitions = partitions;
        this.writes = new PauseMeter(partitions, System.nanoTime());
    }

    @Override
    public void step() {
        for (int partition = 0; partition < partitions; partition++) {
            var _ = producer.send(
                    new ProducerRecord<>(topic, partition, null, new byte[RECORD_BYTES]), (written, error) -> {
                        if (error == null) {
                            writes.succeeded(written.partition(), System.nanoTime());
                        }
                    });
        }
        if (!hasWritten) {
            // An idempotent producer does not recover if a new leader refuses its first batch and accepts its second.
            producer.flush();
            hasWritten = true;
        }
    }

    @Override
    public Map<Activity, PauseMeter> meters() {
        return Map.of(Activity.WRITES, writes);
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
    }
}
