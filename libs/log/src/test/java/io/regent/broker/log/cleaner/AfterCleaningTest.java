package io.regent.broker.log.cleaner;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.FakeTime;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.directory.OffsetCheckpointFile;
import io.regent.broker.log.files.MergedSegments;
import io.regent.broker.log.manager.ManagedLogs;
import io.regent.broker.log.power.InMemory;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a start makes of a log that the cleaner has changed, after a kill or after it was copied twice. */
class AfterCleaningTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @AutoClose
    private ManagedLogs logs;

    private Path dir;
    private int epoch;

    @BeforeEach
    void start(@TempDir(factory = InMemory.class) Path root) {
        logs = new ManagedLogs(root, new FakeTime(LogFixture.START_MS));
        logs.brokerConfig.put("log.dirs", logs.dir("a"));
        logs.brokerConfig.put("log.cleaner.dedupe.buffer.size", "4800");
        logs.topicConfig.putAll(Map.of(
                "cleanup.policy", "compact",
                "delete.retention.ms", "100",
                "min.cleanable.dirty.ratio", "0",
                "segment.index.bytes", "1024"));
        logs.start();
        dir = log().dir().toPath();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aKillKeepsTheEpochsWhoseRecordsAreGone(boolean isCleaningCheckpointed) throws IOException {
        for (epoch = 0; epoch <= 4; epoch += 2) {
            write("key=old", "key=new");
        }
        LogFixture.roll(log());
        clean();
        logs.crash();
        Files.deleteIfExists(dir.resolveSibling(OffsetCheckpointFile.RECOVERY_POINT));
        Files.writeString(
                dir.resolveSibling(OffsetCheckpointFile.CLEANER), "0\n1\norders 0 " + (isCleaningCheckpointed ? 6 : 0));

        logs.start();

        assertThat(LogFixture.values(log(), 0)).containsExactly("new");
        assertThat(LongStream.range(0, 6)
                        .mapToObj(offset -> log().epochAt(offset).orElse(-1)))
                .containsExactly(0, 0, 2, 2, 4, 4);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true"})
    void aDirectoryThatWasCopiedTwiceKeepsItsKeysDeleted(boolean isKilled, boolean isCleanedAgain) throws IOException {
        Map<Path, byte[]> first = mergeAndRemoveKey();
        if (isCleanedAgain) {
            // The small size keeps the cleaner from merging anything more.
            restartWithSegmentBytes(100);
            segments("also=newer");
            clean();
        }
        List<String> values = LogFixture.values(log(), 0);
        if (isKilled) {
            logs.crash();
        } else {
            logs.close();
        }

        for (var file : first.entrySet()) {
            if (Files.notExists(file.getKey())) {
                Files.write(file.getKey(), file.getValue());
            }
        }
        logs.start();

        assertThat(LogFixture.values(log(), 0)).isEqualTo(values).doesNotContain("deleted");
        assertThat(log().outdatedBytes().warning("broker 1")).isPresent();
    }

    @Test
    void aNoteOfAnotherVersionOfTheSegmentSetsNothingAside() throws IOException {
        Map<Path, byte[]> first = mergeAndRemoveKey();
        restartWithSegmentBytes(100);
        segments("also=newer");
        clean();
        logs.close();

        for (var file : first.entrySet()) {
            Files.write(file.getKey(), file.getValue());
        }
        logs.start();

        assertThat(log().store().segments().baseOffsets()).contains(2L);
    }

    @Test
    void aChangedDigitOfTheNoteSetsNothingAside() throws IOException {
        mergeAndRemoveKey();
        logs.close();
        Path note = dir.resolve(MergedSegments.NAME);
        assertThat(note).hasContent("0 4 3247096499");

        Files.writeString(note, Files.readString(note).replace("0 4 ", "0 5 "));
        logs.start();

        assertThat(log().store().segments().baseOffsets()).containsExactly(0L, 4L, 5L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"truncation", "full truncation", "recovery"})
    void aSegmentThatIsWrittenAmongTheMergedOffsetsStays(String cause) throws IOException {
        mergeAndRemoveKey();

        switch (cause) {
            case "truncation" -> logs.manager.truncateTo(Map.of(ORDERS, 2L));
            case "full truncation" -> {
                logs.manager.truncateFullyAndStartAt(ORDERS, 0);
                write("kept=kept", "also=also");
            }
            default -> {
                logs.crash();
                for (File file : dir.toFile().listFiles((any, name) -> name.matches("0+[45]\\..*"))) {
                    Files.delete(file.toPath());
                }
                logs.start();
            }
        }
        LogFixture.roll(log());
        write("a=1", "b=2");
        LogFixture.roll(log());
        logs.close();
        logs.start();

        assertThat(log().store().segments().baseOffsets()).containsExactly(0L, 2L, 4L);
        assertThat(LogFixture.values(log(), 0)).containsExactly("kept", "also", "1", "2");
    }

    /**
     * Has the cleaner merge the offsets 0 to 3, and remove a value at 2 and its tombstone at 3. Returns the files that
     * the offsets 0 to 2 had before.
     */
    private Map<Path, byte[]> mergeAndRemoveKey() throws IOException {
        write("kept=kept");
        segments("also=also", "key=deleted");
        Map<Path, byte[]> files = new HashMap<>();
        logs.close();
        for (File file : dir.toFile().listFiles((any, name) -> name.matches("0+[02]\\..*"))) {
            files.put(file.toPath(), Files.readAllBytes(file.toPath()));
        }
        logs.start();
        segments("key=");
        clean();
        // The last segment fits beside no other, so it is not merged.
        restartWithSegmentBytes(500);
        segments("last=" + "x".repeat(400));
        clean();
        assertThat(log().store().segments().baseOffsets()).containsExactly(0L, 4L, 5L);
        assertThat(log().store().segments().firstSegment().orElseThrow().readNextOffset())
                .isEqualTo(2);
        return files;
    }

    private void restartWithSegmentBytes(int bytes) {
        logs.close();
        logs.topicConfig.put("segment.bytes", Integer.toString(bytes));
        logs.start();
    }

    private PartitionLog log() {
        return logs.log(ORDERS);
    }

    private void segments(String... pairs) {
        for (String pair : pairs) {
            write(pair);
            LogFixture.roll(log());
        }
    }

    /** Appends a batch for each {@code key=value}. One without a value is a tombstone. */
    private void write(String... pairs) {
        for (String pair : pairs) {
            String[] parts = pair.split("=", -1);
            var batch = LogFixture.batch(LogFixture.record(parts[0], parts[1].isEmpty() ? null : parts[1]));
            log().appendAsLeader(batch, epoch, AppendOrigin.CLIENT, VerificationGuard.SENTINEL);
        }
    }

    private void clean() {
        log().updateHighWatermark(log().logEndOffset());
        for (int pass = 0; pass < 2; pass++) {
            logs.manager.cleaner().cleanDue();
            logs.time.sleep(200);
        }
    }
}
