package io.regent.broker.group;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.coordinator.group.CoordinatorRecord;
import org.apache.kafka.coordinator.group.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.group.runtime.CoordinatorTimer;
import org.apache.kafka.server.util.timer.Timer;
import org.apache.kafka.server.util.timer.TimerTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The timeouts of a partition's groups: of sessions, rebalances and expired offsets.
 *
 * <p>Used by the partition's events only; an expired timeout runs as an event too.
 */
final class GroupTimers implements CoordinatorTimer<Void, CoordinatorRecord> {
    private static final Logger LOG = LoggerFactory.getLogger(GroupTimers.class);
    private static final long RETRY_BACKOFF_MS = 500;

    private final Timer timer;
    private final Consumer<Runnable> events;
    private final Consumer<CoordinatorResult<Void, CoordinatorRecord>> outcomes;
    private final Map<String, TimerTask> tasks = new HashMap<>();

    /**
     * @param events submits an event of the partition; called by the timer's thread
     * @param outcomes applies the changes that a timeout makes to the groups
     */
    GroupTimers(Timer timer, Consumer<Runnable> events, Consumer<CoordinatorResult<Void, CoordinatorRecord>> outcomes) {
        this.timer = timer;
        this.events = events;
        this.outcomes = outcomes;
    }

    @Override
    public void schedule(
            String key, long delay, TimeUnit unit, boolean retry, TimeoutOperation<Void, CoordinatorRecord> operation) {
        schedule(key, delay, unit, retry, RETRY_BACKOFF_MS, operation);
    }

    @Override
    public void schedule(
            String key,
            long delay,
            TimeUnit unit,
            boolean retry,
            long retryBackoffMs,
            TimeoutOperation<Void, CoordinatorRecord> operation) {
        TimerTask task = new TimerTask(unit.toMillis(delay)) {
            @Override
            public void run() {
                events.accept(() -> expire(this));
            }

            private void expire(TimerTask due) {
                // The timeout may have been cancelled or replaced while its event was queued.
                if (!tasks.remove(key, due)) {
                    return;
                }
                try {
                    outcomes.accept(operation.generateRecords());
                } catch (RuntimeException e) {
                    LOG.warn("Failed to handle group timeout {}{}", key, retry ? "; retrying" : "", e);
                    if (retry) {
                        schedule(key, retryBackoffMs, TimeUnit.MILLISECONDS, true, retryBackoffMs, operation);
                    }
                }
            }
        };
        TimerTask before = tasks.put(key, task);
        if (before != null) {
            before.cancel();
        }
        timer.add(task);
    }

    @Override
    public void scheduleIfAbsent(
            String key, long delay, TimeUnit unit, boolean retry, TimeoutOperation<Void, CoordinatorRecord> operation) {
        if (!tasks.containsKey(key)) {
            schedule(key, delay, unit, retry, operation);
        }
    }

    @Override
    public void cancel(String key) {
        TimerTask task = tasks.remove(key);
        if (task != null) {
            task.cancel();
        }
    }

    void cancelAll() {
        tasks.values().forEach(TimerTask::cancel);
        tasks.clear();
    }
}
