package io.regent.broker.log;

import static io.regent.broker.log.LogFixture.EPOCH;
import static io.regent.broker.log.LogFixture.START_MS;
import static io.regent.broker.log.LogFixture.append;
import static io.regent.broker.log.LogFixture.config;
import static io.regent.broker.log.LogFixture.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.regent.broker.log.recovery.LogLoader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.EndTransactionMarker;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** An append may fail at each of its writes. No later record gets an offset that is in the files already. */
class FailedAppendTest {
    private static final int PRODUCER = 7;
    private static final int MOST_ACCESSES = 100;

    @TempDir
    Path temp;

    static Stream<Supplier<Throwable>> diskErrors() {
        return Stream.of(
                () -> new IOException("No space left on device"),
                () -> new InternalError("a fault occurred in an unsafe memory access operation"),
                () -> new OutOfMemoryError("Map failed"));
    }

    @ParameterizedTest
    @MethodSource("diskErrors")
    void aDiskErrorAtAnyWriteTakesTheDirectoryOffline(Supplier<Throwable> error) {
        int failed = forEachWrite(error, (fixture, log) -> {
            boolean written = log.store().active().size() > log.logEndOffsetMetadata().relativePositionInSegment;
            if (written || !(error.get() instanceof OutOfMemoryError)) {
                assertThat(fixture.failures.hasOfflineLogDir(log.logDir())).isTrue();
                assertThatThrownBy(() -> append(log, "late")).isInstanceOf(KafkaStorageException.class);
            }
        });

        assertThat(failed).isGreaterThan(5);
    }

    @Test
    void anyOtherFailureIsUndoneAndTheLogStaysInUse() {
        int failed = forEachWrite(() -> new IllegalStateException("unexpected"), (fixture, log) -> {
            assertThat(log.producers().active().get((long) PRODUCER).currentTxnFirstOffset())
                    .isPresent();
            assertThat(endTransaction(log)).isNull();
            append(log, "late");
            assertThat(LogFixture.values(log, 3)).contains("late");
            assertThat(fixture.failures.hasOfflineLogDir(log.logDir())).isFalse();
        });

        assertThat(failed).isGreaterThan(5);
    }

    private interface Check {
        void accept(LogFixture fixture, PartitionLog log);
    }

    /** @return at how many places the end of a transaction failed */
    private int forEachWrite(Supplier<Throwable> error, Check check) {
        for (int accesses = 0; accesses < MOST_ACCESSES; accesses++) {
            LogFixture fixture = new LogFixture(temp.resolve("after-" + accesses));
            PartitionLog log = fixture.open(config());
            append(log, "1", "2");
            log.appendAsLeader(
                    MemoryRecords.withTransactionalRecords(Compression.NONE, PRODUCER, (short) 0, 0, record("k", "3")),
                    EPOCH,
                    AppendOrigin.CLIENT,
                    VerificationGuard.SENTINEL);
            FailingSegment segment = FailingSegment.takePlaceIn(log);
            append(log, "4");
            segment.failAfter(accesses, error.get());
            Throwable thrown = endTransaction(log);
            if (segment.isArmed()) {
                assertThat(thrown).isNull();
                return accesses;
            }
            assertThat(thrown).as("after %d accesses", accesses).isNotNull();
            assertThat(log.logEndOffset()).isEqualTo(4);
            check.accept(fixture, log);
            log.closeHandlers();
            noOffsetIsUsedTwice(fixture);
        }
        throw new AssertionError("An append has no end");
    }

    private static Throwable endTransaction(PartitionLog log) {
        MemoryRecords marker = MemoryRecords.withEndTransactionMarker(
                0, START_MS, EPOCH, PRODUCER, (short) 0, new EndTransactionMarker(ControlRecordType.ABORT, 0));
        return catchThrowable(
                () -> log.appendAsLeader(marker, EPOCH, AppendOrigin.COORDINATOR, VerificationGuard.SENTINEL));
    }

    private static void noOffsetIsUsedTwice(LogFixture fixture) {
        PartitionLog found = new LogFixture(fixture.dir.getParentFile().toPath())
                .open(config(), new LogLoader.Checkpoints(false, 0, 0));
        List<Long> offsets = new ArrayList<>();
        for (RecordBatch batch : found.store().active().log().batches()) {
            batch.forEach(record -> offsets.add(record.offset()));
        }
        assertThat(offsets).isSorted().doesNotHaveDuplicates().startsWith(0L, 1L, 2L, 3L);
        assertThat(LogFixture.values(found, 0)).startsWith("1", "2", "3", "4");
    }
}
