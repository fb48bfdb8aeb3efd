package io.regent.broker.log.power;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.LogFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.LogStartOffsetIncrementReason;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Counts the real flushes that a rarely written log causes with a broker's default limits. */
@Tag("thorough")
@EnabledOnOs(OS.LINUX)
@ExtendWith(FileCalls.class)
class FlushCountTest implements FileCalls.Listener {
    private final List<String> flushed = new ArrayList<>();
    private Broker broker;
    private Path dir;

    @BeforeEach
    void createLog(@TempDir(factory = InMemory.class) Path root) {
        broker = new Broker(root, new Properties());
        dir = broker.log().dir().toPath();
        idleForHours();
    }

    @AfterEach
    void stop() {
        broker.kill();
    }

    @Test
    void smallRecordsCauseNoFlushEvenAsTheFirstOfTheirLogOrEpoch() {
        assertThat(flushesForRecord(100, 1)).isEmpty();
        assertThat(flushesForRecord(100, 1)).isEmpty();
        assertThat(flushesForRecord(100, 2)).isEmpty();
    }

    @Test
    void aLogIsSealedWithItsSnapshotOnceItsRecordsAddUp() {
        assertThat(flushesForRecord(40_000, 1)).contains(".log", "leader-epoch-checkpoint.tmp");

        assertThat(flushesForRecord(20_000, 1)).isEmpty();
        assertThat(flushesForRecord(20_000, 1)).containsExactly(".log", ".index", ".timeindex", ".snapshot", "t-0");
        assertThat(broker.log().maintenance().unflushedBytes()).isZero();
    }

    @Test
    void onlyTheFirstRecordOfALowerEpochIsFlushed() {
        assertThat(flushesForRecord(100, 5)).isEmpty();

        assertThat(flushesForRecord(100, 2)).containsOnlyOnce(".log");
        assertThat(flushesForRecord(100, 2)).isEmpty();
    }

    @Test
    void aStopFlushesTheDirectoryOnceAndNoSnapshotThatAShortScanReplaces() {
        appendIdempotent();

        FileCalls.during(broker.log()::close, this);

        assertThat(flushed).containsExactly(".log", ".index", ".timeindex", "leader-epoch-checkpoint.tmp", "t-0");
    }

    @Test
    void aStopFlushesTheSnapshotOfAProducerWhoseRecordsAreDeleted() {
        appendIdempotent();
        LogFixture.append(broker.log(), LogFixture.batch("kept"));
        broker.log().updateHighWatermark(2);
        broker.log().maybeIncrementLogStartOffset(1, LogStartOffsetIncrementReason.ClientRecordDeletion);

        FileCalls.during(broker.log()::close, this);

        assertThat(flushed).contains(".snapshot");
    }

    @Test
    void aFlushIncludesTheIndexesOnlyIfTheyHaveNewEntries() {
        assertThat(flushesOfLogAfter(100)).contains(".log", ".index", ".timeindex");
        assertThat(flushesOfLogAfter(5_000)).containsExactly(".log");
        // The batch that follows index.interval.bytes gets an entry.
        assertThat(flushesOfLogAfter(100)).containsExactly(".log", ".index", ".timeindex");
        assertThat(flushesOfLogAfter(100)).containsExactly(".log");
    }

    private List<String> flushesOfLogAfter(int appendedBytes) {
        LogFixture.append(broker.log(), LogFixture.batch("v".repeat(appendedBytes)));
        flushed.clear();
        FileCalls.during(broker.log()::flush, this);
        return List.copyOf(flushed);
    }

    private void appendIdempotent() {
        LogFixture.append(broker.log(), LogFixture.idempotent(7, 0, 0, new SimpleRecord(1, new byte[1])));
    }

    /** The names, without offsets, of the log's files that are flushed for the record and in the following hours. */
    private List<String> flushesForRecord(int bytes, int epoch) {
        flushed.clear();
        FileCalls.during(
                () -> {
                    broker.log().assignEpochStartOffset(epoch, broker.log().logEndOffset());
                    broker.log()
                            .appendAsLeader(
                                    LogFixture.batch("v".repeat(bytes)),
                                    epoch,
                                    AppendOrigin.CLIENT,
                                    VerificationGuard.SENTINEL);
                    idleForHours();
                },
                this);
        return List.copyOf(flushed);
    }

    private void idleForHours() {
        IntStream.range(0, 5).forEach(hour -> broker.scheduler.advance(3_600_000));
    }

    @Override
    public void changed() {}

    @Override
    public void flushed(Object key) throws IOException {
        try (Stream<Path> files = Files.walk(dir)) {
            for (Path file : files.toList()) {
                if (FileCalls.keyOf(file).equals(key)) {
                    flushed.add(file.getFileName().toString().replaceFirst("^\\d+", ""));
                }
            }
        }
    }
}
