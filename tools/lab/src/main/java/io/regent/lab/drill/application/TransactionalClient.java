package io.regent.lab.drill.application;

import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** Commits a transaction of one record in each step. After an error it continues with a new producer. */
final class TransactionalClient implements Client {
    private final Supplier<Producer<byte[], byte[]>> producers;
    private final TopicPartition partition;
    private final PauseMeter transactions = new PauseMeter(1, System.nanoTime());
    private Producer<byte[], byte[]> producer;

    TransactionalClient(Supplier<Producer<byte[], byte[]>> producers, TopicPartition partition) {
        this.producers = producers;
        this.partition = partition;
    }

    @Override
    public void step() {
        try {
            if (producer == null) {
                producer = producers.get();
                producer.initTransactions();
            }
            producer.beginTransaction();
            // A failed send makes the commit fail.
            var _ = producer.send(new ProducerRecord<>(
                    partition.topic(), partition.partition(), null, new byte[WritingClient.RECORD_BYTES]));
            producer.commitTransaction();
            transactions.succeeded(0, System.nanoTime());
        } catch (KafkaException | IllegalStateException e) {
            close();
            throw e;
        }
    }

    @Override
    public Map<Activity, PauseMeter> meters() {
        return Map.of(Activity.TRANSACTIONS, transactions);
    }

    @Override
    public void close() {
        Producer<byte[], byte[]> open = producer;
        producer = null;
        if (open != null) {
            open.close(Duration.ZERO);
        }
    }
}
