package io.regent.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedCluster;
import io.regent.it.fixtures.MixedLauncher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.internals.Topic;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A replica that has copied many transactions in each fetch gives consumers every committed record, and no aborted one.
 * Broker 1 is the controller and the coordinator. Broker 2 has two disks, and makes the copies.
 */
@Tag("thorough")
class CopiedTransactionsIT {
    /** With values of this size, the history takes several fetches of the default size. */
    private static final int VALUE_BYTES = 4000;

    /** Less than one transaction. */
    private static final int SMALL_FETCH_BYTES = 35_000;

    private static final String NOTE = "too high a stable offset";

    @TempDir
    private static Path directory;

    @AutoClose
    private static MixedCluster mixed;

    private static ItCluster cluster;

    @BeforeAll
    static void startCluster() throws Exception {
        Map<String, String> settings = Map.of("min.insync.replicas", "1", "transaction.state.log.num.partitions", "1");
        mixed = MixedCluster.startWithController(1, 2, new MixedLauncher(), settings, nodes -> {
            nodes.configure(2, "log.dirs=" + directory.resolve("first") + "," + directory.resolve("second"));
            nodes.startZooKeeper();
        });
        cluster = mixed.nodes();
        cluster.create(ItCluster.placed(Topic.TRANSACTION_STATE_TOPIC_NAME, List.of(List.of(1))));
    }

    @BeforeEach
    void startStoppedBrokers() {
        mixed.launcher().regent(2);
        cluster.restore();
    }

    @Test
    void aFollowerThatHasCaughtUpAndLeadsServesExactlyTheCommittedRecords() throws Exception {
        AbortedTransactions history = writeWithoutTheFollower("caught-up");

        catchUp(history);
        cluster.electPreferredLeaders(history.topic());

        verifyConsumers(history);
        verifyIndex(history);
    }

    @Test
    void aNewReplicaServesExactlyTheCommittedRecords() throws Exception {
        AbortedTransactions history = create("copied", 1);
        history.write(VALUE_BYTES);

        cluster.reassign(history.topic(), List.of(List.of(2)));
        cluster.awaitReassigned(history.topic(), List.of(List.of(2)));

        verifyConsumers(history);
        verifyIndex(history);
    }

    @Test
    void aReplicaThatHasMovedToAnotherDiskServesExactlyTheCommittedRecords() throws Exception {
        AbortedTransactions history = create("moved", 2);
        history.write(VALUE_BYTES);
        TopicPartitionReplica replica = new TopicPartitionReplica(history.topic(), 0, 2);
        String target = directory
                .resolve(logOf(history).getParent().endsWith("first") ? "second" : "first")
                .toString();

        try (Admin admin = cluster.admin()) {
            admin.alterReplicaLogDirs(Map.of(replica, target)).all().get();
            await().atMost(ItCluster.TIMEOUT)
                    .until(() -> target.equals(admin.describeReplicaLogDirs(List.of(replica))
                            .all()
                            .get()
                            .get(replica)
                            .getCurrentReplicaLogDir()));
        }

        verifyConsumers(history);
        verifyIndex(history);
    }

    @Test
    void regentServesExactlyTheCommittedRecordsFromTheWrongIndexOfAKafkaFollower() throws Exception {
        AbortedTransactions history = writeWithoutTheFollower("inherited");
        mixed.launcher().kafka("kafka-3.9", 2);
        catchUp(history);
        cluster.shutDown(2);

        mixed.launcher().regent(2);
        catchUp(history);
        cluster.electPreferredLeaders(history.topic());

        assertThat(AbortedTransactions.wrongEntries(logOf(history))).isNotEmpty();
        verifyConsumers(history);
        assertThat(dump(history)).contains(NOTE, "Sound");
    }

    private static AbortedTransactions create(String topic, Integer... replicas) throws Exception {
        cluster.create(ItCluster.placed(topic, List.of(List.of(replicas))));
        return new AbortedTransactions("127.0.0.1:" + cluster.portOf(1), topic);
    }

    private static AbortedTransactions writeWithoutTheFollower(String topic) throws Exception {
        AbortedTransactions history = create(topic, 2, 1);
        cluster.shutDown(2);
        cluster.awaitIsr(topic, 1);
        history.write(VALUE_BYTES);
        return history;
    }

    private static void catchUp(AbortedTransactions history) {
        cluster.startSupervised(2);
        cluster.awaitIsr(history.topic(), 2);
    }

    private static void verifyConsumers(AbortedTransactions history) {
        cluster.awaitMetadata(
                "broker 2 leads",
                history.topic(),
                partitions -> partitions.stream().anyMatch(partition -> partition.leaderId.orElse(-1) == 2));
        history.verify(ConsumerConfig.DEFAULT_MAX_PARTITION_FETCH_BYTES);
        history.verify(SMALL_FETCH_BYTES);
    }

    /** Checks that the index itself is right, because Kafka or an older release may serve it later. */
    private static void verifyIndex(AbortedTransactions history) throws IOException {
        assertThat(AbortedTransactions.wrongEntries(logOf(history))).isEmpty();
        assertThat(dump(history)).doesNotContain(NOTE);
    }

    private static String dump(AbortedTransactions history) {
        return StoredFiles.regent("dump", logOf(history).toString(), "--summary");
    }

    private static Path logOf(AbortedTransactions history) {
        Path first = directory.resolve("first/" + history.partition());
        return Files.exists(first) ? first : directory.resolve("second/" + history.partition());
    }
}
