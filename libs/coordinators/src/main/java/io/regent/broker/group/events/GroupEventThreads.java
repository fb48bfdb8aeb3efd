package io.regent.broker.group.events;

import com.google.common.util.concurrent.Uninterruptibles;
import io.regent.broker.group.events.GroupEvents.Event;
import io.regent.broker.group.metrics.RuntimeMetrics;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/**
 * Runs the events of all partitions: those of one partition sequentially, and the partitions in turns. Waking a thread
 * costs more than most events do. So a thread wakes no other for its partition's next event, and a caller may run its
 * own event if the partition is idle. Thread-safe.
 *
 * <p>Kafka's event processor cannot let a network thread run a heartbeat, and the switches between threads cost nearly
 * as much as the rest.
 */
public final class GroupEventThreads implements GroupEvents.Processor, AutoCloseable {
    /** How often a waiting thread records its idle time. It is short compared with the metric's windows of 30 s. */
    private static final long WAIT_MS = 3_000;

    private record Queued(Event event, long sinceMs) {}

    private final RuntimeMetrics metrics;
    private final List<Thread> threads;

    /** Guards the fields below, and makes each event of a partition happen before the next. */
    private final Lock lock = new ReentrantLock();

    private final Condition changed = lock.newCondition();

    /** The waiting events of each partition that has a running or a waiting one. */
    private final Map<TopicPartition, Queue<Queued>> busy = new HashMap<>();

    /** The busy partitions that have no running event. */
    private final Queue<TopicPartition> ready = new ArrayDeque<>();

    private boolean closed;

    public GroupEventThreads(int count, RuntimeMetrics metrics) {
        this.metrics = metrics;
        Thread.Builder builder = Thread.ofPlatform().daemon(false).name("group-coordinator-event-processor-", 0);
        this.threads = IntStream.range(0, count)
                .mapToObj(any -> builder.unstarted(this::work))
                .toList();
        metrics.registerEventQueueSizeGauge(this::waitingEvents);
        threads.forEach(Thread::start);
    }

    @Override
    public void submit(Event event, boolean mayRunHere) {
        Queued queued = new Queued(event, metrics.nowMs());
        boolean isRejected;
        lock.lock();
        try {
            isRejected = closed;
            if (!isRejected && !claimOrQueue(queued, mayRunHere)) {
                return;
            }
        } finally {
            lock.unlock();
        }
        if (isRejected) {
            event.reject();
        } else {
            run(queued, true);
        }
    }

    /** Returns true if the caller must run the event. It must hold the lock. */
    private boolean claimOrQueue(Queued queued, boolean mayRunHere) {
        TopicPartition partition = queued.event().partition();
        if (!busy.containsKey(partition)) {
            busy.put(partition, new ArrayDeque<>());
            if (mayRunHere) {
                return true;
            }
            ready.add(partition);
            changed.signal();
        }
        busy.get(partition).add(queued);
        return false;
    }

    private void work() {
        for (Optional<Queued> next = take(); next.isPresent(); next = take()) {
            run(next.get(), false);
        }
    }

    /** Waits for an event. Returns empty when the threads are closed and the last event, on any thread, has ended. */
    private Optional<Queued> take() {
        lock.lock();
        try {
            while (ready.isEmpty()) {
                if (closed && busy.isEmpty()) {
                    changed.signalAll();
                    return Optional.empty();
                }
                long startMs = metrics.nowMs();
                var _ = Uninterruptibles.awaitUninterruptibly(changed, WAIT_MS, TimeUnit.MILLISECONDS);
                metrics.recordIdleSince(startMs, threads.size());
            }
            return Optional.of(busy.get(ready.remove()).remove());
        } finally {
            lock.unlock();
        }
    }

    private void run(Queued queued, boolean isOnCaller) {
        try {
            long startMs = metrics.nowMs();
            metrics.recordEventQueueTime(startMs - queued.sinceMs());
            queued.event().run();
            metrics.recordEventQueueProcessingTime(metrics.nowMs() - startMs);
        } finally {
            release(queued.event().partition(), isOnCaller);
        }
    }

    private void release(TopicPartition partition, boolean isOnCaller) {
        lock.lock();
        try {
            boolean hasMore = !busy.get(partition).isEmpty();
            if (hasMore) {
                ready.add(partition);
            } else {
                busy.remove(partition);
            }
            // An event thread continues by itself, but a caller leaves.
            if (isOnCaller && (hasMore || closed)) {
                changed.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    private int waitingEvents() {
        lock.lock();
        try {
            return busy.values().stream().mapToInt(Queue::size).sum();
        } finally {
            lock.unlock();
        }
    }

    /** Rejects the waiting events and all later ones, and returns when no event runs on any thread. */
    @Override
    public void close() {
        List<Queued> left = new ArrayList<>();
        lock.lock();
        try {
            closed = true;
            busy.values().forEach(left::addAll);
            busy.values().forEach(Queue::clear);
            ready.forEach(busy::remove);
            ready.clear();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
        left.forEach(queued -> queued.event().reject());
        threads.forEach(Uninterruptibles::joinUninterruptibly);
    }
}
