package io.regent.it.random;

import static org.apache.kafka.common.internals.Topic.GROUP_METADATA_TOPIC_NAME;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;

/**
 * Keys and offsets that are deleted, and transactions that are aborted, while a broker is away for longer than
 * tombstones and markers are retained. None of them may ever return.
 *
 * <p>Kafka's brokers do not wait for an absent replica. So they get no replica of the topic, and beside them the
 * offsets keep their long retention. Used by the run's thread.
 */
final class DeletedKeys implements AutoCloseable {
    static final String TOPIC = "deleted-keys";

    private static final TopicPartition KEYS = new TopicPartition(TOPIC, 0);
    private static final String GROUP = "deleted-offsets";
    private static final String DOOMED = "doomed";
    private static final int RETENTION_MS = 500;

    /** The cleaner needs one more pass to give a marker its delete horizon, and another to remove it. */
    private static final Duration REMOVAL = Duration.ofMillis(3L * Setup.CLEANER_BACKOFF_MS + RETENTION_MS);

    private static final Map<String, String> QUICK_CLEANING = Map.of(
            "cleanup.policy", "compact",
            "delete.retention.ms", Integer.toString(RETENTION_MS),
            "min.cleanable.dirty.ratio", "0",
            "segment.ms", "500");

    // The group's offsets in these partitions play the same parts as the keys.
    private static final TopicPartition KEPT_OFFSET = Topic.PLAIN.partitions().get(0);
    private static final TopicPartition DELETED_OFFSET =
            Topic.PLAIN.partitions().get(1);
    private static final TopicPartition ABORTED_OFFSET =
            Topic.PLAIN.partitions().get(2);

    private final Admin admin;
    private final Cluster cluster;
    private final Journal journal;
    private final WholeLogs logs;
    private final Map<String, String> values = new TreeMap<>();
    private final Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    private Optional<Producer<String, String>> producer = Optional.empty();
    private int absences;
    private int updates;

    DeletedKeys(Admin admin, Cluster cluster, Journal journal) {
        this.admin = admin;
        this.cluster = cluster;
        this.journal = journal;
        this.logs = new WholeLogs(cluster, journal);
    }

    void create(TopicAdmin topics, Setup setup) throws InterruptedException {
        Map<String, String> settings = new HashMap<>(QUICK_CLEANING);
        settings.put("min.insync.replicas", "1");
        topics.create(new NewTopic(TOPIC, Map.of(0, setup.regents())).configs(settings));
        update();
        if (!setup.withKafka()) {
            topics.configure(GROUP_METADATA_TOPIC_NAME, QUICK_CLEANING);
        }
    }

    /** Writes what will be deleted, and opens the transaction that will be aborted. */
    void beforeAbsence() {
        absences++;
        begin();
        write("kept-" + absences, "kept");
        write("deleted-" + absences, DOOMED);
        writeOffset(DELETED_OFFSET);
        commit();
        values.put("kept-" + absences, "kept");

        begin();
        write("aborted-" + absences, DOOMED);
        writeOffset(ABORTED_OFFSET);
        producer.orElseThrow().flush();
    }

    /** Returns when a cleaner that does not wait for the absent broker has removed the tombstones and markers. */
    void duringAbsence() throws InterruptedException {
        producer.orElseThrow().abortTransaction();
        begin();
        write("deleted-" + absences, null);
        commit();
        journal.require(() -> {
            admin.deleteConsumerGroupOffsets(GROUP, Set.of(DELETED_OFFSET))
                    .all()
                    .get();
            return Optional.empty();
        });

        journal.require(() -> {
            update();
            return logs.read(List.of(KEYS), IsolationLevel.READ_UNCOMMITTED).stream()
                    .filter(record -> record.value() != null && DOOMED.equals(Utils.utf8(record.value())))
                    .findFirst()
                    .map(record -> "the old value of " + Utils.utf8(record.key()) + " is not compacted");
        });
        long startNs = System.nanoTime();
        while (System.nanoTime() - startNs < REMOVAL.toNanos()) {
            update();
            journal.pass(RETENTION_MS);
        }
    }

    /** Checks what the current leader and the current coordinator show. */
    void audit() throws InterruptedException, ExecutionException {
        Map<String, String> shown = new TreeMap<>();
        for (var record : logs.read(List.of(KEYS), IsolationLevel.READ_COMMITTED)) {
            if (record.value() == null) {
                shown.remove(Utils.utf8(record.key()));
            } else {
                shown.put(Utils.utf8(record.key()), Utils.utf8(record.value()));
            }
        }
        assertThat(shown).as("the last values of " + TOPIC).isEqualTo(values);

        var stable = new ListConsumerGroupOffsetsOptions()
                .requireStable(true)
                .timeoutMs(Math.toIntExact(Journal.PROGRESS_TIMEOUT.toMillis()));
        assertThat(admin.listConsumerGroupOffsets(GROUP, stable)
                        .partitionsToOffsetAndMetadata()
                        .get())
                .as("the stable offsets of " + GROUP)
                .isEqualTo(offsets);
    }

    /** Rolls the segments. On a replica that has missed the abort, this also commits the aborted records. */
    private void update() {
        updates++;
        begin();
        write("updates", Integer.toString(updates));
        writeOffset(KEPT_OFFSET);
        commit();
        values.put("updates", Integer.toString(updates));
        offsets.put(KEPT_OFFSET, new OffsetAndMetadata(updates));
    }

    /** Each transaction has its own producer epoch, for the same reason as in {@link Writer}. */
    private void begin() {
        close();
        var profile = new Writer.Profile(0, Writer.Kind.TRANSACTIONAL, "none", 16_384, 0);
        Map<String, String> settings = new HashMap<>(profile.settings());
        settings.put("transactional.id", TOPIC);
        settings.put("max.block.ms", Long.toString(Journal.PROGRESS_TIMEOUT.toMillis()));
        Producer<String, String> next =
                new KafkaProducer<>(cluster.clientSettings(settings), new StringSerializer(), new StringSerializer());
        producer = Optional.of(next);
        next.initTransactions();
        next.beginTransaction();
    }

    private void write(String key, String value) {
        // A failed send makes the commit fail.
        var _ = producer.orElseThrow().send(new ProducerRecord<>(TOPIC, key, value));
    }

    private void writeOffset(TopicPartition partition) {
        producer.orElseThrow()
                .sendOffsetsToTransaction(
                        Map.of(partition, new OffsetAndMetadata(updates)), new ConsumerGroupMetadata(GROUP));
    }

    private void commit() {
        producer.orElseThrow().commitTransaction();
    }

    @Override
    public void close() {
        producer.ifPresent(last -> last.close(Duration.ZERO));
        producer = Optional.empty();
    }
}
