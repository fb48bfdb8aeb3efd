package io.regent.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.apache.kafka.storage.internals.log.AbstractIndex;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cleaners of all replicas have a log flushed while producers write to it. */
class ActiveSegmentFlushTest {
    @TempDir
    Path logDir;

    @Test
    void aFlushDoesNotTakeTheIndexLocksThatAppendsNeed() throws Exception {
        PartitionLog log = new LogFixture(logDir).open(LogFixture.config());
        LogFixture.append(log, "a");
        LogSegment active = log.store().active();
        List<Lock> locks = List.of(lockOf(active.offsetIndex()), lockOf(active.timeIndex()));
        FutureTask<Long> flush = new FutureTask<>(() -> {
            log.flush();
            return log.store().flushes().recoveryPoint();
        });

        locks.forEach(Lock::lock);
        try {
            Thread.ofPlatform().daemon().start(flush);
            assertThat(flush.get(30, TimeUnit.SECONDS)).isOne();
        } finally {
            locks.forEach(Lock::unlock);
            log.close();
        }
    }

    private static Lock lockOf(AbstractIndex index) throws ReflectiveOperationException {
        Field lock = AbstractIndex.class.getDeclaredField("lock");
        lock.setAccessible(true);
        return (Lock) lock.get(index);
    }
}
