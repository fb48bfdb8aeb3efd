package io.regent.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;

/**
 * Several producers, each with one transaction after the other over all partitions of a topic. A producer that fails is
 * replaced by another with the same transactional id. It records what each was told of its transactions.
 *
 * <p>One thread for each producer; {@link #close} interrupts them in the middle of a transaction.
 */
final class TransactionalLoad implements AutoCloseable {

    private static final int PRODUCERS = 4;
    /** Of what a producer leaves open. */
    private static final int TRANSACTION_TIMEOUT_MS = 10_000;

    private static final int ABORT_EACH = 5;

    /** How long a transaction stays open. Without it the load takes all cores. */
    private static final Duration OPEN = Duration.ofMillis(200);

    private final String bootstrap;
    private final String topic;
    private final int partitions;
    private final AtomicInteger committed = new AtomicInteger();
    /** By the value of a transaction's records: whether it is committed. Absent if the producer cannot know. */
    private final Map<String, Boolean> told = new ConcurrentHashMap<>();

    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean stopped;

    TransactionalLoad(String bootstrap, String topic, int partitions) {
        this.bootstrap = bootstrap;
        this.topic = topic;
        this.partitions = partitions;
        for (int id = 0; id < PRODUCERS; id++) {
            String transactionalId = "load-" + id;
            threads.add(Thread.ofPlatform()
                    .daemon()
                    .name(transactionalId)
                    .start(() -> produceUntilStopped(transactionalId)));
        }
    }

    private void produceUntilStopped(String transactionalId) {
        for (int number = 0; !stopped; ) {
            KafkaProducer<String, String> producer = new KafkaProducer<>(
                    Map.of(
                            ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap,
                            ProducerConfig.TRANSACTIONAL_ID_CONFIG, transactionalId,
                            ProducerConfig.TRANSACTION_TIMEOUT_CONFIG, TRANSACTION_TIMEOUT_MS),
                    new StringSerializer(),
                    new StringSerializer());
            try {
                producer.initTransactions();
                while (!stopped) {
                    number++;
                    transact(producer, transactionalId + "-" + number, number % ABORT_EACH != 0);
                }
            } catch (KafkaException e) {
                // Brokers die while it writes. The next producer aborts what this one has left.
            } finally {
                // An interrupted thread cannot close the producer: clear its status.
                stopped |= Thread.interrupted();
                producer.close(Duration.ZERO);
            }
        }
    }

    private void transact(KafkaProducer<String, String> producer, String value, boolean commit) {
        producer.beginTransaction();
        for (int partition = 0; partition < partitions; partition++) {
            var unused = producer.send(new ProducerRecord<>(topic, partition, null, value));
        }
        LockSupport.parkNanos(OPEN.toNanos());
        if (commit) {
            producer.commitTransaction();
            committed.incrementAndGet();
        } else {
            producer.abortTransaction();
        }
        told.put(value, commit);
    }

    void awaitMore(int transactions) {
        int before = committed.get();
        Awaitility.await(transactions + " more transactions")
                .atMost(ItCluster.TIMEOUT)
                .until(() -> committed.get() >= before + transactions);
    }

    /**
     * Ends all producers, and checks what a reader of committed records gets: all of a committed transaction, nothing
     * of an aborted one, and all or nothing where the producer was not told.
     */
    void stopAndVerify() throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) {
            thread.join();
        }
        Map<String, Integer> copies = new HashMap<>();
        CommittedRecords.of(bootstrap, topic).forEach(value -> copies.merge(value, 1, Integer::sum));
        told.forEach((value, isCommitted) -> assertThat(copies.getOrDefault(value, 0))
                .as("records of " + value + ", which was " + (isCommitted ? "committed" : "aborted"))
                .isEqualTo(isCommitted ? partitions : 0));
        assertThat(copies.values()).as("records of a transaction").allMatch(count -> count == partitions);
    }

    @Override
    public void close() throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) {
            thread.interrupt();
            thread.join();
        }
    }
}
