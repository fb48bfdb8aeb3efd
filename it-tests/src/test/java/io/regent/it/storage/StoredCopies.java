package io.regent.it.storage;

import static io.regent.it.storage.StoredFiles.regent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.LogFileUtils;

/**
 * The copies of records that a broker keeps beside a log: a directory {@code previous-copy} and a file
 * {@code outdated-bytes-OFFSET}. The README of {@code stored-by-64696b49d} describes both logs.
 */
record StoredCopies(StoredNodes nodes) {
    private static final TopicPartition COPIED = new TopicPartition("copied", 0);
    private static final TopicPartition OVERLAPPED = new TopicPartition("overlapped", 0);

    /** The number of records in a log. Each of its segments has three. */
    private static final int RECORDS = 9;

    private static final int MIDDLE_SEGMENT = 3;
    private static final String OUTDATED_BYTES = "outdated-bytes-" + MIDDLE_SEGMENT;

    /** Each fetch gets one batch, and a fetch in the leader's active segment first waits for 25 s. */
    private static final Map<String, String> SLOW_FOLLOWER = Map.of(
            "replica.fetch.max.bytes", "1", "replica.fetch.min.bytes", "1000000", "replica.fetch.wait.max.ms", "25000");

    /** Writes this data to a new cluster in the directory that the argument names. */
    public static void main(String[] arguments) throws Exception {
        try (StoredNodes nodes = new StoredNodes(Path.of(arguments[0]))) {
            StoredCopies copies = new StoredCopies(nodes);
            nodes.start(1, Map.of());
            new StoredTransactions(nodes).write();
            // Otherwise the leader ignores the replica.fetch.min.bytes of its slow follower.
            nodes.start(2, Map.of("regent.acks.one.wait.enable", "false"));
            copies.writeLog(COPIED, List.of(2, 1));
            copies.writeLog(OVERLAPPED, List.of(1));
            nodes.stop(1);
            copies.interruptANewCopy();
        }
    }

    private void writeLog(TopicPartition log, List<Integer> replicas) throws Exception {
        try (Admin admin = nodes.admin();
                KafkaProducer<String, String> producer = nodes.producer(Map.of())) {
            NewTopic topic = new NewTopic(log.topic(), Map.of(0, replicas))
                    .configs(Map.of(
                            "cleanup.policy", "compact",
                            "segment.bytes", "250",
                            "unclean.leader.election.enable", "true"));
            admin.createTopics(List.of(topic)).all().get();
            for (String value : valuesFrom(0)) {
                producer.send(new ProducerRecord<>(log.topic(), value, value)).get();
            }
        }
    }

    private void interruptANewCopy() throws IOException {
        Files.delete(segment(COPIED, 0));
        // A directory that was copied twice has a merged segment, and also an old one that the merged one replaced.
        Files.write(
                segment(OVERLAPPED, 0),
                Files.readAllBytes(segment(OVERLAPPED, MIDDLE_SEGMENT)),
                StandardOpenOption.APPEND);
        Files.delete(
                LogFileUtils.offsetIndexFile(directory(OVERLAPPED).toFile(), 0).toPath());
        nodes.start(1, SLOW_FOLLOWER);
        await().atMost(StoredNodes.TIMEOUT)
                .until(() -> Files.exists(previousCopy())
                        && segment(COPIED, 0).toFile().length() > 0);
        nodes.stop(1);
    }

    /** Checks that broker 1 reports and keeps the outdated bytes, and serves each record of that log once. */
    private void verifyOutdatedBytes() {
        await().atMost(StoredNodes.TIMEOUT)
                .untilAsserted(() -> assertThat(regent("health", "--bootstrap-server=" + nodes.address("PLAINTEXT")))
                        .contains(OUTDATED_BYTES));
        assertThat(read(OVERLAPPED, 0)).isEqualTo(valuesFrom(0));
        assertThat(directory(OVERLAPPED).resolve(OUTDATED_BYTES)).isNotEmptyFile();
    }

    /**
     * Starts both brokers. Checks that broker 1 completes its new copy, removes the previous one, and keeps the
     * outdated bytes.
     */
    void verifyNewCopy() {
        assertThat(previousCopy()).isNotEmptyDirectory();
        nodes.start(2, Map.of());
        nodes.start(1, Map.of());
        await().atMost(StoredNodes.TIMEOUT).until(() -> Files.notExists(previousCopy()));
        verifyOutdatedBytes();
        nodes.stop(2);
        assertThat(read(COPIED, 0)).isEqualTo(valuesFrom(0));
    }

    /** Goes back to the previous copy as the guide says, and checks that broker 1 alone serves its records. */
    void verifyPreviousCopy() throws IOException {
        Path kept = Files.move(previousCopy(), nodes.file("kept"));
        Utils.delete(directory(COPIED).toFile());
        Files.move(kept, directory(COPIED));
        nodes.start(1, Map.of("regent.leader.recovery.timeout.ms", "500"));
        assertThat(read(COPIED, MIDDLE_SEGMENT)).isEqualTo(valuesFrom(MIDDLE_SEGMENT));
    }

    private List<String> read(TopicPartition log, long from) {
        List<String> values = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(
                nodes.client(Map.of("fetch.max.wait.ms", "10")), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(log));
            consumer.seek(log, from);
            await("the records of " + log)
                    .atMost(StoredNodes.TIMEOUT)
                    .pollInSameThread()
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
                        return consumer.position(log) >= RECORDS;
                    });
        }
        return values;
    }

    private static List<String> valuesFrom(int offset) {
        return IntStream.range(offset, RECORDS).mapToObj(each -> "v-" + each).toList();
    }

    private Path directory(TopicPartition log) {
        return nodes.file("broker-1").resolve(log.toString());
    }

    private Path previousCopy() {
        return directory(COPIED).resolve("previous-copy");
    }

    private Path segment(TopicPartition log, long offset) {
        return LogFileUtils.logFile(directory(log).toFile(), offset).toPath();
    }
}
