package io.regent.broker.log.manager;

import static io.regent.broker.log.LogFixture.append;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.log.FakeClocks;
import io.regent.broker.log.FakeScheduler;
import io.regent.broker.log.FakeTime;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.PreviousCopy;
import io.regent.broker.log.SpoiledBatch;
import io.regent.broker.log.segment.DamagedRange;
import java.io.File;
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
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves between log directories that are interrupted by a restart, a truncation or a deletion. */
class LogMovesTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final String ID = "0123456789abcdef0123456789abcdef";
    private static final int CHUNK_BYTES = 1 << 20;

    @TempDir
    Path temp;

    private final FakeTime time = new FakeTime(LogFixture.START_MS);
    private final FakeScheduler scheduler = new FakeScheduler(time);
    private LogManager manager;

    @BeforeEach
    void start() {
        Map<String, String> properties =
                Map.of("log.dirs", temp.resolve("a") + "," + temp.resolve("b"), "log.cleaner.enable", "false");
        manager = new LogManager(
                LogManagerSettings.from(new AbstractConfig(AbstractKafkaConfig.CONFIG_DEF, properties, false)),
                time,
                FakeClocks.of(time::milliseconds),
                scheduler,
                LogFixture.silent());
        manager.claim(1, "cluster-a");
        manager.startup(topic -> new Properties(), _ -> false, (dir, lost) -> {});
    }

    @AfterEach
    void stop() {
        manager.close();
    }

    private PartitionLog log() {
        return manager.getLog(ORDERS).orElseThrow();
    }

    private FutureLog copy() {
        return manager.moves().find(ORDERS).orElseThrow();
    }

    /** A log of three records in a, and a complete copy of it in b. */
    private void copied() {
        manager.moves().prefer(ORDERS, temp.resolve("a").toString());
        append(manager.getOrCreate(ORDERS, Optional.of(Uuid.randomUuid()), true), "1", "2", "3");
        log().updateHighWatermark(3);
        manager.moves().begin(ORDERS, temp.resolve("b").toString());
        copyAll();
    }

    @Test
    void aPreviousCopyIsReportedAndKeepsItsLogFromMovingUntilAnOperatorRemovesIt() throws IOException {
        copied();
        assertThat(manager.reserve().findings("broker 1")).isEmpty();
        Path kept = Files.createDirectory(log().dir().toPath().resolve(PreviousCopy.NAME));
        stop();
        start();
        String destination = temp.resolve("b").toString();

        copyAll();
        assertThat(manager.moves().finish(copy(), CHUNK_BYTES)).isEmpty();
        assertThatThrownBy(() -> manager.moves().begin(ORDERS, destination)).hasMessageContaining(PreviousCopy.NAME);
        log().truncateFullyAndStartAt(5);
        scheduler.advance(3_600_000);
        assertThat(manager.reserve().findings("broker 1"))
                .singleElement()
                .matches(finding -> finding.code().equals("previous-copy"));

        Files.delete(kept);
        manager.reserve().check();
        assertThat(manager.reserve().findings("broker 1")).isEmpty();
        assertThat(manager.moves().begin(ORDERS, destination)).isPresent();
    }

    private void copyAll() {
        FutureLog.Step step;
        do {
            step = copy().copy(log(), CHUNK_BYTES).step();
        } while (step == FutureLog.Step.ADVANCED);
        assertThat(step).isEqualTo(FutureLog.Step.CAUGHT_UP);
    }

    private static void rename(File dir, String name) throws IOException {
        Files.move(dir.toPath(), dir.toPath().resolveSibling(name));
    }

    @Test
    void aMoveInterruptedByACrashFinishesAtTheNextStart() throws IOException {
        copied();
        File source = log().dir();
        stop();
        rename(source, "orders-0." + ID + "-delete");

        start();

        assertThat(log().logDir()).isEqualTo(temp.resolve("b").toString());
        assertThat(LogFixture.values(log(), 0)).containsExactly("1", "2", "3");
        assertThat(log().latestEpoch()).hasValue(LogFixture.EPOCH);
        assertThat(manager.moves().copies()).isEmpty();
        assertThat(temp.resolve("a").toFile().list()).noneMatch(name -> name.startsWith("orders"));
    }

    @Test
    void aCopyIsNotPromotedIfItsOriginalIsMissing() throws IOException {
        copied();
        File source = log().dir();
        stop();
        Files.move(source.toPath(), temp.resolve("kept"));

        start();

        assertThat(manager.getLog(ORDERS)).isEmpty();
        assertThat(copy().log().logEndOffset()).isEqualTo(3);
    }

    @Test
    void aMovedLogHasOnlyOneDirectoryAfterARestart() {
        copied();
        assertThat(manager.moves().finish(copy(), CHUNK_BYTES)).isPresent();
        stop();

        start();

        assertThat(log().logDir()).isEqualTo(temp.resolve("b").toString());
        assertThat(LogFixture.values(log(), 0)).containsExactly("1", "2", "3");
    }

    @ParameterizedTest
    @EnumSource
    void aMoveWaitsBeforeDamageUntilItIsRepaired(SpoiledBatch.Flaw flaw) throws IOException {
        copied();
        append(log(), "4", "5", "6");
        LogFixture.roll(log());
        append(log(), "7");
        SpoiledBatch batch = new SpoiledBatch(log(), 4).with(flaw);

        for (int attempt = 0; attempt < 3; attempt++) {
            assertThat(manager.moves().finish(copy(), CHUNK_BYTES)).isEmpty();
        }
        assertThat(copy().copy(log(), CHUNK_BYTES).step()).isEqualTo(FutureLog.Step.DAMAGED);
        assertThat(copy().log().logEndOffset()).isEqualTo(4);
        assertThat(log().damage().isSound()).isFalse();

        batch.repair();
        copyAll();
        assertThat(manager.moves().finish(copy(), CHUNK_BYTES)).isPresent();
        assertThat(LogFixture.values(log(), 0)).containsExactly("1", "2", "3", "4", "5", "6", "7");
    }

    @Test
    void anEpochThatIsOnlyDoubtfulMovesWithItsDoubt() throws IOException {
        copied();
        append(log(), "4");
        LogFixture.roll(log());
        append(log(), "5");
        new SpoiledBatch(log(), 3).with(SpoiledBatch.Flaw.EPOCH);

        copy().copy(log(), CHUNK_BYTES);

        assertThat(manager.moves().finish(copy(), CHUNK_BYTES)).isPresent();
        assertThat(log().damage().rangesAndDoubts())
                .extracting(DamagedRange::offsets)
                .containsExactly("3-3");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCopyStartsAgainAfterARestartOnlyIfItIsDamaged(boolean isDamaged) throws IOException {
        copied();
        if (isDamaged) {
            new SpoiledBatch(copy().log(), 1).with(SpoiledBatch.Flaw.VALUE);
        }
        stop();
        start();

        copy().copy(log(), CHUNK_BYTES);
        assertThat(copy().log().logEndOffset()).isEqualTo(isDamaged ? 0 : 3);

        assertThat(manager.moves().finish(copy(), CHUNK_BYTES)).isPresent();
        assertThat(LogFixture.values(log(), 0)).containsExactly("1", "2", "3");
    }

    @Test
    void ofTwoCopiesOneIsRemovedAtTheStartAndTheOtherFinishesTheMove() throws IOException {
        copied();
        Path first = copy().log().dir().toPath();
        stop();
        Path second = Files.createDirectory(first.resolveSibling("orders-0." + ID + "-future"));
        for (String name : first.toFile().list()) {
            Files.copy(first.resolve(name), second.resolve(name));
        }

        start();

        assertThat(List.of(first, second))
                .filteredOn(Files::exists)
                .containsExactly(copy().log().dir().toPath());
        assertThat(LogFixture.values(log(), 0)).containsExactly("1", "2", "3");
        assertThat(manager.moves().finish(copy(), CHUNK_BYTES)).isPresent();
        assertThat(LogFixture.values(log(), 0)).containsExactly("1", "2", "3");
    }

    @Test
    void anIncompleteCopyDoesNotReplaceTheLog() {
        copied();
        append(log(), LogFixture.batch("x".repeat(600_000)));
        append(log(), LogFixture.batch("y".repeat(600_000)));

        assertThat(manager.moves().finish(copy(), CHUNK_BYTES)).isEmpty();
        assertThat(log().logDir()).isEqualTo(temp.resolve("a").toString());
    }

    @Test
    void aCopyIsTruncatedWhereItDivergesFromTheLog() {
        copied();
        PartitionLog log = log();
        // Like a fetcher in a broker that does not know of the copy.
        log.truncateTo(1);
        log.appendAsLeader(
                LogFixture.batch("other"), LogFixture.EPOCH + 1, AppendOrigin.CLIENT, VerificationGuard.SENTINEL);
        log.appendAsLeader(
                LogFixture.batch("records"), LogFixture.EPOCH + 1, AppendOrigin.CLIENT, VerificationGuard.SENTINEL);

        copyAll();

        assertThat(LogFixture.values(copy().log(), 0)).containsExactly("1", "other", "records");
    }

    @Test
    void aCopyStartsOverWhenTheLogIsEmptied() {
        copied();
        manager.truncateFullyAndStartAt(ORDERS, 100);
        append(log(), "100");

        copyAll();

        assertThat(copy().log().logStartOffset()).isEqualTo(100);
        assertThat(LogFixture.values(copy().log(), 100)).containsExactly("100");
    }

    @Test
    void aCopyOfAnEarlierTopicWithTheSameNameIsDiscarded() throws IOException {
        copied();
        File source = log().dir();
        stop();
        Files.move(source.toPath(), temp.resolve("kept"));
        start();

        manager.getOrCreate(ORDERS, Optional.of(Uuid.randomUuid()), true);

        assertThat(manager.moves().find(ORDERS)).isEmpty();
        assertThat(manager.moves().copies()).isEmpty();
    }

    @Test
    void aTopicWhoseNameIsTooLongForACopyStaysWhereItIs() {
        TopicPartition wordy = new TopicPartition("x".repeat(240), 0);
        manager.moves().prefer(wordy, temp.resolve("a").toString());
        manager.getOrCreate(wordy, Optional.empty(), true);

        assertThatThrownBy(() -> manager.moves().begin(wordy, temp.resolve("b").toString()))
                .isInstanceOf(InvalidTopicException.class)
                .hasMessageContaining("too long");
        assertThat(manager.moves().copies()).isEmpty();
    }

    @Test
    void configurationAndDeletionReachTheCopy() {
        copied();
        Properties small = new Properties();
        small.setProperty("segment.bytes", "5000");
        manager.updateConfig("orders", small);
        assertThat(copy().log().config().segmentSize).isEqualTo(5000);

        manager.deleteAsync(List.of(ORDERS));

        assertThat(manager.moves().find(ORDERS)).isEmpty();
    }
}
