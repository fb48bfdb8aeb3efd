package io.regent.broker.log.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WritebackTest {
    private static final int STEP = (int) Writeback.MIN_FLUSH_BYTES / 4;

    private final Queue<Runnable> thread = new ArrayDeque<>();
    private final Writeback writeback = new Writeback(thread::add);

    private final class FakeLog implements Writeback.Log {
        long dirtyBytes;
        int flushes;
        boolean hasFailed;

        void append(long bytes) {
            dirtyBytes += bytes;
            writeback.appended(this, (int) bytes);
        }

        @Override
        public long dirtyBytes() {
            return dirtyBytes;
        }

        @Override
        public void flushRecords() {
            flushes++;
            if (hasFailed) {
                throw new KafkaStorageException("as a test wants it");
            }
            dirtyBytes = 0;
        }
    }

    private void runThread() {
        while (!thread.isEmpty()) {
            thread.remove().run();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 12, 200})
    void steadyWritesLeaveLittleUnflushed(int count) {
        List<FakeLog> logs = Stream.generate(FakeLog::new).limit(count).toList();
        long bound = Writeback.MAX_DIRTY_BYTES + Writeback.CHECK_BYTES + count * Writeback.MIN_FLUSH_BYTES;
        long total = 1L << 30;

        for (int i = 0; i < total / STEP; i++) {
            logs.get(i % count).append(STEP);
            runThread();
            assertThat(logs.stream().mapToLong(FakeLog::dirtyBytes).sum()).isLessThanOrEqualTo(bound);
        }

        assertThat(logs.stream().mapToLong(log -> log.flushes).sum())
                .isLessThanOrEqualTo(total / Writeback.MIN_FLUSH_BYTES);
    }

    @Test
    void nothingIsFlushedWithinTheLimit() {
        FakeLog log = new FakeLog();

        log.append(Writeback.MAX_DIRTY_BYTES);
        runThread();

        assertThat(log.flushes).isZero();
    }

    @Test
    void quietLogsDoNotEvenWakeTheThread() {
        Stream.generate(FakeLog::new).limit(4_000).forEach(log -> log.append(Writeback.MIN_FLUSH_BYTES - 1));

        assertThat(thread).isEmpty();
    }

    @Test
    void onlyTheLargestLogIsFlushedIfThatSuffices() {
        FakeLog small = new FakeLog();
        FakeLog large = new FakeLog();

        small.append(Writeback.CHECK_BYTES);
        large.append(Writeback.MAX_DIRTY_BYTES);

        assertThat(thread).hasSize(1);
        runThread();
        assertThat(List.of(small.flushes, large.flushes)).containsExactly(0, 1);
    }

    @Test
    void aLogThatCannotBeFlushedIsLeftOutAfterwards() {
        FakeLog failed = new FakeLog();
        FakeLog other = new FakeLog();
        failed.hasFailed = true;
        failed.append(3 * Writeback.MAX_DIRTY_BYTES);
        runThread();

        other.append(2 * Writeback.MAX_DIRTY_BYTES);
        runThread();

        assertThat(List.of(failed.flushes, other.flushes)).containsExactly(1, 1);
    }
}
