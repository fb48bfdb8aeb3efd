package io.regent.it.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.fixtures.CommittedRecords;
import io.regent.it.fixtures.ItCluster;
import io.regent.local.cluster.NodeName;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The oldest accepted Kafka applies the dynamic defaults although they have four times the threads of the old file. */
@Tag("long")
class MigrateThreadCountsIT {
    private static final int CONTROLLER = 3001;
    private static final String KEPT = "kept";
    private static final TopicPartition EXPIRING = new TopicPartition("expiring", 0);

    @TempDir
    private Path directory;

    @AutoClose
    private ItCluster cluster;

    @AutoClose
    private OneStop migration;

    @Test
    void anUnlimitedDynamicRetentionKeepsOldRecordsEvenWithoutASnapshot() throws Exception {
        cluster = ItCluster.start(
                1,
                Map.of("num.io.threads", "2", "num.replica.fetchers", "1", "log.retention.check.interval.ms", "500"));
        setDefault("log.retention.ms", -1);
        for (int factor : List.of(2, 4)) {
            setDefault("num.replica.fetchers", factor);
            setDefault("num.io.threads", 2 * factor);
        }
        cluster.create(new NewTopic(KEPT, 1, (short) 1));
        cluster.create(new NewTopic(EXPIRING.topic(), 1, (short) 1).configs(Map.of("retention.ms", "1")));
        writeOldRecord(KEPT);

        migrate();
        // The second pass shows that the first has visited all logs.
        awaitRetention();
        awaitRetention();

        assertThat(CommittedRecords.of(cluster.bootstrap(), KEPT)).containsExactly("old");
        assertThat(cluster.logOf(1) + Files.readString(directory.resolve("controller-" + CONTROLLER + ".log")))
                .doesNotContain("could not be applied");
    }

    private void migrate() throws Exception {
        cluster.shutDown(1);
        migration = new OneStop(cluster, directory, List.of(), List.of(CONTROLLER)).to(OneStop.OLDEST_KAFKA);
        migration.export().succeeded();
        for (int node : migration.nodes()) {
            assertThat(migration.applyWithTrial(node).succeeded()).doesNotContain("not-checked");
        }
        // Without its snapshot, the broker gets the defaults as a change at run time, shortly after it opens its logs.
        Utils.delete(cluster.local()
                .files()
                .logDir(NodeName.broker(1), 1)
                .resolve("__cluster_metadata-0")
                .toFile());
        Files.writeString(migration.newProperties(1), "\nlog.initial.task.delay.ms=10000\n", StandardOpenOption.APPEND);
        migration.nodes().forEach(migration::start);
        migration.awaitBrokers();
    }

    private void setDefault(String key, int number) throws Exception {
        String value = Integer.toString(number);
        try (Admin admin = cluster.admin()) {
            AlterConfigOp change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(change)))
                    .all()
                    .get();
        }
        cluster.awaitConfig(
                ConfigResource.Type.BROKER,
                "1",
                config -> value.equals(config.get(key).value()));
    }

    /** Returns the offset of a record from 1970. */
    private long writeOldRecord(String topic) throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>copyOf(cluster.clientSettings()), new StringSerializer(), new StringSerializer())) {
            return producer.send(new ProducerRecord<>(topic, 0, 1L, "key", "old"))
                    .get()
                    .offset();
        }
    }

    private void awaitRetention() throws Exception {
        long offset = writeOldRecord(EXPIRING.topic());
        try (Admin admin = cluster.admin()) {
            Awaitility.await("the deletion of an expired record")
                    .atMost(OneStop.START_TIMEOUT)
                    .until(() -> admin.listOffsets(Map.of(EXPIRING, OffsetSpec.earliest()))
                                    .partitionResult(EXPIRING)
                                    .get()
                                    .offset()
                            > offset);
        }
    }
}
