package io.regent.broker.log.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.regent.broker.log.FakeTime;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.disk.SpaceLevel;
import io.regent.common.HealthFinding;
import io.regent.testing.Programs;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.FileRecords;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Logs on real file systems that fill up. It needs the right to mount. */
@Tag("thorough")
@EnabledOnOs(OS.LINUX)
@Timeout(300)
class SmallDisksTest {
    private static final byte[] VALUE = new byte[250_000];
    private static final long MB = 1 << 20;

    @TempDir
    Path temp;

    private ManagedLogs logs;

    @AfterEach
    void unmount() throws Exception {
        if (logs != null) {
            try {
                assertThat(logs.manager.liveLogDirs())
                        .hasSameSizeAs(logs.manager.settings().logDirs());
                logs.crash();
            } finally {
                run("umount", "--lazy", "a");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"xfs,24", "xfs,8", "btrfs,24", "ext4,24"})
    void theWarningAndTheShortageBeginWhenRecordsHaveTakenTheSpace(String type, int reserveMb) throws Exception {
        Programs.require("mkfs." + type);
        assertThat(run("truncate", "-s", "320M", "image") && run("mkfs." + type, "-q", "image"))
                .isTrue();
        start(reserveMb * MB, "loop", type);
        long leftBytes = temp.resolve("a").toFile().getUsableSpace();

        for (int i = 0; !log(0).space().is(SpaceLevel.SHORT); i++) {
            if (leftBytes > 80 * MB) {
                assertThat(warnings()).as("with %d MB left", leftBytes / MB).isEmpty();
                // A figure that is corrected only just before the warning leaves no time for a slow audit.
                assertThat(log(0).space().last().freeBytes()).isGreaterThan(leftBytes / 2);
            }
            write(log(i % 14), "key", VALUE);
            leftBytes -= VALUE.length;
        }

        assertThat((double) leftBytes / MB).isBetween(0.7 * reserveMb, 1.25 * reserveMb + 4);
        assertThat(warnings()).contains("refuses producers").doesNotContain("compacted");
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000_000, 1 << 30})
    void onePassAtTheReserveRemovesTheGarbageBehindMoreLiveKeysThanFit(int segmentBytes) throws Exception {
        PartitionLog log = compactedLog(segmentBytes);
        for (int key = 0; key < 68; key++) {
            write(log, key % 4 == 0 ? "hot" : "key-" + key, VALUE);
        }
        fillToTheReserve(log);
        assertThat(warnings()).contains("min.cleanable.dirty.ratio").doesNotContain("trim");

        clean();

        assertThat(log.space().is(SpaceLevel.TIGHT)).isFalse();
        assertThat(keys(log)).filteredOn(key -> key.startsWith("key-")).hasSize(51);
        assertThat(log.sizeInBytes()).isLessThan(60L * VALUE.length);
        assertThat(warnings()).isEmpty();
    }

    @Test
    void aSegmentThatDoesNotFitIsReportedAndItsDeletedKeyKeepsItsTombstone() throws Exception {
        PartitionLog log = compactedLog(1 << 30);
        write(log, "deleted", VALUE);
        write(log, "large", new byte[25 << 20]);
        write(log, "deleted", null);
        fillToTheReserve(log);

        for (int pass = 0; pass < 3; pass++) {
            clean();
        }

        assertThat(log.space().is(SpaceLevel.TIGHT)).isFalse();
        assertThat(keys(log)).startsWith("deleted", "large", "deleted");
        assertThat(warnings()).contains("cannot compact", "topic events", "enlarge the disk");

        assertThat(run("mount", "-o", "remount,size=100m", "a")).isTrue();
        clean();

        assertThat(keys(log)).startsWith("large", "deleted");
        assertThat(warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0.5,false", "1,true"})
    void onlyAShortageOverridesTheDirtyRatioAndNeverARatioOfOne(String ratio, boolean staysShort) throws Exception {
        compactedLog(1_000_000);
        logs.topicConfig.put("min.cleanable.dirty.ratio", ratio);
        PartitionLog log = log(1);
        for (int key = 0; key < 120; key++) {
            write(log, "key-" + key, VALUE);
        }
        clean();
        for (int i = 0; i < 10; i++) {
            write(log, "hot", VALUE);
        }
        assertThat(logs.manager.cleaner().cleanDue()).isFalse();
        fillToTheReserve(log);

        clean();

        assertThat(log.space().is(SpaceLevel.SHORT)).isEqualTo(staysShort);
        assertThat(keys(log)).filteredOn(key -> key.startsWith("key-")).hasSize(120);
        assertThat(logs.manager.cleaner().cleanDue()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"a/other/logs,100m,true", "a/other/logs,20m,false", "a/same,100m,false"})
    void theWarningSuggestsAMoveOnlyIfAnotherDiskHasRoom(String second, String size, boolean suggests)
            throws Exception {
        start(5 * MB, "size=20m", "tmpfs");
        write(log(0), "key", VALUE);
        logs.close();
        assertThat(run("mkdir", "a/other") && run("mount", "-t", "tmpfs", "-o", "size=" + size, "image", "a/other"))
                .isTrue();
        logs.brokerConfig.put("log.dirs", logs.dir("a/logs") + "," + logs.dir(second));
        logs.start();
        logs.manager.reserve().keep(5 * MB);

        fillToTheReserve(log(0));

        assertThat(warnings()).contains("refuses producers");
        assertThat(warnings().contains("regent disks balance")).as(warnings()).isEqualTo(suggests);
    }

    @Test
    void anOverlapStaysIfTheDiskHasNoRoomForItsBytes() throws Exception {
        start(MB, "size=25m", "tmpfs");
        Path dir = Files.createDirectory(temp.resolve("a/logs/events-0"));
        Path earlier = writeSegment(dir, 0, 41);
        writeSegment(dir, 1, 42);
        long bytes = Files.size(earlier);

        assertThat(log(0).logEndOffset()).isEqualTo(42);
        assertThat(earlier).hasSize(bytes);
        assertThat(dir).isDirectoryNotContaining("glob:**outdated-bytes*");
    }

    private static Path writeSegment(Path dir, long baseOffset, long endOffset) throws Exception {
        Path file = dir.resolve("%020d.log".formatted(baseOffset));
        try (FileRecords records = FileRecords.open(file.toFile())) {
            for (long offset = baseOffset; offset < endOffset; offset++) {
                records.append(MemoryRecords.withRecords(
                        offset, Compression.NONE, new SimpleRecord(LogFixture.START_MS, VALUE)));
            }
        }
        return file;
    }

    private PartitionLog compactedLog(int segmentBytes) throws Exception {
        start(5 * MB, "size=50m", "tmpfs");
        logs.topicConfig.put("cleanup.policy", "compact");
        logs.topicConfig.put("delete.retention.ms", "1");
        logs.topicConfig.put("max.message.bytes", "30000000");
        logs.topicConfig.put("segment.bytes", Integer.toString(segmentBytes));
        return log(0);
    }

    private void start(long reserveBytes, String options, String type) throws Exception {
        Files.createDirectory(temp.resolve("a"));
        assumeTrue(run("mount", "-t", type, "-o", options, "image", "a"), "This process cannot mount " + type);
        logs = new ManagedLogs(temp, new FakeTime(LogFixture.START_MS));
        logs.brokerConfig.put("log.dirs", logs.dir("a/logs"));
        logs.start();
        logs.manager.reserve().keep(reserveBytes);
    }

    private PartitionLog log(int partition) {
        return logs.log(new TopicPartition("events", partition));
    }

    private void write(PartitionLog log, String key, byte[] value) {
        var record = new SimpleRecord(LogFixture.START_MS, key.getBytes(StandardCharsets.UTF_8), value);
        LogFixture.append(log, MemoryRecords.withRecords(Compression.NONE, record));
        log.updateHighWatermark(log.logEndOffset());
        logs.scheduler.advance(0);
    }

    private void fillToTheReserve(PartitionLog log) {
        while (!log.space().is(SpaceLevel.SHORT)) {
            write(log, "hot", VALUE);
        }
    }

    /** Runs one pass, and lets the replaced files go. */
    private void clean() {
        logs.manager.cleaner().cleanDue();
        logs.manager.reserve().check();
        logs.scheduler.advance(DiskReserve.CHECK_MS);
        logs.scheduler.advance(log(0).config().fileDeleteDelayMs);
        logs.manager.reserve().check();
    }

    private static List<String> keys(PartitionLog log) {
        List<String> keys = new ArrayList<>();
        log.store()
                .segments()
                .values()
                .forEach(segment -> segment.log().records().forEach(record -> keys.add(Utils.utf8(record.key()))));
        return keys;
    }

    private String warnings() {
        return String.join(
                "\n",
                logs.manager.reserve().findings("broker 1").stream()
                        .map(HealthFinding::sentence)
                        .toList());
    }

    private boolean run(String... command) throws Exception {
        return new ProcessBuilder(command)
                        .directory(temp.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(temp.resolve("output").toFile())
                        .start()
                        .waitFor()
                == 0;
    }
}
