package io.regent.it.storage;

import static io.regent.it.storage.StoredFiles.regent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** The formats that 1.1.0 added: the epoch floor of a deleted topic, and a listing that shows offloaded records. */
record StoredTopicHistory(StoredNodes nodes) {
    private static final TopicPartition DELETED = new TopicPartition("deleted", 0);
    private static final TopicPartition OFFLOADED = new TopicPartition("offloaded", 0);

    /** The floor that the release has stored for the deleted topic. Without one, a topic begins at epoch 0. */
    private static final int EPOCH_FLOOR = 1;

    /** Writes this data and the transactions to a new cluster in the directory that the argument names. */
    public static void main(String[] arguments) throws Exception {
        try (StoredNodes nodes = new StoredNodes(Path.of(arguments[0]))) {
            StoredTopicHistory history = new StoredTopicHistory(nodes);
            nodes.start(1, Map.of());
            history.createWithTwoSegments(DELETED);
            history.createWithTwoSegments(OFFLOADED);
            new StoredTransactions(nodes).write();
            history.writeEpochFloor();
            history.writeListing();
        }
    }

    private void createWithTwoSegments(TopicPartition partition) throws Exception {
        try (Admin admin = nodes.admin();
                KafkaProducer<String, String> producer = nodes.producer(Map.of())) {
            NewTopic topic = new NewTopic(partition.topic(), 1, (short) 1).configs(Map.of("segment.bytes", "100"));
            admin.createTopics(List.of(topic)).all().get();
            producer.send(new ProducerRecord<>(partition.topic(), "first")).get();
            producer.send(new ProducerRecord<>(partition.topic(), "second")).get();
        }
    }

    private void writeEpochFloor() throws Exception {
        try (Admin admin = nodes.admin()) {
            admin.deleteTopics(List.of(DELETED.topic())).all().get();
        }
        await().atMost(StoredNodes.TIMEOUT)
                .ignoreExceptions()
                .until(() -> nodes.znode("/regent/epoch-floors").path("topics").has(DELETED.topic()));
    }

    private void writeListing() throws IOException {
        regent("backup", "create", "--output=" + file("backup"), "--zookeeper=" + nodes.zooKeeper());
        nodes.stop(1);
        // Kafka deletes an offloaded segment in this way: it keeps the leader epochs and the start offset.
        try (DirectoryStream<Path> firstSegment =
                Files.newDirectoryStream(nodes.file("broker-1/" + OFFLOADED), "00000000000000000000.*")) {
            for (Path file : firstSegment) {
                Files.delete(file);
            }
        }
        regent("backup", "begin", file("backup"), "--execute", "--zookeeper=" + restored());
        Path properties = Files.write(
                nodes.file("listed.properties"),
                List.of(
                        "broker.id=1",
                        "log.dirs=" + file("broker-1"),
                        "zookeeper.connect=" + restored(),
                        "remote.log.storage.system.enable=true"));
        regent("backup", "logs", properties.toString(), "--output=" + file("listing"));
        Files.delete(properties);
    }

    /** Checks that a restore would turn tiering on for one topic. Only the listing shows that need. */
    void verifyListing() {
        assertThat(regent("backup", "restore", file("backup"), file("listing"), "--json", "--zookeeper=" + restored()))
                .containsOnlyOnce("remote.storage.enable=true, since it has offloaded records");
    }

    /** Checks that the deleted topic begins at its floor when it is created again. Broker 1 must be running. */
    void verifyEpochFloor() throws Exception {
        createWithTwoSegments(DELETED);
        assertThat(StoredData.read(nodes.client(Map.of()), DELETED))
                .map(written -> written.leaderEpoch().orElseThrow())
                .containsExactly(EPOCH_FLOOR, EPOCH_FLOOR);
    }

    private String restored() {
        return nodes.zooKeeper() + "/restored";
    }

    private String file(String name) {
        return nodes.file(name).toString();
    }
}
