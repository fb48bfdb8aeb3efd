package io.regent.broker.log.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.FakeClocks;
import io.regent.broker.log.FakeScheduler;
import io.regent.broker.log.FakeTime;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.storage.internals.log.LogFileUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cleaner of Kafka before 2.0 could write a segment whose offsets are too far apart for its index (KAFKA-6264). */
class OverflowedSegmentTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final long FAR = Integer.MAX_VALUE + 10L;

    @TempDir
    Path logDir;

    private final FakeTime time = new FakeTime(LogFixture.START_MS);
    private LogManager manager;
    private File dir;

    /** Leaves a cleanly closed log whose first segment has the offsets 0 and {@link #FAR}. */
    @BeforeEach
    void writeLog() throws IOException {
        start();
        PartitionLog log = manager.getOrCreate(ORDERS, Optional.empty(), true);
        dir = log.dir();
        log.appendAsFollower(batch(0, "near"), LogFixture.EPOCH);
        log.appendAsFollower(batch(FAR + 1, "active"), LogFixture.EPOCH);
        manager.close();
        Files.write(
                LogFileUtils.logFile(dir, 0).toPath(),
                Utils.toArray(batch(FAR, "far").buffer()),
                StandardOpenOption.APPEND);
    }

    @AfterEach
    void stop() {
        manager.close();
    }

    @Test
    void aStartThatRebuildsItsIndexSplitsItAndKeepsEveryRecord() throws IOException {
        Files.delete(LogFileUtils.offsetIndexFile(dir, 0).toPath());

        start();

        assertSplit();
    }

    @Test
    void theCleanerSplitsItAndKeepsEveryRecord() {
        start();
        manager.getLog(ORDERS).orElseThrow().updateHighWatermark(FAR + 2);
        assertThat(LogFileUtils.logFile(dir, FAR)).doesNotExist();

        manager.cleaner().cleanDue();

        assertSplit();
    }

    private void assertSplit() {
        assertThat(LogFileUtils.logFile(dir, FAR)).exists();
        assertThat(LogFixture.values(manager.getLog(ORDERS).orElseThrow(), 0)).containsExactly("near", "far", "active");
    }

    private void start() {
        Map<String, String> settings =
                Map.of("log.dirs", logDir.toString(), "log.cleaner.enable", "false", "log.cleanup.policy", "compact");
        manager = new LogManager(
                LogManagerSettings.from(new AbstractConfig(AbstractKafkaConfig.CONFIG_DEF, settings, false)),
                time,
                FakeClocks.of(time::milliseconds),
                new FakeScheduler(time),
                LogFixture.silent());
        manager.claim(1, "cluster-a");
        manager.startup(topic -> new Properties(), _ -> false, (failed, lost) -> {});
    }

    private static MemoryRecords batch(long offset, String text) {
        return MemoryRecords.withRecords(offset, Compression.NONE, LogFixture.EPOCH, LogFixture.record(text, text));
    }
}
