package io.regent.broker.lifecycle;

import io.regent.common.EssentialThreads;
import java.util.concurrent.ScheduledFuture;
import org.apache.kafka.server.util.KafkaScheduler;

/**
 * Kafka's scheduler, with all periodic tasks watched. It logs what a task throws and repeats the task; but when there
 * is no memory for logging, the task silently never runs again. Thread-safe.
 */
public final class WatchedScheduler extends KafkaScheduler {
    private final EssentialThreads essential = EssentialThreads.current();

    public WatchedScheduler(int threads) {
        super(threads);
    }

    @Override
    public ScheduledFuture<?> schedule(String name, Runnable task, long delayMs, long periodMs) {
        ScheduledFuture<?> scheduled = super.schedule(name, task, delayMs, periodMs);
        if (periodMs > 0) {
            essential.watchPeriodic(name, scheduled);
        }
        return scheduled;
    }
}
