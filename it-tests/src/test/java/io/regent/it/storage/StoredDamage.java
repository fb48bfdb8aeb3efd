package io.regent.it.storage;

import static io.regent.it.storage.StoredFiles.regent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.regent.admin.backup.BackupFiles;
import io.regent.broker.log.directory.OffsetCheckpointFile;
import io.regent.broker.log.files.CheckedLines;
import io.regent.broker.log.files.DamageNotes;
import io.regent.broker.log.files.LogListing;
import io.regent.cli.Main;
import io.regent.metadata.znode.IncidentsZnode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.storage.internals.log.LogFileUtils;

/**
 * The formats that 1.2.0 added, and the logs that it leaves after damage. The README of {@code stored-by-4e4174fb}
 * describes each log.
 */
record StoredDamage(StoredNodes nodes) {
    private static final TopicPartition COMPACTED = new TopicPartition("compacted", 0);
    private static final TopicPartition DISCARDED = new TopicPartition("discarded", 0);
    private static final TopicPartition DOUBTFUL = new TopicPartition("doubtful", 0);
    private static final TopicPartition FLIPPED = new TopicPartition("flipped", 0);
    private static final TopicPartition MISSING = new TopicPartition("missing", 0);
    private static final TopicPartition TRIMMED = new TopicPartition("trimmed", 0);

    /**
     * The log in which the stored pass of the scan has stopped. Its name follows those of the damaged logs, so the rest
     * of that pass cannot find their damage again.
     */
    private static final TopicPartition PADDING = new TopicPartition("padding", 0);

    /** The number of records in a numbered log. Each of its segments has three. */
    private static final int RECORDS = 9;

    private static final int MIDDLE_SEGMENT = 3;
    private static final int LAST_SEGMENT = 6;
    private static final int FLIPPED_OFFSET = 4;
    private static final String SCAN_RATE = "regent.log.scan.bytes.per.second";
    private static final Map<String, String> SCANNING = Map.of(SCAN_RATE, "4194304");

    /** Writes this data to a new cluster in the directory that the argument names. */
    public static void main(String[] arguments) throws Exception {
        try (StoredNodes nodes = new StoredNodes(Path.of(arguments[0]))) {
            StoredDamage damage = new StoredDamage(nodes);
            damage.writeLogs();
            damage.damageLogs();
            damage.scanUntilThePadding();
            damage.giveUpARangeAndDeleteThePadding();
            damage.writeListing();
        }
    }

    private void writeLogs() throws Exception {
        nodes.start(1, Map.of(SCAN_RATE, "0", "log.cleaner.enable", "true", "log.cleaner.backoff.ms", "100"));
        try (Admin admin = nodes.admin();
                KafkaProducer<String, String> producer = nodes.producer(Map.of())) {
            for (TopicPartition log : List.of(DISCARDED, FLIPPED, MISSING, TRIMMED)) {
                writeNumberedLog(admin, producer, log);
            }
            writeAbortedTransaction(admin);
            // A start would rebuild the transaction index of the active segment, so this record rolls it.
            producer.send(new ProducerRecord<>(DOUBTFUL.topic(), "x".repeat(150)))
                    .get();
            admin.deleteRecords(Map.of(TRIMMED, RecordsToDelete.beforeOffset(1)))
                    .all()
                    .get();
            writeRemovedTombstone(admin, producer);
            // The scan stores its progress only after 16 MiB.
            create(admin, PADDING, Map.of("segment.bytes", "1000000"));
            for (int i = 0; i < 30; i++) {
                producer.send(new ProducerRecord<>(PADDING.topic(), "x".repeat(900_000)))
                        .get();
            }
        }
        nodes.stop(1);
    }

    private static void create(Admin admin, TopicPartition log, Map<String, String> configs) throws Exception {
        admin.createTopics(List.of(new NewTopic(log.topic(), 1, (short) 1).configs(configs)))
                .all()
                .get();
    }

    private static void writeNumberedLog(Admin admin, KafkaProducer<String, String> producer, TopicPartition log)
            throws Exception {
        create(admin, log, Map.of("segment.bytes", "250", "index.interval.bytes", "1"));
        for (int offset = 0; offset < RECORDS; offset++) {
            producer.send(new ProducerRecord<>(log.topic(), valueAt(offset))).get();
        }
    }

    private void writeAbortedTransaction(Admin admin) throws Exception {
        try (KafkaProducer<String, String> producer = nodes.producer(Map.of("transactional.id", "aborting"))) {
            producer.initTransactions();
            producer.beginTransaction();
            writeNumberedLog(admin, producer, DOUBTFUL);
            producer.abortTransaction();
        }
        await().atMost(StoredNodes.TIMEOUT).until(() -> Files.exists(transactionIndex()));
    }

    private void writeRemovedTombstone(Admin admin, KafkaProducer<String, String> producer) throws Exception {
        create(
                admin,
                COMPACTED,
                Map.of(
                        "cleanup.policy",
                        "compact",
                        "segment.bytes",
                        "100",
                        "delete.retention.ms",
                        "0",
                        "min.cleanable.dirty.ratio",
                        "0"));
        producer.send(new ProducerRecord<>(COMPACTED.topic(), "removed", null)).get();
        await().atMost(StoredNodes.TIMEOUT).until(() -> {
            producer.send(new ProducerRecord<>(COMPACTED.topic(), "kept", "value"))
                    .get();
            return Files.exists(file(COMPACTED, "tombstone-checkpoint"));
        });
    }

    private void damageLogs() throws IOException {
        for (TopicPartition log : List.of(DISCARDED, DOUBTFUL, FLIPPED)) {
            byte[] bytes = Files.readAllBytes(middleSegment(log));
            bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf(valueAt(FLIPPED_OFFSET))] ^= 1;
            Files.write(middleSegment(log), bytes);
        }
        Files.delete(transactionIndex());
        Files.delete(middleSegment(MISSING));
    }

    private void scanUntilThePadding() {
        nodes.start(1, SCANNING);
        await().atMost(StoredNodes.TIMEOUT).until(() -> Files.exists(scanProgress()));
        nodes.stop(1);
    }

    private void giveUpARangeAndDeleteThePadding() throws Exception {
        nodes.start(1, Map.of(SCAN_RATE, "0", "log.segment.delete.delay.ms", "0"));
        nodes.configureFirstBroker("regent.log.discard.ranges", flippedRange(DISCARDED));
        await().atMost(StoredNodes.TIMEOUT).until(() -> Files.notExists(file(DISCARDED, "damage-notes")));
        nodes.configureFirstBroker("regent.log.discard.ranges", "");
        try (Admin admin = nodes.admin()) {
            admin.deleteTopics(List.of(PADDING.topic())).all().get();
        }
        await().atMost(StoredNodes.TIMEOUT).until(() -> {
            try (Stream<Path> logs = Files.list(logDir())) {
                return logs.noneMatch(log -> log.toString().contains(PADDING.toString()));
            }
        });
    }

    private void writeListing() throws IOException {
        regent("backup", "create", "--output=" + nodes.file("backup"), "--zookeeper=" + nodes.zooKeeper());
        nodes.stop(1);
        regent("backup", "begin", nodes.file("backup").toString(), "--execute", "--zookeeper=" + restored());
        Path properties = Files.write(
                nodes.file("listed.properties"),
                List.of("broker.id=1", "log.dirs=" + logDir(), "zookeeper.connect=" + restored()));
        regent("backup", "logs", properties.toString(), "--output=" + nodes.file("listing"));
        Files.delete(properties);
    }

    /** Checks that the outages which were found at a start keep that mark when the incidents are stored again. */
    void verifyIncidents() throws Exception {
        ObjectMapper json = new ObjectMapper();
        JsonNode released = nodes.znode(IncidentsZnode.PATH);
        JsonNode rewritten =
                json.readTree(IncidentsZnode.encode(IncidentsZnode.decode(json.writeValueAsBytes(released))));
        assertThat(rewritten.findValues("found_at_start"))
                .isNotEmpty()
                .isEqualTo(released.findValues("found_at_start"));
    }

    /** Checks that a restore accepts the listing, which says that the broker has no identity in ZooKeeper. */
    void verifyListing() {
        Path listing = nodes.file("listing");
        assertThat(BackupFiles.readListing(listing).properties()).containsEntry("zookeeper.identities", "");
        regent(
                "backup",
                "restore",
                nodes.file("backup").toString(),
                listing.toString(),
                "--json",
                "--zookeeper=" + restored());
    }

    /** Checks the files as the release has left them. No broker may have started. */
    void verifyFiles() throws Exception {
        for (Path checkpoint : List.of(
                logDir().resolve(OffsetCheckpointFile.LOG_START),
                logDir().resolve(OffsetCheckpointFile.CLEANER),
                file(TRIMMED, "leader-epoch-checkpoint"))) {
            assertThat(Files.readAllLines(checkpoint).stream().skip(2))
                    .as("the entries of %s", checkpoint)
                    .isNotEmpty()
                    .allMatch(CheckedLines::hasRightChecksum);
        }
        // A broker would report this doubt even without the note, because it verifies the index again.
        LogListing doubtful =
                LogListing.of(logDir().resolve(DOUBTFUL.toString()).toFile());
        assertThat(DamageNotes.read(doubtful).doubtfulTransactions()).hasValue(0);
        assertThat(middleSegment(MISSING)).isEmptyFile();
        assertThat(file(DISCARDED, "discarded-bytes-4-4")).isNotEmptyFile();
        SoundLogs.assertSound(logDir(), DISCARDED.toString());
    }

    /** Starts broker 1, and checks what it reports, serves and keeps. */
    void verifyBroker() throws IOException {
        String tombstones = Files.readString(file(COMPACTED, "tombstone-checkpoint"));
        nodes.start(1, SCANNING);

        // Only the notes can lead the broker to this damage, because no client has read the logs yet.
        await().atMost(StoredNodes.TIMEOUT)
                .untilAsserted(() -> assertThat(health())
                        .contains(flippedRange(FLIPPED), flippedRange(DOUBTFUL), DOUBTFUL + ":0-end")
                        .doesNotContain(DISCARDED.toString()));
        verifyRecordsAround(FLIPPED, FLIPPED_OFFSET, FLIPPED_OFFSET + 1);
        // The broker may either report the missing range or give it up, so nothing reads within it.
        verifyRecordsAround(MISSING, MIDDLE_SEGMENT, LAST_SEGMENT);
        assertThat(values(DISCARDED)).isEqualTo(valuesWithout(FLIPPED_OFFSET, FLIPPED_OFFSET + 1));
        assertThat(values(TRIMMED)).isEqualTo(valuesWithout(0, 1));
        // A broker deletes this file if its checksum is wrong.
        assertThat(file(COMPACTED, "tombstone-checkpoint")).hasContent(tombstones);
        // A pass over so few bytes is recorded only if it continues a stored one.
        await().atMost(StoredNodes.TIMEOUT)
                .untilAsserted(() -> assertThat(scanProgress()).content().contains("finished"));
    }

    /** Checks that the log starts at 0, and has all records before and behind a gap. The gap's end is exclusive. */
    private void verifyRecordsAround(TopicPartition log, long gapStart, long gapEnd) {
        try (var consumer = new KafkaConsumer<>(
                nodes.client(Map.of("fetch.max.wait.ms", "10")), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(log));
            assertThat(consumer.beginningOffsets(List.of(log))).containsEntry(log, 0L);
            List<String> values = new ArrayList<>(read(consumer, log, 0, gapStart));
            values.addAll(read(consumer, log, gapEnd, RECORDS));
            assertThat(values).as("the records of %s", log).isEqualTo(valuesWithout(gapStart, gapEnd));
        }
    }

    private static List<String> read(KafkaConsumer<String, String> consumer, TopicPartition log, long from, long end) {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        consumer.seek(log, from);
        await().atMost(StoredNodes.TIMEOUT).pollInSameThread().until(() -> {
            consumer.poll(Duration.ofMillis(100)).forEach(records::add);
            return consumer.position(log) >= end;
        });
        return records.stream()
                .filter(each -> each.offset() < end)
                .map(ConsumerRecord::value)
                .toList();
    }

    private List<String> values(TopicPartition log) {
        return StoredData.read(nodes.client(Map.of()), log).stream()
                .map(ConsumerRecord::value)
                .toList();
    }

    private static List<String> valuesWithout(long gapStart, long gapEnd) {
        return LongStream.range(0, RECORDS)
                .filter(offset -> offset < gapStart || offset >= gapEnd)
                .mapToObj(StoredDamage::valueAt)
                .toList();
    }

    private static String valueAt(long offset) {
        return "value-" + offset;
    }

    private static String flippedRange(TopicPartition log) {
        return log + ":" + FLIPPED_OFFSET + "-" + FLIPPED_OFFSET;
    }

    /** Returns the output of {@code regent health}, which must find the cluster unhealthy. */
    private String health() {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        String[] command = {"health", "--bootstrap-server=" + nodes.address("PLAINTEXT")};
        assertThat(Main.run(command, out, out)).as("%s", text).isOne();
        return text.toString();
    }

    private String restored() {
        return nodes.zooKeeper() + "/restored";
    }

    private Path logDir() {
        return nodes.file("broker-1");
    }

    private Path scanProgress() {
        return logDir().resolve("scan-progress");
    }

    private Path file(TopicPartition log, String name) {
        return logDir().resolve(log.toString()).resolve(name);
    }

    private Path middleSegment(TopicPartition log) {
        return file(log, LogFileUtils.filenamePrefixFromOffset(MIDDLE_SEGMENT) + ".log");
    }

    private Path transactionIndex() {
        return file(DOUBTFUL, LogFileUtils.filenamePrefixFromOffset(RECORDS) + ".txnindex");
    }
}
