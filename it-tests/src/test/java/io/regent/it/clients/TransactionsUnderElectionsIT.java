package io.regent.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.fixtures.CommittedRecords;
import io.regent.it.fixtures.ItCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Preferred elections, as after every rolling restart, fail no transaction. */
@Tag("thorough")
class TransactionsUnderElectionsIT {
    private static final int PRODUCERS = 8;
    private static final int PARTITIONS = 12;
    private static final int INTERNAL_PARTITIONS = 5;
    /** One in this many elections also moves the coordinators of transactions and groups. */
    private static final int COORDINATORS_MOVE_EVERY = 4;

    private static final String TOPIC = "transfers";
    /** Of which the offsets are committed. */
    private static final TopicPartition INPUT = new TopicPartition(TOPIC, 0);

    private static final Map<String, String> SETTINGS = Map.of(
            "transaction.state.log.num.partitions", Integer.toString(INTERNAL_PARTITIONS),
            "transaction.state.log.replication.factor", "3",
            "transaction.state.log.min.isr", "2",
            "offsets.topic.num.partitions", Integer.toString(INTERNAL_PARTITIONS),
            "offsets.topic.replication.factor", "3");

    private final Random random = new Random(1);
    private final AtomicInteger commits = new AtomicInteger();
    private volatile boolean stopped;

    @Test
    void noTransactionOfEightProducersFailsDuringTwelvePreferredElections() throws Exception {
        noTransactionFailsDuring(12);
    }

    @Tag("long")
    @Test
    void noTransactionOfEightProducersFailsDuringAHundredPreferredElections() throws Exception {
        noTransactionFailsDuring(100);
    }

    private void noTransactionFailsDuring(int elections) throws Exception {
        try (ItCluster nodes = ItCluster.start(3, SETTINGS);
                Admin admin = nodes.admin();
                ExecutorService threads = Executors.newFixedThreadPool(PRODUCERS)) {
            nodes.create(new NewTopic(TOPIC, PARTITIONS, (short) 3).configs(Map.of("min.insync.replicas", "2")));
            List<Future<Integer>> producers = IntStream.range(0, PRODUCERS)
                    .mapToObj(producer -> threads.submit(() -> commitUntilStopped(nodes.bootstrap(), producer)))
                    .toList();
            int moved = 0;
            try {
                awaitCommits(PRODUCERS, producers);
                nodes.awaitIsr(Topic.TRANSACTION_STATE_TOPIC_NAME, 3);
                nodes.awaitIsr(Topic.GROUP_METADATA_TOPIC_NAME, 3);
                for (int election = 1; election <= elections; election++) {
                    moved += elect(
                            admin,
                            election % COORDINATORS_MOVE_EVERY == 0
                                    ? List.of(
                                            TOPIC, Topic.TRANSACTION_STATE_TOPIC_NAME, Topic.GROUP_METADATA_TOPIC_NAME)
                                    : List.of(TOPIC));
                    awaitCommits(1, producers);
                }
            } finally {
                stopped = true;
            }

            List<String> expected = new ArrayList<>();
            for (int producer = 0; producer < PRODUCERS; producer++) {
                int transactions = producers.get(producer).get();
                assertThat(transactions).isPositive();
                for (int transaction = 1; transaction <= transactions; transaction++) {
                    for (int partition = 0; partition < PARTITIONS; partition++) {
                        expected.add(value(producer, transaction, partition));
                    }
                }
                if (sendsOffsets(producer)) {
                    assertThat(committedOffset(admin, name(producer))).isEqualTo(transactions);
                }
            }
            assertThat(CommittedRecords.of(nodes.bootstrap(), TOPIC).stream()
                            .sorted()
                            .toList())
                    .isEqualTo(expected.stream().sorted().toList());
            assertThat(moved).as("changes of leaders").isGreaterThan(elections);
            System.out.printf(
                    "%d elections moved %d leaders; %d transactions with %d records were committed%n",
                    elections, moved, commits.get(), expected.size());
        }
    }

    /** Returns how many transactions it has committed, and throws at the first one that fails. */
    private int commitUntilStopped(String bootstrap, int number) {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of(
                        ProducerConfig.BOOTSTRAP_SERVERS_CONFIG,
                        bootstrap,
                        ProducerConfig.TRANSACTIONAL_ID_CONFIG,
                        name(number)),
                new StringSerializer(),
                new StringSerializer())) {
            producer.initTransactions();
            int transaction = 0;
            while (!stopped) {
                transaction++;
                producer.beginTransaction();
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    var _ = producer.send(
                            new ProducerRecord<>(TOPIC, partition, null, value(number, transaction, partition)));
                }
                if (sendsOffsets(number)) {
                    producer.sendOffsetsToTransaction(
                            Map.of(INPUT, new OffsetAndMetadata(transaction)), new ConsumerGroupMetadata(name(number)));
                }
                producer.commitTransaction();
                commits.incrementAndGet();
            }
            return transaction;
        }
    }

    private void awaitCommits(int more, List<Future<Integer>> producers) throws Exception {
        int target = commits.get() + more;
        Awaitility.await(more + " more transactions")
                .pollInterval(Duration.ofMillis(10))
                .atMost(ItCluster.TIMEOUT)
                .until(() -> commits.get() >= target || producers.stream().anyMatch(Future::isDone));
        for (Future<Integer> producer : producers) {
            if (producer.isDone()) {
                throw new AssertionError("A transaction failed", producer.exceptionNow());
            }
        }
    }

    /**
     * Shuffles the replicas of the topics' partitions, and elects the first of each. Returns how many leaders moved.
     */
    private int elect(Admin admin, List<String> topics) throws Exception {
        Map<TopicPartition, Optional<NewPartitionReassignment>> orders = new HashMap<>();
        for (String topic : topics) {
            for (int partition = 0; partition < (topic.equals(TOPIC) ? PARTITIONS : INTERNAL_PARTITIONS); partition++) {
                List<Integer> replicas = new ArrayList<>(List.of(1, 2, 3));
                Collections.shuffle(replicas, random);
                orders.put(new TopicPartition(topic, partition), Optional.of(new NewPartitionReassignment(replicas)));
            }
        }
        admin.alterPartitionReassignments(orders).all().get();
        return (int) admin.electLeaders(ElectionType.PREFERRED, orders.keySet()).partitions().get().values().stream()
                .filter(Optional::isEmpty)
                .count();
    }

    private static long committedOffset(Admin admin, String group) {
        return Awaitility.await("a stable offset of " + group)
                .atMost(ItCluster.TIMEOUT)
                .ignoreExceptions()
                .until(
                        () -> admin.listConsumerGroupOffsets(
                                        group, new ListConsumerGroupOffsetsOptions().requireStable(true))
                                .partitionsToOffsetAndMetadata()
                                .get()
                                .get(INPUT),
                        Objects::nonNull)
                .offset();
    }

    private static boolean sendsOffsets(int producer) {
        return producer % 2 == 0;
    }

    /** Its transactional id, and its group. */
    private static String name(int producer) {
        return "producer-" + producer;
    }

    private static String value(int producer, int transaction, int partition) {
        return name(producer) + " transaction " + transaction + " partition " + partition;
    }
}
