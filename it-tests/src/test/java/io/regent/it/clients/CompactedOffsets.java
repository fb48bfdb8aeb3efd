package io.regent.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.fixtures.CommittedRecords;
import io.regent.it.fixtures.ItCluster;
import io.regent.local.cluster.NodeName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.record.RecordBatch;
import org.awaitility.Awaitility;

/**
 * Lets the brokers' cleaners compact the only partition of {@code __consumer_offsets}, and checks the result in their
 * files.
 */
final class CompactedOffsets {
    private static final TopicPartition PARTITION = new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, 0);

    private CompactedOffsets() {}

    /** Waits until, of all that was written so far, each replica has at most one record for a key and no tombstone. */
    static void compact(ItCluster cluster) throws Exception {
        long end = CommittedRecords.logEnds(cluster.bootstrap(), List.of(PARTITION))
                .get(PARTITION);
        assertThat(recordsBefore(end, cluster, NodeName.broker(1))).anyMatch(record -> !record.hasValue());
        try (Admin admin = cluster.admin()) {
            configure(admin, AlterConfigOp.OpType.SET);
            Awaitility.await("the compaction of " + PARTITION)
                    .atMost(ItCluster.TIMEOUT)
                    .pollInterval(Duration.ofMillis(300))
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .untilAsserted(() -> {
                        // Only a write rolls the active segment.
                        admin.alterConsumerGroupOffsets("filler", Map.of(PARTITION, new OffsetAndMetadata(0)))
                                .all()
                                .get();
                        for (NodeName broker : cluster.local().brokers()) {
                            assertThat(recordsBefore(end, cluster, broker))
                                    .isNotEmpty()
                                    .allMatch(Record::hasValue)
                                    .map(Record::key)
                                    .doesNotHaveDuplicates();
                        }
                    });
            configure(admin, AlterConfigOp.OpType.DELETE);
        }
    }

    private static void configure(Admin admin, AlterConfigOp.OpType operation) throws Exception {
        List<AlterConfigOp> changes = List.of(
                new AlterConfigOp(new ConfigEntry("segment.ms", "100"), operation),
                new AlterConfigOp(new ConfigEntry("min.cleanable.dirty.ratio", "0"), operation),
                new AlterConfigOp(new ConfigEntry("delete.retention.ms", "0"), operation));
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, PARTITION.topic()), changes))
                .all()
                .get();
    }

    private static List<Record> recordsBefore(long end, ItCluster cluster, NodeName broker) throws IOException {
        Path directory = cluster.local().files().logDir(broker, 1).resolve(PARTITION.toString());
        List<Record> records = new ArrayList<>();
        try (DirectoryStream<Path> segments = Files.newDirectoryStream(directory, "*.log")) {
            for (Path segment : segments) {
                for (RecordBatch batch : MemoryRecords.readableRecords(ByteBuffer.wrap(Files.readAllBytes(segment)))
                        .batches()) {
                    if (batch.lastOffset() < end && !batch.isControlBatch()) {
                        batch.forEach(records::add);
                    }
                }
            }
        }
        return records;
    }
}
