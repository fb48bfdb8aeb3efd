package io.regent.it.storage.mishap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.Settings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.serialization.StringSerializer;

/** Creates the topics of a scene, and gives all of them their {@link Content} side by side. */
record Filling(ItCluster cluster, Admin admin, List<RowTopic> topics) {
    /** The value of a record that the group has consumed, and must not receive again. */
    static final String CONSUMED = "consumed";

    private static final String CLEANER_LAG = "min.compaction.lag.ms";
    private static final String ONE_DAY_MS = "86400000";

    /** A segment of this size holds three commits, whose size differs between the products. */
    private static final String OFFSETS_SEGMENT_BYTES = "465";

    void run() throws Exception {
        create();
        writeRecords();
        for (RowTopic topic : those(content -> content == Content.OFFSETS)) {
            for (int partition = 0; partition < Content.COMMITS; partition++) {
                commit(admin, topic, partition).get();
            }
        }
        for (RowTopic topic : those(content -> content == Content.TRIMMED)) {
            trim(topic);
        }
        compact(those(Content::isCompacted));
        for (RowTopic topic : topics) {
            for (int broker : topic.brokers()) {
                await(topic.name() + " is whole on broker " + broker)
                        .atMost(ItCluster.TIMEOUT)
                        .until(() -> topic.isWholeOn(broker));
                assertThat(topic.on(broker).segments())
                        .as("the segments of " + topic.name())
                        .hasSize(
                                switch (topic.content()) {
                                    case FRAGMENTED -> Content.BATCHES;
                                    case TRIMMED, MERGED -> 3;
                                    default -> 5;
                                });
            }
        }
    }

    /** Commits that the row's group has consumed the first record of a partition. */
    static Future<Void> commit(Admin admin, RowTopic topic, int partition) {
        return admin.alterConsumerGroupOffsets(
                        topic.group(), Map.of(new TopicPartition(topic.name(), partition), new OffsetAndMetadata(1)))
                .all();
    }

    private List<RowTopic> those(Predicate<Content> wanted) {
        return topics.stream().filter(topic -> wanted.test(topic.content())).toList();
    }

    private void create() throws Exception {
        List<NewTopic> all =
                new ArrayList<>(topics.stream().map(Filling::definitionOf).toList());
        those(content -> content == Content.OFFSETS).stream()
                .findFirst()
                .ifPresent(topic -> all.add(ItCluster.placed(
                                Topic.GROUP_METADATA_TOPIC_NAME,
                                Collections.nCopies(RowTopic.OFFSETS_PARTITIONS, topic.brokers()))
                        .configs(Map.of(
                                "cleanup.policy",
                                "compact",
                                "segment.bytes",
                                OFFSETS_SEGMENT_BYTES,
                                CLEANER_LAG,
                                ONE_DAY_MS))));
        admin.createTopics(all).all().get();
        for (NewTopic topic : all) {
            cluster.awaitMetadata(
                    topic.name() + " has leaders",
                    topic.name(),
                    partitions ->
                            !partitions.isEmpty() && partitions.stream().allMatch(each -> each.leaderId.isPresent()));
        }
    }

    private static NewTopic definitionOf(RowTopic topic) {
        Content content = topic.content();
        int minInSync = Math.min(topic.row().replicas(), topic.row().scene().minInSyncReplicas());
        return ItCluster.placed(topic.name(), Collections.nCopies(content.partitions(), topic.brokers()))
                .configs(Map.ofEntries(
                        Map.entry("cleanup.policy", content.isCompacted() ? "compact" : "delete"),
                        Map.entry("segment.bytes", Integer.toString(content.segmentBytes())),
                        Map.entry("min.insync.replicas", Integer.toString(minInSync)),
                        Map.entry("min.cleanable.dirty.ratio", "0.01"),
                        Map.entry(CLEANER_LAG, ONE_DAY_MS)));
    }

    /** Writes one batch at a time to each topic, so that followers roll their segments where the leader does. */
    private void writeRecords() throws Exception {
        List<RowTopic> transactional = those(content -> content == Content.TRANSACTIONAL);
        List<RowTopic> others = those(content -> content != Content.TRANSACTIONAL && content != Content.OFFSETS);
        try (var producer = producer(Map.of())) {
            for (int batch = 0; batch < Content.BATCHES; batch++) {
                writeBatch(producer, others, batch);
                if (batch + 1 == Content.BATCHES / 2) {
                    takeOlderCopies(others);
                }
            }
            for (RowTopic topic : those(content -> content == Content.OFFSETS)) {
                for (int partition = 0; partition < Content.COMMITS; partition++) {
                    var unusedFirst = producer.send(new ProducerRecord<>(topic.name(), partition, null, CONSUMED));
                    var unusedSecond = producer.send(new ProducerRecord<>(
                            topic.name(), partition, null, topic.content().valueOf(partition)));
                }
            }
        }
        if (!transactional.isEmpty()) {
            writeTransactions(transactional);
        }
    }

    private void writeTransactions(List<RowTopic> targets) throws Exception {
        try (var producer = producer(Map.of("transactional.id", "filling"))) {
            producer.initTransactions();
            for (int first = 0; first < Content.BATCHES; first += Content.TRANSACTION_BATCHES) {
                producer.beginTransaction();
                for (int batch = first;
                        batch < Math.min(first + Content.TRANSACTION_BATCHES, Content.BATCHES);
                        batch++) {
                    writeBatch(producer, targets, batch);
                }
                if (Content.isAborted(first / Content.TRANSACTION_BATCHES)) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
        }
        // The coordinator accepts the next producer only once the last markers are written.
        try (var next = producer(Map.of("transactional.id", "filling"))) {
            next.initTransactions();
        }
    }

    private static void writeBatch(KafkaProducer<String, String> producer, List<RowTopic> targets, int batch)
            throws Exception {
        List<Future<?>> sends = new ArrayList<>();
        for (RowTopic topic : targets) {
            IntStream.range(batch * Content.BATCH_RECORDS, (batch + 1) * Content.BATCH_RECORDS)
                    .mapToObj(record -> new ProducerRecord<>(
                            topic.name(),
                            0,
                            topic.content().keyOf(record),
                            topic.content().valueOf(record)))
                    .forEach(record -> sends.add(producer.send(record)));
        }
        producer.flush();
        for (Future<?> send : sends) {
            send.get();
        }
    }

    private KafkaProducer<String, String> producer(Map<String, String> more) {
        Map<String, String> wholeBatches =
                Map.of("linger.ms", "60000", "batch.size", "262144", "retry.backoff.ms", "20");
        return new KafkaProducer<>(
                Map.<String, Object>copyOf(Settings.merged(cluster.clientSettings(), wholeBatches, more)),
                new StringSerializer(),
                new StringSerializer());
    }

    private static void takeOlderCopies(List<RowTopic> targets) throws IOException {
        for (RowTopic topic : targets) {
            for (int broker : topic.brokers()) {
                topic.on(broker).takeOlderCopy();
            }
        }
    }

    private void trim(RowTopic topic) throws Exception {
        admin.deleteRecords(Map.of(topic.edited(), RecordsToDelete.beforeOffset(Content.TRIMMED_RECORDS)))
                .all()
                .get();
        awaitGone(topic, Content.TRIMMED_RECORDS - 1);
    }

    private void compact(List<RowTopic> targets) throws Exception {
        for (RowTopic topic : targets) {
            int segmentBytes = topic.content().segmentBytes() * (topic.content() == Content.MERGED ? 2 : 1);
            List<AlterConfigOp> changes = List.of(
                    new AlterConfigOp(new ConfigEntry(CLEANER_LAG, "0"), AlterConfigOp.OpType.SET),
                    new AlterConfigOp(
                            new ConfigEntry("segment.bytes", Integer.toString(segmentBytes)),
                            AlterConfigOp.OpType.SET));
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()), changes))
                    .all()
                    .get();
        }
        // This is the last record that a later one in a closed segment replaces.
        targets.forEach(topic -> awaitGone(topic, 380));
    }

    private static void awaitGone(RowTopic topic, int record) {
        for (int broker : topic.brokers()) {
            await("record " + record + " of " + topic.name() + " has left broker " + broker)
                    .atMost(ItCluster.TIMEOUT)
                    .until(() ->
                            !topic.on(broker).text().contains(topic.content().valueOf(record)));
        }
    }
}
