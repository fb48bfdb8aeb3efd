package io.regent.broker.log;

import static io.regent.broker.log.LogFixture.START_MS;
import static io.regent.broker.log.LogFixture.append;
import static io.regent.broker.log.LogFixture.batch;
import static io.regent.broker.log.LogFixture.config;
import static io.regent.broker.log.LogFixture.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.log.recovery.LogLoader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A log is opened without mapping its indexes, so any operation may be the first to use them. */
class UnmappedIndexesTest {
    private static final int STEPS = 200;

    @TempDir
    Path logDir;

    private final Random random = new Random(1);
    private final List<String> expected = new ArrayList<>();
    private LogFixture fixture;
    private PartitionLog log;

    @BeforeEach
    void openLog() {
        open(LogLoader.Checkpoints.NEW_LOG);
    }

    private void open(LogLoader.Checkpoints origin) {
        fixture = new LogFixture(logDir);
        log = fixture.open(anyConfig(), origin);
    }

    private LogConfig anyConfig() {
        return config(
                "segment.index.bytes", random.nextBoolean() ? "48" : "1024",
                "index.interval.bytes", random.nextBoolean() ? "1" : "200");
    }

    @Test
    void aReadThatIsOvertakenByTheDeletionOfItsLogFailsNoDirectory() {
        log.renameForDeletion();
        LogSegment segment = log.store().active();

        assertThatThrownBy(() -> log.store().status().onDisk("reading", () -> {
                    log.delete();
                    return segment.translateOffset(0);
                }))
                .isInstanceOf(KafkaStorageException.class);

        assertThat(fixture.failures.hasOfflineLogDir(logDir.toString())).isFalse();
    }

    @Test
    void aLogThatVanishesFromTheDiskFailsItsDirectory() throws IOException {
        Utils.delete(fixture.dir);

        assertThatThrownBy(() -> append(log, "1")).isInstanceOf(KafkaStorageException.class);

        assertThat(fixture.failures.hasOfflineLogDir(logDir.toString())).isTrue();
    }

    @Test
    void aTruncationRightAfterRecoveryKeepsTheTimestampsOfTheRemainingRecords() {
        append(log, batch(record(START_MS, null, "kept")));
        append(log, batch(record(START_MS + 1, null, "removed")));
        log.closeHandlers();
        open(new LogLoader.Checkpoints(false, 0, 0));

        log.truncateTo(1);

        assertThat(log.fetchOffsetByTimestamp(START_MS).map(found -> found.offset))
                .contains(0L);
    }

    @Test
    void recordsAreFoundAfterAnySequenceOfChangesKillsAndStops() throws IOException {
        for (int step = 0; step < STEPS; step++) {
            switch (random.nextInt(12)) {
                case 0, 1 -> killAndOpen();
                case 2 -> stopAndOpen();
                case 3 -> LogFixture.roll(log);
                case 4 -> log.updateConfig(anyConfig());
                case 5 -> truncateTo(random.nextInt(expected.size() + 1));
                case 6 -> assertRecords();
                default -> {
                    append(log, batch(record(START_MS + expected.size(), null, "v" + step)));
                    expected.add("v" + step);
                }
            }
            assertThat(log.logEndOffset()).as("step %d", step).isEqualTo(expected.size());
        }
        assertRecords();
    }

    private void truncateTo(int offset) {
        log.truncateTo(offset);
        expected.subList(offset, expected.size()).clear();
    }

    private void killAndOpen() throws IOException {
        log.closeHandlers();
        if (random.nextBoolean()) {
            Files.deleteIfExists(log.store().active().offsetIndexFile().toPath());
        }
        open(new LogLoader.Checkpoints(false, 0, log.store().flushes().recoveryPoint()));
    }

    /** In between, Kafka's class checks the indexes, since a Kafka broker would trust them after a clean stop. */
    private void stopAndOpen() throws IOException {
        log.flush();
        log.close();
        for (long base : log.store().segments().baseOffsets()) {
            try (LogSegment segment = LogSegment.open(fixture.dir, base, config(), fixture.time, true, 0, false, "")) {
                segment.offsetIndex().sanityCheck();
                segment.timeIndex().sanityCheck();
                if (segment.size() > 0) {
                    assertThat(segment.largestTimestamp()).isEqualTo(START_MS + segment.readNextOffset() - 1);
                }
            }
        }
        open(new LogLoader.Checkpoints(true, 0, expected.size()));
    }

    private void assertRecords() {
        for (int offset = 0; offset < expected.size(); offset++) {
            assertThat(LogFixture.values(log, offset)).isEqualTo(expected.subList(offset, expected.size()));
            assertThat(log.fetchOffsetByTimestamp(START_MS + offset).orElseThrow().offset)
                    .isEqualTo(offset);
        }
    }
}
