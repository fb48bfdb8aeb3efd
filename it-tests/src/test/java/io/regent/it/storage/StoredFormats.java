package io.regent.it.storage;

import static io.regent.it.storage.StoredFiles.regent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.regent.admin.backup.BackupFiles;
import io.regent.admin.backup.Listing;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.DefaultRecordBatch;
import org.apache.kafka.common.utils.Utils;

/**
 * Two brokers with the formats that 1.0.0 added. Regent also starts without most of these files, so each check expects
 * a result that only their content can bring about.
 */
record StoredFormats(StoredNodes nodes) {
    /** The cleaner of broker 1 has removed one tombstone, and holds another for the stopped broker 2. */
    private static final TopicPartition COMPACTED = new TopicPartition("compacted", 0);

    /** Broker 2 has the offsets 0 to 4. Broker 1 has 2 to 5, and the last of them in a later leader epoch. */
    private static final TopicPartition TRIMMED = new TopicPartition("trimmed", 0);

    private static final String FORMULA = "=1+1;50%";
    private static final Map<TopicPartition, OffsetAndMetadata> OFFSETS = Map.of(TRIMMED, new OffsetAndMetadata(3));

    /** Nodes report an outage of ZooKeeper from two seconds on. */
    private static final Duration OUTAGE = Duration.ofSeconds(5);

    /** Writes this data and the transactions to a new cluster in the directory that the argument names. */
    public static void main(String[] arguments) throws Exception {
        try (StoredNodes nodes = new StoredNodes(Path.of(arguments[0]))) {
            StoredFormats formats = new StoredFormats(nodes);
            formats.startFirstBroker("0");
            new StoredTransactions(nodes).write();
            nodes.start(2, Map.of());
            try (Admin admin = nodes.admin();
                    KafkaProducer<String, String> producer = nodes.producer(Map.of())) {
                formats.createTopics(admin);
                formats.writeOutages();
                formats.writeLogs(admin, producer);
                formats.writeSavedOffsets(admin);
            }
            formats.writeListings();
        }
    }

    private void startFirstBroker(String minCleanableRatio) {
        nodes.start(
                1,
                Map.of(
                        // After its crash, the broker leads without waiting for the log of broker 2.
                        "regent.leader.recovery.timeout.ms",
                        "500",
                        "log.index.interval.bytes",
                        "1",
                        "log.cleaner.enable",
                        "true",
                        "log.cleaner.backoff.ms",
                        "100",
                        "log.cleaner.dedupe.buffer.size",
                        "2097152",
                        "log.cleaner.min.cleanable.ratio",
                        minCleanableRatio));
    }

    private void createTopics(Admin admin) throws Exception {
        await().atMost(StoredNodes.TIMEOUT)
                .until(() -> admin.describeCluster().nodes().get().size() == 2);
        admin.createTopics(List.of(
                        new NewTopic("alone", Map.of(0, List.of(2))),
                        new NewTopic(TRIMMED.topic(), Map.of(0, List.of(1, 2))),
                        new NewTopic(COMPACTED.topic(), Map.of(0, List.of(1, 2)))
                                .configs(Map.of(
                                        "cleanup.policy",
                                        "compact",
                                        "segment.bytes",
                                        "100",
                                        "delete.retention.ms",
                                        "0"))))
                .all()
                .get();
    }

    private void writeOutages() throws Exception {
        nodes.stop(2);
        nodes.start(2, Map.of());
        await().atMost(StoredNodes.TIMEOUT)
                .until(this::incidents, found -> found.path(0).hasNonNull("ended"));
        nodes.stopZooKeeperFor(OUTAGE);
        JsonNode both = await().atMost(StoredNodes.TIMEOUT).until(this::incidents, found -> found.size() == 2);
        Files.writeString(nodes.file("incidents.json"), both.toPrettyString());
    }

    private void writeLogs(Admin admin, KafkaProducer<String, String> producer) throws Exception {
        for (int i = 0; i < 5; i++) {
            producer.send(new ProducerRecord<>(TRIMMED.topic(), "both")).get();
        }
        writeTombstone(producer, "removed", 1);
        nodes.stop(2);
        writeTombstone(producer, "held", 2);
        producer.send(new ProducerRecord<>(TRIMMED.topic(), "one")).get();
        admin.deleteRecords(Map.of(TRIMMED, RecordsToDelete.beforeOffset(2)))
                .all()
                .get();
    }

    /** Writes further records until the cleaner has noted the tombstone in this line of its checkpoint. */
    private void writeTombstone(KafkaProducer<String, String> producer, String key, int line) throws Exception {
        long offset = producer.send(new ProducerRecord<>(COMPACTED.topic(), key, null))
                .get()
                .offset();
        await().atMost(StoredNodes.TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            producer.send(new ProducerRecord<>(COMPACTED.topic(), "kept", "value"))
                    .get();
            long noted = Long.parseLong(tombstoneCheckpoint(1).get(line));
            assertThat(noted).isPositive().isGreaterThanOrEqualTo(offset).isLessThan(Long.MAX_VALUE);
        });
    }

    private void writeSavedOffsets(Admin admin) throws Exception {
        admin.alterConsumerGroupOffsets(FORMULA, OFFSETS).all().get();
        regent("group", "save", FORMULA, "billing", "--output=" + file("offsets.csv"), bootstrap());
        admin.deleteConsumerGroups(List.of(FORMULA)).all().get();
    }

    private void writeListings() throws IOException {
        regent("backup", "create", "--output=" + file("backup"), "--zookeeper=" + nodes.zooKeeper());
        nodes.stop(1);
        regent("backup", "begin", file("backup"), "--execute", "--zookeeper=" + restored());
        list(1, "listing-1");
        list(2, "listing-2");
    }

    /** Without the measured outage of the restart, its length would be an estimate. */
    void verifyOutages() throws IOException {
        JsonNode released =
                new ObjectMapper().readTree(nodes.file("incidents.json").toFile());
        assertThat(released.findValuesAsText("kind")).containsExactly("zookeeper-outage", "controlled-restart");
        JsonNode current = incidents();
        for (JsonNode incident : released) {
            for (String field : List.of("kind", "began", "ended", "outageMs", "outageEstimated", "outageLasts")) {
                assertThat(current)
                        .filteredOn(each -> each.get("number").equals(incident.get("number")))
                        .map(each -> each.get(field))
                        .as(field)
                        .containsExactly(incident.required(field));
            }
        }
    }

    /** No broker may have started. Only the start offsets and epochs of format 2 show that the loss is two records. */
    void verifyListings() throws IOException {
        JsonNode plan = new ObjectMapper()
                .readTree(regent(
                        "backup",
                        "restore",
                        file("backup"),
                        file("listing-1"),
                        file("listing-2"),
                        "--json",
                        "--zookeeper=" + restored()));
        assertThat(plan.get("differences"))
                .filteredOn(each -> each.get("subject").asText().equals(TRIMMED.toString()))
                .map(each -> each.get("detail").asText())
                .singleElement()
                .asString()
                .contains("broker 2 discards up to 2 records");

        // A restore compares the checksums of listings that different releases may have written.
        Listing released = BackupFiles.readListing(nodes.file("listing-2"));
        assertThat(released.logs())
                .map(Listing.Log::epochs)
                .containsExactlyInAnyOrderElementsOf(list(2, "listing-now").logs().stream()
                        .map(Listing.Log::epochs)
                        .toList());
        assertThat(released.properties()).containsEntry("offsets.topic.num.partitions", "1");
    }

    /**
     * Starts broker 1 as after a crash. A recovery that began before the resume point would find a damaged first batch,
     * and empty the log. Without the snapshots, only the point knows of the open transaction.
     */
    void startAtTheResumePoint() throws Exception {
        Path log = nodes.file("broker-1/ledger-0");
        Files.delete(nodes.file("broker-1/.kafka_cleanshutdown"));
        try (DirectoryStream<Path> snapshots = Files.newDirectoryStream(log, "*.snapshot")) {
            for (Path snapshot : snapshots) {
                Files.delete(snapshot);
            }
        }
        Path segment = log.resolve("00000000000000000000.log");
        long bytes = Files.size(segment);
        invertFirstChecksum(segment);
        // With this ratio, only a stored hold makes the cleaner work.
        startFirstBroker("1");
        assertThat(segment).as("the segment after its recovery").hasSize(bytes);
        invertFirstChecksum(segment);
    }

    private static void invertFirstChecksum(Path segment) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(DefaultRecordBatch.CRC_OFFSET);
            int checksum = file.readInt();
            file.seek(DefaultRecordBatch.CRC_OFFSET);
            file.writeInt(~checksum);
        }
    }

    /** Broker 1 must be running. */
    void verifySavedOffsets() throws Exception {
        assertThat(nodes.file("offsets.csv")).content().contains("text:");
        // The command needs a leader, for which this read waits.
        assertThat(nodes.committedValues(TRIMMED)).containsExactly("both", "both", "both", "one");
        regent("group", "restore", file("offsets.csv"), "--execute", bootstrap());
        try (Admin admin = nodes.admin()) {
            assertThat(admin.listConsumerGroupOffsets(FORMULA)
                            .partitionsToOffsetAndMetadata()
                            .get())
                    .isEqualTo(OFFSETS);
        }
    }

    /** Only broker 1 may be running. Broker 2 returns without its log, and has no cleaner of its own. */
    void verifyTombstones() throws IOException {
        assertThat(compactedKeys()).contains("held").doesNotContain("removed");
        String removedBelow = tombstoneCheckpoint(1).get(1);
        Utils.delete(nodes.file("broker-2/" + COMPACTED).toFile());
        nodes.start(2, Map.of());

        await().atMost(StoredNodes.TIMEOUT)
                .untilAsserted(() -> assertThat(compactedKeys()).containsOnly("kept"));
        assertThat(tombstoneCheckpoint(2).get(1))
                .as("the offset of earlier removals, which a new copy inherits from its leader")
                .isEqualTo(removedBelow);
    }

    private List<String> compactedKeys() {
        return StoredData.read(nodes.client(Map.of()), COMPACTED).stream()
                .map(ConsumerRecord::key)
                .toList();
    }

    private List<String> tombstoneCheckpoint(int broker) throws IOException {
        return Files.readAllLines(nodes.file("broker-" + broker + "/" + COMPACTED + "/tombstone-checkpoint"));
    }

    private JsonNode incidents() throws IOException {
        return new ObjectMapper()
                .readTree(regent("incidents", "--json", "--zookeeper=" + nodes.zooKeeper()))
                .get("incidents");
    }

    private Listing list(int broker, String name) throws IOException {
        Path properties = Files.write(
                nodes.file("listed.properties"),
                List.of(
                        "broker.id=" + broker,
                        "log.dirs=" + file("broker-" + broker),
                        "zookeeper.connect=" + restored(),
                        "offsets.topic.num.partitions=1"));
        regent("backup", "logs", properties.toString(), "--output=" + file(name));
        Files.delete(properties);
        return BackupFiles.readListing(nodes.file(name));
    }

    private String restored() {
        return nodes.zooKeeper() + "/restored";
    }

    private String bootstrap() {
        return "--bootstrap-server=" + nodes.address("PLAINTEXT");
    }

    private String file(String name) {
        return nodes.file(name).toString();
    }
}
