package io.regent.broker.log.manager;

import static io.regent.broker.log.LogFixture.append;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.FakeTime;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.PausingSegment;
import io.regent.broker.log.directory.OffsetCheckpointFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.EndTransactionMarker;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.LogStartOffsetIncrementReason;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The entries that a crash leaves in the checkpoints must not apply to later records. */
class StaleCheckpointsTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @TempDir
    Path temp;

    private ManagedLogs logs;

    @BeforeEach
    void writeLogThatStartsAtTwo() {
        logs = new ManagedLogs(temp, new FakeTime(LogFixture.START_MS));
        logs.start();
        PartitionLog log = logInA();
        append(log, "0", "1", "2");
        log.updateHighWatermark(3);
        log.maybeIncrementLogStartOffset(2, LogStartOffsetIncrementReason.ClientRecordDeletion);
        logs.close();
    }

    @AfterEach
    void stop() {
        logs.close();
    }

    private PartitionLog logInA() {
        logs.manager.moves().prefer(ORDERS, logs.dir("a"));
        return logs.log(ORDERS);
    }

    private void assertThatANewLogSurvivesACrash() {
        append(logInA(), "new");
        logs.crash();
        logs.start();
        PartitionLog log = logs.log(ORDERS);
        assertThat(LogFixture.values(log, log.logStartOffset())).containsExactly("new");
    }

    @Test
    void aDeletionRemovesOnlyItsOwnHighWatermark() {
        TopicPartition bills = new TopicPartition("bills", 0);
        logs.start();
        logs.manager.moves().prefer(bills, logs.dir("a"));
        append(logs.log(bills), "kept");
        logs.manager.writeHighWatermarks(PartitionLog::logEndOffset);

        logs.manager.deleteAsync(List.of(ORDERS));

        assertThatANewLogSurvivesACrash();
        assertThat(logs.manager.readHighWatermarks()).isEqualTo(Map.of(bills, 1L));
    }

    @Test
    void aNewLogDoesNotInheritTheStartOfOneThatWasGoneAtStartup() throws IOException {
        Utils.delete(temp.resolve("a/orders-0").toFile());
        logs.start();

        assertThatANewLogSurvivesACrash();
    }

    @Test
    void aNewLogDoesNotInheritTheStartOfOneThatHasJustMovedAway() {
        logs.start();
        LogMoves moves = logs.manager.moves();
        assertThat(moves.finish(moves.begin(ORDERS, logs.dir("b")).orElseThrow(), 1 << 20))
                .isPresent();
        logs.manager.deleteAsync(List.of(ORDERS));

        assertThatANewLogSurvivesACrash();
    }

    @Test
    void compactionExposesNoAbortedRecordThoughACrashLowersTheLogStart() {
        logs.topicConfig.setProperty("cleanup.policy", "compact");
        logs.topicConfig.setProperty("min.cleanable.dirty.ratio", "0");
        logs.start();
        PartitionLog log = logInA();
        append(
                log,
                MemoryRecords.withTransactionalRecords(
                        Compression.NONE, 7, (short) 0, 0, LogFixture.record("k", "aborted")));
        EndTransactionMarker abort = new EndTransactionMarker(ControlRecordType.ABORT, 0);
        log.appendAsFollower(
                MemoryRecords.withEndTransactionMarker(4, LogFixture.START_MS, LogFixture.EPOCH, 7, (short) 0, abort),
                LogFixture.EPOCH);
        append(log, LogFixture.batch(LogFixture.record("other", "kept")));
        LogFixture.roll(log);
        log.updateHighWatermark(6);
        log.maybeIncrementLogStartOffset(5, LogStartOffsetIncrementReason.LeaderOffsetIncremented);
        assertThat(logs.manager.cleaner().cleanDue()).isTrue();

        logs.crash();
        logs.start();

        assertThat(LogFixture.values(logs.log(ORDERS), 2)).contains("kept").doesNotContain("aborted");
    }

    @Test
    void theCleanerListsALogOnDiskBeforeItsFirstPass() {
        logs.topicConfig.setProperty("cleanup.policy", "compact");
        logs.topicConfig.setProperty("min.cleanable.dirty.ratio", "0");
        logs.start();
        PartitionLog log = logInA();
        LogFixture.roll(log);
        log.updateHighWatermark(3);
        Path checkpoint = temp.resolve("a").resolve(OffsetCheckpointFile.CLEANER);
        StringBuilder duringPass = new StringBuilder();
        PausingSegment.firstOf(log).beforeIndex(() -> duringPass.append(Files.readString(checkpoint)));

        logs.manager.cleaner().cleanDue();

        assertThat(duringPass).contains("orders 0 2");
    }

    @ParameterizedTest
    @ValueSource(strings = {OffsetCheckpointFile.RECOVERY_POINT, OffsetCheckpointFile.CLEANER})
    void anEntryBeyondTheLogEndIsLoweredAtStartup(String file) throws IOException {
        Files.writeString(temp.resolve("a").resolve(file), "0\n1\norders 0 50\n");

        logs.start();

        assertThat(OffsetCheckpointFile.readIfExists(temp.resolve("a").toFile(), file)
                        .get(ORDERS))
                .isLessThanOrEqualTo(3);
    }
}
