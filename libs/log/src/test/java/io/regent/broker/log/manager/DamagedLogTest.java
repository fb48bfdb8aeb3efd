package io.regent.broker.log.manager;

import static io.regent.broker.log.LogFixture.append;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.log.FailedDirs;
import io.regent.broker.log.FakeClocks;
import io.regent.broker.log.FakeScheduler;
import io.regent.broker.log.FakeTime;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.storage.internals.log.LogStartOffsetIncrementReason;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A partition with damaged files affects neither the start nor the other partitions of its directory. */
class DamagedLogTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicPartition BILLS = new TopicPartition("bills", 0);
    private static final Uuid ID = Uuid.randomUuid();

    @TempDir
    Path temp;

    private final FakeTime time = new FakeTime(LogFixture.START_MS);
    private final FailedDirs failed = new FailedDirs();
    private LogManager manager;

    private void start() {
        Map<String, String> properties = Map.of("log.dirs", temp.toString(), "log.cleaner.enable", "false");
        AbstractConfig config = new AbstractConfig(AbstractKafkaConfig.CONFIG_DEF, properties, false);
        manager = new LogManager(
                LogManagerSettings.from(config),
                time,
                FakeClocks.of(time::milliseconds),
                new FakeScheduler(time),
                LogFixture.silent());
        manager.claim(1, "cluster-a");
        manager.startup(topic -> new Properties(), _ -> false, failed);
    }

    @BeforeEach
    void fill() {
        start();
        for (TopicPartition partition : List.of(ORDERS, BILLS)) {
            append(manager.getOrCreate(partition, Optional.of(ID), true), "1", "2");
        }
        manager.close();
    }

    @AfterEach
    void stop() {
        manager.close();
    }

    /** Adds a segment whose name is no offset. */
    private Path preventOpening() throws IOException {
        return Files.createFile(temp.resolve("orders-0/copy.log"));
    }

    @Test
    void damagedMetadataFilesAreRestored() throws IOException {
        Files.write(temp.resolve("orders-0/leader-epoch-checkpoint"), new byte[40]);
        Files.write(temp.resolve("orders-0/partition.metadata"), new byte[40]);

        start();

        PartitionLog log = manager.getOrCreate(ORDERS, Optional.of(ID), false);
        assertThat(LogFixture.values(log, 0)).containsExactly("1", "2");
        assertThat(log.latestEpoch()).hasValue(LogFixture.EPOCH);
        assertThat(log.topicId()).contains(ID);
        assertThat(manager.liveLogDirs()).hasSize(1);
    }

    @Test
    void aLogThatCannotBeOpenedStaysAsItIs() throws IOException {
        Path obstacle = preventOpening();

        start();
        assertThat(LogFixture.values(manager.getLog(BILLS).orElseThrow(), 0)).containsExactly("1", "2");
        assertThat(manager.getLog(ORDERS)).isEmpty();
        assertThatThrownBy(() -> manager.getOrCreate(ORDERS, Optional.of(ID), true))
                .isInstanceOf(KafkaStorageException.class)
                .hasMessageContaining("orders-0");
        manager.close();

        Files.delete(obstacle);
        start();
        assertThat(LogFixture.values(manager.getLog(ORDERS).orElseThrow(), 0)).containsExactly("1", "2");
    }

    @Test
    void aDamagedLogKeepsItsCleanerOffsetUntilItIsDeleted() throws IOException {
        Path checkpoint = Files.writeString(temp.resolve("cleaner-offset-checkpoint"), "0\n2\norders 0 2\nbills 0 0\n");
        preventOpening();
        start();
        assertThat(checkpoint).content().contains("orders 0 2");

        manager.deleteAsync(List.of(ORDERS));

        assertThat(checkpoint).content().contains("bills").doesNotContain("orders");
    }

    @Test
    void aTopicWithADamagedLogCanBeDeletedAndCreatedAgain() throws IOException {
        start();
        PartitionLog log = manager.getLog(ORDERS).orElseThrow();
        log.updateHighWatermark(2);
        log.maybeIncrementLogStartOffset(2, LogStartOffsetIncrementReason.ClientRecordDeletion);
        manager.close();
        preventOpening();
        start();

        manager.deleteAsync(List.of(ORDERS));
        append(manager.getOrCreate(ORDERS, Optional.of(Uuid.randomUuid()), true), "new");
        manager.close();

        start();
        assertThat(LogFixture.values(manager.getLog(ORDERS).orElseThrow(), 0)).containsExactly("new");
    }
}
