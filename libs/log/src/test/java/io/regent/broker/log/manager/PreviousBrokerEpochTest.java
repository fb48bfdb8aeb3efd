package io.regent.broker.log.manager;

import static io.regent.broker.log.LogFixture.append;
import static io.regent.metadata.RegistrationTag.UNCLEAN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.log.FailedDirs;
import io.regent.broker.log.FailingSegment;
import io.regent.broker.log.FakeClocks;
import io.regent.broker.log.FakeScheduler;
import io.regent.broker.log.FakeTime;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.storage.internals.checkpoint.CleanShutdownFileHandler;
import org.apache.kafka.storage.internals.log.LogStartOffsetIncrementReason;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each test begins after a clean shutdown with two directories: "a" has a log of two segments, "b" has none. */
class PreviousBrokerEpochTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final long EPOCH = 5_000_000_007L;
    private static final String MARKER = ".kafka_cleanshutdown";
    private static final String FIRST_SEGMENT = "a/orders-0/00000000000000000000";
    private static final String LAST_SEGMENT = "a/orders-0/00000000000000000002";

    @TempDir
    Path temp;

    private final FakeTime time = new FakeTime(LogFixture.START_MS);
    private LogManager manager;

    @BeforeEach
    void runOnce() {
        assertThat(start()).as("with empty directories").isEqualTo(UNCLEAN);
        manager.moves().prefer(ORDERS, temp.resolve("a").toString());
        PartitionLog log = manager.getOrCreate(ORDERS, Optional.empty(), true);
        append(log, "1", "2");
        LogFixture.roll(log);
        append(log, "3");
        stopWith(EPOCH);
    }

    @AfterEach
    void stop() {
        manager.close();
    }

    private long start() {
        return startIn("a", "b");
    }

    private long startIn(String... dirs) {
        String paths = Stream.of(dirs).map(dir -> temp.resolve(dir).toString()).collect(Collectors.joining(","));
        Map<String, String> properties = Map.of("log.dirs", paths, "log.cleaner.enable", "false");
        AbstractConfig config = new AbstractConfig(AbstractKafkaConfig.CONFIG_DEF, properties, false);
        manager = new LogManager(
                LogManagerSettings.from(config),
                time,
                FakeClocks.of(time::milliseconds),
                new FakeScheduler(time),
                LogFixture.silent());
        manager.claim(1, "cluster-a");
        manager.startup(topic -> new Properties(), _ -> false, new FailedDirs());
        return manager.previousBrokerEpoch();
    }

    private void stopWith(long epoch) {
        manager.setBrokerEpoch(() -> epoch);
        manager.close();
    }

    private PartitionLog orders() {
        return manager.getLog(ORDERS).orElseThrow();
    }

    /** Runs the broker once more, commits an unflushed record, kills it, and returns its incarnation. */
    private String killAfterCommit() {
        start();
        append(orders(), "4");
        manager.writeHighWatermarks(PartitionLog::logEndOffset);
        String incarnation = manager.incarnation();
        kill();
        return incarnation;
    }

    private void kill() {
        manager.stopWriting();
        manager.close();
    }

    @Test
    void aKillKeepsTheIncarnationEvenInTheMiddleOfAWrite() throws IOException {
        String before = killAfterCommit();
        Files.write(temp.resolve(LAST_SEGMENT + ".log"), new byte[] {1, 2, 3}, StandardOpenOption.APPEND);

        assertThat(start()).isEqualTo(UNCLEAN);
        assertThat(manager.incarnation()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b", "a/orders-0", LAST_SEGMENT + ".log"})
    void lostFilesChangeTheIncarnationOnce(String path) throws IOException {
        String before = killAfterCommit();
        Utils.delete(temp.resolve(path).toFile());

        start();
        String after = manager.incarnation();
        manager.writeHighWatermarks(PartitionLog::logEndOffset);
        kill();
        start();

        assertThat(after).isNotEqualTo(before).isEqualTo(manager.incarnation());
    }

    @Test
    void losingACommittedRecordThatWasNeverFlushedChangesTheIncarnation() throws IOException {
        String before = killAfterCommit();
        try (FileChannel file = FileChannel.open(temp.resolve(LAST_SEGMENT + ".log"), StandardOpenOption.WRITE)) {
            file.truncate(file.size() / 2);
        }

        start();

        assertThat(orders().logEndOffset()).isEqualTo(3);
        assertThat(manager.incarnation()).isNotEqualTo(before);
    }

    @Test
    void aDirectoryInWhichOnlyHiddenFilesRemainIsUnclean() throws IOException {
        for (File file : temp.resolve("a").toFile().listFiles((dir, name) -> !name.startsWith("."))) {
            Utils.delete(file);
        }

        assertThat(start()).isEqualTo(UNCLEAN);
    }

    @Test
    void aCleanShutdownRecordsTheLatestEpoch() {
        assertThat(start()).isEqualTo(EPOCH);
        stopWith(EPOCH + 1);

        assertThat(new CleanShutdownFileHandler(temp.resolve("a").toString()).read())
                .as("as Kafka reads it")
                .hasValue(EPOCH + 1);
        assertThat(start()).isEqualTo(EPOCH + 1);
    }

    @Test
    void truncationAndDeletionByTheBrokerAreNoLoss() {
        start();
        manager.truncateTo(Map.of(ORDERS, 2L));
        stopWith(EPOCH + 1);
        assertThat(start()).isEqualTo(EPOCH + 1);

        manager.deleteAsync(List.of(ORDERS));
        stopWith(EPOCH + 2);
        assertThat(start()).isEqualTo(EPOCH + 2);
    }

    @Test
    void aCleanStartThatEndsBeforeTheRegistrationKeepsTheEpoch() {
        start();
        stopWith(-1);

        assertThat(start()).isEqualTo(EPOCH);
    }

    @Test
    void anUncleanStartThatEndsBeforeTheRegistrationStaysUnclean() throws IOException {
        Files.delete(temp.resolve("b/" + MARKER));
        start();
        stopWith(-1);

        assertThat(start()).isEqualTo(UNCLEAN);
    }

    @ParameterizedTest
    @ValueSource(strings = {"b/" + MARKER, "b", "a/orders-0", LAST_SEGMENT + ".log"})
    void aRemovedFileOrDirectoryIsUnclean(String path) throws IOException {
        Utils.delete(temp.resolve(path).toFile());

        assertThat(start()).isEqualTo(UNCLEAN);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\0\0\0", "{\"version\":0,\"brokerEpoch\":5", "{\"version\":0,\"brokerEpoch\":-1}"})
    void markersWithoutAnEpochAreUnclean(String content) throws IOException {
        Files.writeString(temp.resolve("a/" + MARKER), content);
        Files.writeString(temp.resolve("b/" + MARKER), content);

        assertThat(start()).isEqualTo(UNCLEAN);
        assertThat(LogFixture.values(orders(), 2)).containsExactly("3");
    }

    @Test
    void aDirectoryFromAnEarlierRunIsUnclean() throws IOException {
        String earlier = Files.readString(temp.resolve("b/" + MARKER));
        start();
        stopWith(EPOCH + 1);
        Files.writeString(temp.resolve("b/" + MARKER), earlier);

        assertThat(start()).isEqualTo(UNCLEAN);
    }

    @Test
    void aDirectoryThatIsNoLongerConfiguredIsUnclean() {
        assertThat(startIn("b")).isEqualTo(UNCLEAN);
    }

    @Test
    void aDirectoryThatIsOfflineAtTheStartIsUncleanAlsoWhenItReturns() throws IOException {
        Files.move(temp.resolve("b"), temp.resolve("unmounted"));
        Files.createFile(temp.resolve("b"));
        assertThat(start()).isEqualTo(UNCLEAN);
        stopWith(EPOCH + 1);

        Files.delete(temp.resolve("b"));
        Files.move(temp.resolve("unmounted"), temp.resolve("b"));
        assertThat(start()).isEqualTo(UNCLEAN);
    }

    @Test
    void aDirectoryThatFailedDuringTheRunIsUnclean() {
        start();
        PartitionLog log = orders();
        FailingSegment.takePlaceIn(log).failAfter(0, new IOException("disk error"));
        assertThatThrownBy(() -> append(log, "4")).isInstanceOf(KafkaStorageException.class);
        stopWith(EPOCH + 1);

        assertThat(start()).isEqualTo(UNCLEAN);
    }

    @Test
    void aLogThatCouldNotBeFlushedIsUnclean() {
        start();
        append(orders(), "4");
        FailingSegment.takePlaceIn(orders()).failAfter(0, new IllegalStateException("cannot flush"));
        stopWith(EPOCH + 1);

        assertThat(start()).isEqualTo(UNCLEAN);
    }

    @Test
    void damageInTheMiddleOfTheLogIsReportedInsteadOfAnUncleanShutdown() throws IOException {
        Files.delete(temp.resolve(FIRST_SEGMENT + ".index"));
        Path segment = temp.resolve(FIRST_SEGMENT + ".log");
        byte[] bytes = Files.readAllBytes(segment);
        bytes[bytes.length - 1] ^= 1;
        Files.write(segment, bytes);

        assertThat(start()).isEqualTo(EPOCH);
        assertThat(orders().damage().ranges()).hasSize(1);
        assertThat(orders().logEndOffset()).isEqualTo(3);
    }

    @Test
    void aRebuiltIndexIsNoLoss() throws IOException {
        Files.delete(temp.resolve(FIRST_SEGMENT + ".index"));

        assertThat(start()).isEqualTo(EPOCH);
    }

    @Test
    void discardedSegmentsAreUnclean() throws IOException {
        start();
        orders().updateHighWatermark(3);
        orders().maybeIncrementLogStartOffset(3, LogStartOffsetIncrementReason.ClientRecordDeletion);
        stopWith(EPOCH + 1);
        Files.delete(temp.resolve(LAST_SEGMENT + ".log"));

        assertThat(start()).isEqualTo(UNCLEAN);
        assertThat(orders().logEndOffset()).isEqualTo(3);
    }

    @Test
    void theRemovalOfTheMarkerIsSynced() throws IOException {
        Path events = temp.resolve("events.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withThreshold(Duration.ZERO).withStackTrace();
            recording.start();
            start();
            recording.stop();
            recording.dump(events);
        }

        assertThat(RecordingFile.readAllEvents(events))
                .filteredOn(event -> event.getStackTrace().getFrames().stream()
                        .anyMatch(frame -> frame.getMethod().getName().equals("takeCleanMarker")))
                .extracting(event -> event.getString("path"))
                .contains(temp.resolve("a").toString(), temp.resolve("b").toString());
    }
}
