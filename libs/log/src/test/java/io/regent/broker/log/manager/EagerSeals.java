package io.regent.broker.log.manager;

import io.regent.broker.log.FakeClocks;
import io.regent.broker.log.FakeScheduler;
import io.regent.broker.log.FakeTime;
import io.regent.broker.log.LogEnvironment;
import io.regent.broker.log.LogFixture;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;

/** Runs {@link BackgroundFlushes} without a minimum size for seals, which the small logs of a test would not reach. */
public final class EagerSeals {
    private static final long NEVER_BYTES = Integer.MAX_VALUE;

    private EagerSeals() {}

    /** Moves the clock, and runs one round on all logs and copies. */
    public static void runAfter(long idleMs, FakeTime time, LogManager manager, Runnable checkpoint) {
        FakeScheduler scheduler = new FakeScheduler(time);
        LogEnvironment environment = new LogEnvironment(
                time,
                FakeClocks.of(time::milliseconds),
                scheduler,
                new LogDirFailureChannel(1),
                900_000,
                new ProducerStateManagerConfig(86_400_000, false),
                LogFixture.silent());
        var limits = new BackgroundFlushes.Limits(NEVER_BYTES, NEVER_BYTES, NEVER_BYTES, NEVER_BYTES, 0);
        new BackgroundFlushes(limits, environment, environment.writesIn("all"), manager::logsAndCopies, checkpoint)
                .start();
        scheduler.advance(idleMs);
    }
}
