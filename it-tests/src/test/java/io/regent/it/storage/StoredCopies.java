package io.regent.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.admin.disk.DurableFiles;
import io.regent.it.fixtures.Commands;
import io.regent.it.fixtures.DiscardCommands;
import io.regent.it.fixtures.Guide;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.storage.internals.log.LogFileUtils;

/**
 * The copies of records that release 1.3.0 keeps beside a log: a directory {@code previous-copy} and a file
 * {@code outdated-bytes-OFFSET}. The README of {@code stored-by-64696b49d} describes both logs.
 */
record StoredCopies(StoredNodes nodes) {
    private static final TopicPartition COPIED = new TopicPartition("copied", 0);
    private static final TopicPartition OVERLAPPED = new TopicPartition("overlapped", 0);

    /** The number of records in a log. Each of its segments has three. */
    private static final int RECORDS = 9;

    /** The number of records that the interrupted copy has. */
    private static final int COPIED_RECORDS = 7;

    private static final int MIDDLE_SEGMENT = 3;
    private static final String OUTDATED_BYTES = "outdated-bytes-" + MIDDLE_SEGMENT;

    /** Each fetch gets one batch, and a fetch in the leader's active segment first waits for 25 s. */
    private static final Map<String, String> SLOW_FOLLOWER = Map.of(
            "replica.fetch.max.bytes", "1", "replica.fetch.min.bytes", "1000000", "replica.fetch.wait.max.ms", "25000");

    /** Writes this data to a new cluster in the directory that the argument names. It needs the jars of 1.3.0. */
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
        awaitFinding(OUTDATED_BYTES);
        assertThat(read(OVERLAPPED, 0)).isEqualTo(valuesFrom(0));
        assertThat(directory(OVERLAPPED).resolve(OUTDATED_BYTES)).isNotEmptyFile();
    }

    /**
     * Starts both brokers. Checks that broker 1 completes its new copy, and keeps and reports the previous copy and the
     * outdated bytes.
     */
    void verifyNewCopy() throws IOException {
        Map<Path, String> stored = previousFiles();
        nodes.start(2, Map.of());
        nodes.start(1, Map.of());
        await().atMost(StoredNodes.TIMEOUT).ignoreExceptions().until(this::hasTwoInSyncReplicas);
        verifyOutdatedBytes();
        nodes.stop(2);
        assertThat(read(COPIED, 0)).isEqualTo(valuesFrom(0));
        awaitFinding("previous-copy", COPIED.topic());
        assertThat(previousFiles()).isNotEmpty().isEqualTo(stored);
    }

    private boolean hasTwoInSyncReplicas() throws Exception {
        try (Admin admin = nodes.admin()) {
            var topic = admin.describeTopics(List.of(COPIED.topic()))
                    .allTopicNames()
                    .get()
                    .get(COPIED.topic());
            return topic.partitions().getFirst().isr().size() == 2;
        }
    }

    /**
     * Starts only broker 1, which must not merge the previous copy into its incomplete log. Then goes back to that copy
     * as the guide says, and checks that the broker serves its records.
     */
    void verifyPreviousCopy() throws Exception {
        Map<Path, String> stored = previousFiles();
        Map<String, String> alone = Map.of("regent.leader.recovery.timeout.ms", "500");
        nodes.start(1, alone);
        awaitFinding("previous-copy", COPIED.topic());
        await().atMost(StoredNodes.TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(nodes.committedValues(COPIED))
                        .isEqualTo(valuesFrom(0).subList(0, COPIED_RECORDS)));
        nodes.stop(1);
        assertThat(previousFiles()).isNotEmpty().isEqualTo(stored);

        String steps = Guide.read("damage")
                .block("previous-copy")
                .replace("/var/lib/regent/data/orders-0", directory(COPIED).toString())
                .replace(
                        "/var/lib/regent/orders-0",
                        nodes.file(COPIED.toString()).toString());
        assertThat(new ProcessBuilder("sh", "-ec", steps).start().waitFor())
                .as(steps)
                .isZero();
        nodes.start(1, alone);

        assertThat(read(COPIED, MIDDLE_SEGMENT)).isEqualTo(valuesFrom(MIDDLE_SEGMENT));
        // The previous copy still lacks the segment for which 1.3.0 began the new one.
        awaitFinding(COPIED + ":0-2", DiscardCommands.READERS_WAIT);
        DiscardCommands.runPrinted(nodes.address("PLAINTEXT"));
        assertThat(read(COPIED, 0)).isEqualTo(valuesFrom(MIDDLE_SEGMENT));
    }

    /** Waits until one line of {@code regent health} has all these parts. */
    private void awaitFinding(String... parts) {
        await().atMost(StoredNodes.TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> assertThat(Commands.run("health", "-b", nodes.address("PLAINTEXT"))
                                .output()
                                .lines())
                        .anySatisfy(line -> assertThat(line).contains(parts)));
    }

    /** Returns the bytes of each file in the previous copy. */
    private Map<Path, String> previousFiles() throws IOException {
        Map<Path, String> files = new TreeMap<>();
        for (Path file : DurableFiles.list(previousCopy())) {
            files.put(file, Files.readString(file, StandardCharsets.ISO_8859_1));
        }
        return files;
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
