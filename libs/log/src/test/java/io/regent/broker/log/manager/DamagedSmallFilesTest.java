package io.regent.broker.log.manager;

import static io.regent.broker.log.LogFixture.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.FakeTime;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.directory.OffsetCheckpointFile;
import io.regent.broker.log.files.LogListing;
import io.regent.broker.log.files.MetadataFiles;
import io.regent.broker.log.power.InMemory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.LogStartOffsetIncrementReason;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damages each file of a log directory other than segments and indexes, and starts on it. */
class DamagedSmallFilesTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicPartition OTHER = new TopicPartition("orders", 1);
    private static final Uuid ID = Uuid.fromString("q1Sh-9_ISia_zwGINzRvyQ");

    @TempDir(factory = InMemory.class)
    Path root;

    private ManagedLogs logs;

    /** Writes six records in three epochs. The log starts at 2, and has an open transaction at 4. */
    @BeforeEach
    void fill() {
        logs = new ManagedLogs(root, new FakeTime(LogFixture.START_MS));
        logs.brokerConfig.put("log.dirs", logs.dir("a"));
        logs.topicConfig.setProperty("segment.index.bytes", "1024");
        logs.start();
        LogFixture.append(logs.log(OTHER), "a", "b", "c");
        PartitionLog log = logs.manager.getOrCreate(ORDERS, Optional.of(ID), true);
        for (int offset = 0; offset < 6; offset++) {
            MemoryRecords batch = offset == 4
                    ? MemoryRecords.withTransactionalRecords(Compression.NONE, 7, (short) 0, 0, record("key", "4"))
                    : LogFixture.batch(String.valueOf(offset));
            log.appendAsLeader(batch, epochOf(offset), AppendOrigin.CLIENT, VerificationGuard.SENTINEL);
        }
        log.updateHighWatermark(4);
        log.maybeIncrementLogStartOffset(2, LogStartOffsetIncrementReason.ClientRecordDeletion);
        log.tombstones().recordRemovalBelow(2);
        logs.manager.writeHighWatermarks(PartitionLog::highWatermark);
        logs.close();
    }

    private static int epochOf(int offset) {
        return 2 * Math.max(1, offset - 2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                OffsetCheckpointFile.LOG_START,
                OffsetCheckpointFile.RECOVERY_POINT,
                OffsetCheckpointFile.REPLICATION,
                ".kafka_cleanshutdown",
                ".lock",
                "orders-0/leader-epoch-checkpoint",
                "orders-0/partition.metadata",
                "orders-0/tombstone-checkpoint",
                "orders-0/resume-point",
                "orders-0/00000000000000000006.snapshot"
            })
    void noDamageCostsARecord(String name) throws IOException {
        Map<Path, byte[]> sound = files();
        Path file = root.resolve("a").resolve(name);
        for (Optional<byte[]> damaged : damagesOf(sound.get(file))) {
            for (boolean isKilled : List.of(false, true)) {
                restore(sound);
                Files.delete(file);
                if (damaged.isPresent()) {
                    Files.write(file, damaged.get());
                }
                if (isKilled) {
                    Files.deleteIfExists(root.resolve("a/.kafka_cleanshutdown"));
                }
                logs.start();
                try {
                    assertUnharmed(logs.log(ORDERS), name);
                } finally {
                    logs.crash();
                }
            }
        }
    }

    private void assertUnharmed(PartitionLog log, String damagedFile) {
        assertThat(log.logStartOffset()).isBetween(damagedFile.equals(OffsetCheckpointFile.LOG_START) ? 0L : 2L, 2L);
        assertThat(LogFixture.values(log, 2)).containsExactly("2", "3", "4", "5");
        assertThat(LogFixture.values(logs.log(OTHER), 0)).containsExactly("a", "b", "c");
        long highWatermark = logs.manager.readHighWatermarks().getOrDefault(ORDERS, 0L);
        // That checkpoint has no checksum.
        if (!damagedFile.equals(OffsetCheckpointFile.REPLICATION)) {
            assertThat(highWatermark).isLessThanOrEqualTo(4);
        }
        assertThat(log.tombstones().removedBelow()).isLessThanOrEqualTo(2);
        for (int offset = 3; offset < 6; offset++) {
            assertThat(log.endOffsetForEpoch(epochOf(offset)))
                    .contains(new OffsetAndEpoch(offset + 1, epochOf(offset)));
        }
        log.updateHighWatermark(6);
        assertThat(log.lastStableOffset()).isEqualTo(4);
    }

    /** A missing file, zeros, three cuts, and a flipped bit in the first byte and in each of the first digits. */
    private static List<Optional<byte[]>> damagesOf(byte[] sound) {
        List<Optional<byte[]>> damages =
                new ArrayList<>(List.of(Optional.empty(), Optional.of(new byte[sound.length])));
        for (int thirds = 0; thirds < 3; thirds++) {
            damages.add(Optional.of(Arrays.copyOf(sound, sound.length * thirds / 3)));
        }
        IntStream.range(0, sound.length)
                .filter(at -> at == 0 || Character.isDigit(sound[at]))
                .limit(8)
                .forEach(at -> damages.add(Optional.of(flipped(sound, at * Byte.SIZE))));
        return damages;
    }

    private static byte[] flipped(byte[] sound, int bit) {
        byte[] bytes = sound.clone();
        bytes[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
        return bytes;
    }

    @Test
    void noFlippedBitChangesAnEntryOrCostsMoreThanItsNeighbour() throws IOException {
        Map<TopicPartition, Long> offsets = Map.of(ORDERS, 1200L, OTHER, 7L, new TopicPartition("my-orders", 0), 90L);
        logs.start();

        offsets.forEach((partition, offset) -> {
            PartitionLog log = logs.log(partition);
            logs.manager.truncateFullyAndStartAt(partition, offset - 1);
            LogFixture.append(log, "deleted", "kept");
            log.updateHighWatermark(offset);
            log.maybeIncrementLogStartOffset(offset, LogStartOffsetIncrementReason.ClientRecordDeletion);
        });
        logs.close();
        Path file = root.resolve("a").resolve(OffsetCheckpointFile.LOG_START);
        byte[] sound = Files.readAllBytes(file);

        for (int bit = 0; bit < sound.length * Byte.SIZE; bit++) {
            Files.write(file, flipped(sound, bit));
            assertThat(OffsetCheckpointFile.readIfExists(file.getParent().toFile(), OffsetCheckpointFile.LOG_START)
                            .entrySet())
                    .as("bit %d", bit)
                    .isNotEmpty()
                    .isSubsetOf(offsets.entrySet());
        }
    }

    @Test
    void anEditedLineWithoutItsChecksumCounts() throws IOException {
        Path file = root.resolve("a").resolve(OffsetCheckpointFile.LOG_START);
        Files.writeString(file, Files.readString(file).replace("0\n1\n", "0\n2\norders 1 1 \r\n"));

        assertThat(OffsetCheckpointFile.readIfExists(file.getParent().toFile(), OffsetCheckpointFile.LOG_START))
                .isEqualTo(Map.of(ORDERS, 2L, OTHER, 1L));
    }

    @ParameterizedTest
    @ValueSource(strings = {" ", "        "})
    void checkpointsWhoseTabsBecameSpacesCount(String tab) throws IOException {
        Path starts = root.resolve("a").resolve(OffsetCheckpointFile.LOG_START);
        Path cleaned = starts.resolveSibling(OffsetCheckpointFile.CLEANER);
        Path epochs = root.resolve("a/orders-0/leader-epoch-checkpoint");
        Files.writeString(starts, Files.readString(starts).replace("\t", tab));
        Files.write(cleaned, Files.readAllBytes(starts));
        Files.writeString(epochs, Files.readString(epochs).replace("\t", tab));

        assertThat(OffsetCheckpointFile.readIfExists(starts.getParent().toFile(), OffsetCheckpointFile.CLEANER))
                .isEqualTo(Map.of(ORDERS, 2L));
        assertThat(MetadataFiles.readEpochs(LogListing.of(epochs.getParent().toFile())))
                .hasSize(3);
        logs.start();
        try {
            assertThat(logs.log(ORDERS).logStartOffset()).isEqualTo(2);
        } finally {
            logs.close();
        }
    }

    @Test
    void theChecksumKeepsItsStoredForm() {
        assertThat(root.resolve("a").resolve(OffsetCheckpointFile.LOG_START))
                .hasContent("0\n1\norders 0 2"
                        + "010111011000100110".replace('0', ' ').replace('1', '\t'));
    }

    private Map<Path, byte[]> files() throws IOException {
        Map<Path, byte[]> files = new HashMap<>();
        try (Stream<Path> all = Files.walk(root)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                files.put(file, Files.readAllBytes(file));
            }
        }
        return files;
    }

    private void restore(Map<Path, byte[]> files) throws IOException {
        Utils.delete(root.resolve("a").toFile());
        for (var file : files.entrySet()) {
            Files.createDirectories(file.getKey().getParent());
            Files.write(file.getKey(), file.getValue());
        }
    }
}
