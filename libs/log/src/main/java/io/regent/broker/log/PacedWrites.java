package io.regent.broker.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.apache.kafka.server.util.Scheduler;

/**
 * Runs disk writes that nobody waits for one at a time, with a pause after each. A failover changes the leader epochs
 * of thousands of logs, and flushing them all at once would delay ZooKeeper and the appends on the same disk. Any
 * thread may call it. A write is queued at most once, so the number of logs bounds the queue.
 */
public final class PacedWrites {
    static final long PAUSE_MS = 10;

    private final Scheduler scheduler;

    @GuardedBy("this")
    private final SequencedSet<Runnable> waiting = new LinkedHashSet<>();

    @GuardedBy("this")
    private boolean busy;

    PacedWrites(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /**
     * Queues a write, or runs it on the calling thread if it need not wait.
     *
     * @param first whether it goes ahead of the waiting writes
     */
    void submit(Runnable write, boolean first) {
        synchronized (this) {
            if (first) {
                waiting.addFirst(write);
            } else {
                waiting.add(write);
            }
            if (busy) {
                return;
            }
            busy = true;
        }
        runNext();
    }

    private void runNext() {
        Runnable write;
        synchronized (this) {
            if (waiting.isEmpty()) {
                busy = false;
                return;
            }
            write = waiting.removeFirst();
        }
        try {
            write.run();
        } finally {
            var unused = scheduler.scheduleOnce("paced-writes", this::runNext, PAUSE_MS);
        }
    }
}
