package io.regent.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.log.tail.RecentAppends;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.storage.internals.log.FetchIsolation;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogSliceTest {
    private LogFixture fixture;
    private PartitionLog log;

    @BeforeEach
    void open(@TempDir Path dir) {
        fixture = new LogFixture(dir);
        log = fixture.open(LogFixture.config());
        LogFixture.append(log, "a", "b");
    }

    @AfterEach
    void close() {
        log.closeHandlers();
    }

    private LogSlice readFrom(long offset) {
        return (LogSlice) log.read(offset, 1 << 20, FetchIsolation.LOG_END, true).records;
    }

    @Test
    void onlyRecentAppendsAreSentWithoutVerifyingThem() throws IOException {
        fixture.time.sleep(RecentAppends.RECENT_MS);
        LogFixture.append(log, "c");
        LogSlice old = readFrom(0);
        LogSlice recent = readFrom(2);
        // From now on, an access to the file shows as an exception.
        log.store().active().log().channel().close();

        assertThat(recent.verified()).isSameAs(recent);
        assertThat(old.verified().sizeInBytes()).isZero();
        fixture.time.sleep(RecentAppends.RECENT_MS);
        assertThat(recent.verified().sizeInBytes()).isZero();
    }

    @Test
    void aSliceBelowTruncationsKeepsItsRecords() throws IOException {
        LogSlice slice = readFrom(0);
        ByteBuffer expected = TestSegment.bytesInFile(slice);
        LogFixture.append(log, "c");
        LogFixture.roll(log);
        LogFixture.append(log, "d", "e");

        log.truncateTo(4);
        log.truncateTo(2);
        LogFixture.append(log, "other");

        ByteBuffer copy = ByteBuffer.allocate(slice.sizeInBytes());
        slice.copy(0, copy);
        assertThat(copy).isEqualTo(expected);
    }

    @Test
    void aTruncatedSliceStaysInvalidAfterAnyNumberOfHigherTruncations() {
        LogSlice slice = readFrom(0);
        log.truncateTo(1);

        for (int i = 0; i < 2 * ChangeCounter.MAX_POINTS; i++) {
            LogFixture.append(log, "c", "d");
            log.truncateTo(2);
            assertThatThrownBy(slice::requireUntruncated).hasMessageContaining("truncated");
        }
    }

    @Test
    void noSliceOutlivesTheEmptyingOfItsLog() {
        LogSlice slice = readFrom(0);

        log.truncateFullyAndStartAt(10);

        assertThatThrownBy(slice::requireUntruncated).hasMessageContaining("truncated");
    }

    @Test
    void aReadThatMeetsATruncationIsNoDiskFailure() {
        CompletableFuture<Void> truncations = CompletableFuture.runAsync(() -> {
            for (int round = 0; round < 200; round++) {
                for (int i = 0; i < 50; i++) {
                    LogFixture.append(log, "c");
                }
                log.truncateTo(49);
                log.truncateTo(1);
            }
        });

        while (!truncations.isDone()) {
            try {
                var _ = log.read(45, 4096, FetchIsolation.LOG_END, true);
            } catch (KafkaException e) {
                assertThat(e).hasMessageNotContaining("Disk error");
            }
        }

        assertThat(truncations).isCompleted();
    }
}
