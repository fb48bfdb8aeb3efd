package io.regent.broker.log.disk;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.apache.kafka.server.util.Scheduler;

/**
 * Runs disk writes that nobody waits for one at a time, with a pause after each turn. A failover changes the leader
 * epochs of thousands of logs, and flushing them all at once would delay ZooKeeper and the appends on the same disk.
 * Any thread may call it. A write is queued at most once, so the number of logs bounds the queue.
 */
public final class PacedWrites {
    public static final long PAUSE_MS = 10;

    /**
     * A pause after each topic id would add to its processor time, and leave more ids for first appends to wait for.
     * The turns still end, so that the scheduler's other tasks run even if it has only one thread.
     */
    public static final int TOPIC_IDS_PER_TURN = 50;

    private final Scheduler scheduler;
    private final int writesPerTurn;

    @GuardedBy("this")
    private final SequencedSet<Runnable> waiting = new LinkedHashSet<>();

    @GuardedBy("this")
    private boolean busy;

    public PacedWrites(Scheduler scheduler, int writesPerTurn) {
        this.scheduler = scheduler;
        this.writesPerTurn = writesPerTurn;
    }

    /**
     * Queues a write, or runs it on the calling thread if it need not wait.
     *
     * @param first whether it goes ahead of the waiting writes
     */
    public void submit(Runnable write, boolean first) {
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
        runTurn();
    }

    private void runTurn() {
        boolean isDrained = false;
        try {
            for (int i = 0; i < writesPerTurn && !isDrained; i++) {
                isDrained = !runNext();
            }
        } finally {
            if (!isDrained) {
                var _ = scheduler.scheduleOnce("paced-writes", this::runTurn, PAUSE_MS);
            }
        }
    }

    /** Returns false if no write was waiting. */
    private boolean runNext() {
        Runnable write;
        synchronized (this) {
            if (waiting.isEmpty()) {
                busy = false;
                return false;
            }
            write = waiting.removeFirst();
        }
        write.run();
        return true;
    }
}
