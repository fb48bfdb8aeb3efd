package io.regent.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.storage.internals.log.AbortedTxn;
import org.apache.kafka.storage.internals.log.LogFileUtils;
import org.apache.kafka.storage.internals.log.TransactionIndex;

/**
 * Committed and aborted transactions of two producers, and a check that consumers get exactly the committed records.
 * Kafka 3.9.2 and Regent 1.1.0 store too high stable offsets in the transaction index when they copy many of these
 * transactions in one fetch. The stored data of 1.1.0 has this history, so it must not change.
 */
record AbortedTransactions(String bootstrap, String topic) {
    static final String STORED_TOPIC = "payments";

    private static final int ROUNDS = 3;
    private static final int TRANSACTIONS_PER_ROUND = 20;
    private static final int RECORDS_PER_TRANSACTION = 10;
    private static final String COMMITTED = "committed";

    /** The distance between the offsets at which consumers begin. It is no multiple of a transaction's length. */
    private static final int START_STEP = 97;

    private record Transaction(String name, boolean commits) {
        List<String> keys() {
            return IntStream.range(0, RECORDS_PER_TRANSACTION)
                    .mapToObj(i -> (commits ? COMMITTED : "aborted") + " " + name + "/" + i)
                    .toList();
        }
    }

    /** One producer writes a series alone. The other's transaction then spans a further one of the first. */
    private record Round(List<Transaction> series, Transaction outer, Transaction inner) {
        static Round of(int number) {
            return new Round(
                    IntStream.range(0, TRANSACTIONS_PER_ROUND)
                            .mapToObj(i -> new Transaction(number + "." + i, i % 4 != 3))
                            .toList(),
                    new Transaction(number + ".outer", number % 2 == 0),
                    new Transaction(number + ".inner", false));
        }
    }

    /** Writes the history to a new cluster in the directory that the argument names, and has broker 1 copy it. */
    public static void main(String[] arguments) throws Exception {
        try (StoredNodes nodes = new StoredNodes(Path.of(arguments[0]))) {
            nodes.start(1, Map.of());
            nodes.start(2, Map.of());
            AbortedTransactions history = new AbortedTransactions(nodes.address("PLAINTEXT"), STORED_TOPIC);
            try (Admin admin = nodes.admin()) {
                await().atMost(StoredNodes.TIMEOUT)
                        .until(() -> admin.describeCluster().nodes().get().size() == 2);
                admin.createTopics(List.of(new NewTopic(STORED_TOPIC, Map.of(0, List.of(2)))))
                        .all()
                        .get();
                history.write(100);
                admin.alterPartitionReassignments(
                                Map.of(history.partition(), Optional.of(new NewPartitionReassignment(List.of(1)))))
                        .all()
                        .get();
                await().atMost(StoredNodes.TIMEOUT)
                        .until(() -> admin.listPartitionReassignments()
                                .reassignments()
                                .get()
                                .isEmpty());
            }
        }
    }

    /** The entries of the first transaction index in a log whose stable offset lies beyond the end of their marker. */
    static List<AbortedTxn> wrongEntries(Path log) throws IOException {
        try (TransactionIndex index = new TransactionIndex(0, LogFileUtils.transactionIndexFile(log.toFile(), 0))) {
            List<AbortedTxn> entries = index.allAbortedTxns();
            assertThat(entries).as("the aborts in %s", log).isNotEmpty();
            return entries.stream()
                    .filter(entry -> entry.lastStableOffset() > entry.lastOffset() + 1)
                    .toList();
        }
    }

    TopicPartition partition() {
        return new TopicPartition(topic, 0);
    }

    /** Writes the history, and waits until its last marker is in the log. */
    void write(int valueBytes) {
        try (KafkaProducer<String, byte[]> first = producer("first");
                KafkaProducer<String, byte[]> second = producer("second")) {
            for (Round round : rounds()) {
                for (Transaction transaction : round.series()) {
                    begin(first, transaction, valueBytes);
                    end(first, transaction);
                }
                begin(second, round.outer(), valueBytes);
                begin(first, round.inner(), valueBytes);
                end(first, round.inner());
                end(second, round.outer());
            }
        }
        try (KafkaConsumer<String, byte[]> consumer =
                consumer(IsolationLevel.READ_COMMITTED, ConsumerConfig.DEFAULT_MAX_PARTITION_FETCH_BYTES)) {
            read(consumer, endOffset() - 1);
        }
    }

    /** Checks what consumers get that begin at several offsets, and fetch this many bytes at a time. */
    void verify(int fetchBytes) {
        try (KafkaConsumer<String, byte[]> uncommitted = consumer(IsolationLevel.READ_UNCOMMITTED, fetchBytes);
                KafkaConsumer<String, byte[]> committed = consumer(IsolationLevel.READ_COMMITTED, fetchBytes)) {
            NavigableMap<Long, String> all = read(uncommitted, 0);
            assertThat(all.values()).containsExactlyElementsOf(writtenKeys());
            for (long start = 0; start < endOffset(); start += START_STEP) {
                assertThat(read(committed, start).values())
                        .as("the records from offset %d in fetches of %d bytes", start, fetchBytes)
                        .containsExactlyElementsOf(all.tailMap(start).values().stream()
                                .filter(key -> key.startsWith(COMMITTED))
                                .toList());
            }
        }
    }

    private static List<Round> rounds() {
        return IntStream.range(0, ROUNDS).mapToObj(Round::of).toList();
    }

    private static List<String> writtenKeys() {
        List<String> keys = new ArrayList<>();
        for (Round round : rounds()) {
            round.series().forEach(transaction -> keys.addAll(transaction.keys()));
            keys.addAll(round.outer().keys());
            keys.addAll(round.inner().keys());
        }
        return keys;
    }

    /** The offset after all records, and one marker for each transaction. */
    private static long endOffset() {
        long records = writtenKeys().size();
        return records + records / RECORDS_PER_TRANSACTION;
    }

    private void begin(KafkaProducer<String, byte[]> producer, Transaction transaction, int valueBytes) {
        producer.beginTransaction();
        var sent = transaction.keys().stream()
                .map(key -> producer.send(new ProducerRecord<>(topic, key, new byte[valueBytes])))
                .toList();
        producer.flush();
        assertThat(sent).allSatisfy(result -> assertThat(result).succeedsWithin(StoredNodes.TIMEOUT));
    }

    private static void end(KafkaProducer<String, byte[]> producer, Transaction transaction) {
        if (transaction.commits()) {
            producer.commitTransaction();
        } else {
            producer.abortTransaction();
        }
    }

    /** The keys from this offset to the end of the history, by their offsets. */
    private NavigableMap<Long, String> read(KafkaConsumer<String, byte[]> consumer, long start) {
        NavigableMap<Long, String> keys = new TreeMap<>();
        long end = endOffset();
        consumer.assign(List.of(partition()));
        consumer.seek(partition(), start);
        await().atMost(StoredNodes.TIMEOUT).pollInterval(Duration.ofMillis(1)).until(() -> {
            consumer.poll(Duration.ofMillis(100)).forEach(read -> keys.put(read.offset(), read.key()));
            return consumer.position(partition()) >= end;
        });
        return keys;
    }

    private KafkaProducer<String, byte[]> producer(String name) {
        KafkaProducer<String, byte[]> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap, "transactional.id", topic + "-" + name, "retry.backoff.ms", 5),
                new StringSerializer(),
                new ByteArraySerializer());
        producer.initTransactions();
        return producer;
    }

    private KafkaConsumer<String, byte[]> consumer(IsolationLevel isolation, int fetchBytes) {
        return new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        bootstrap,
                        "isolation.level",
                        isolation.toString(),
                        "max.partition.fetch.bytes",
                        fetchBytes,
                        // A consumer that seeks or closes waits for its last fetch.
                        "fetch.max.wait.ms",
                        20),
                new StringDeserializer(),
                new ByteArrayDeserializer());
    }
}
