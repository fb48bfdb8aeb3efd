package io.regent.broker.log;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The unfinished writes of one log directory for which a producer, a leader or the controller waits. Background flushes
 * and reads do not count, since they may take long on a disk that is only busy.
 *
 * <p>Any thread may write, and one thread calls {@link #tick}. A write costs two atomic additions and reads no clock:
 * it joins the current one of two generations, and a new generation begins at the first tick after the older one has
 * finished. Ages are counted in ticks, so a pause of the whole JVM adds only one.
 */
public final class PendingWrites {
    /**
     * @param ticksOfOldest how many ticks the oldest unfinished write has seen at least; 0 if there is none
     * @param ticksWithoutProgress how many ticks have passed since a write has succeeded, or nothing but bookkeeping
     *     was pending
     */
    public record Progress(long ticksOfOldest, long ticksWithoutProgress) {}

    private final AtomicInteger bookkeeping = new AtomicInteger();
    private volatile AtomicInteger current = new AtomicInteger();
    private volatile boolean advanced;

    // Only the thread that ticks uses these fields.
    private AtomicInteger older = new AtomicInteger();
    private Progress progress = new Progress(0, 0);

    /** Counts a write while it runs. */
    public <T> T call(LogEnvironment.DiskWork<T> write) throws IOException {
        AtomicInteger generation = begin();
        try {
            T result = write.run();
            succeeded();
            return result;
        } finally {
            generation.decrementAndGet();
        }
    }

    /** As {@link #call}, for a write that handles its own disk errors. */
    public void run(Runnable write) {
        AtomicInteger generation = begin();
        try {
            write.run();
            succeeded();
        } finally {
            generation.decrementAndGet();
        }
    }

    /**
     * As {@link #run}, for a deletion or a checkpoint. It takes several syncs, whose ends cannot be seen from here, so
     * the disk is assumed to advance while nothing else waits.
     */
    public void runBookkeeping(Runnable write) {
        bookkeeping.incrementAndGet();
        try {
            run(write);
        } finally {
            bookkeeping.decrementAndGet();
        }
    }

    private AtomicInteger begin() {
        AtomicInteger generation = current;
        generation.incrementAndGet();
        return generation;
    }

    private void succeeded() {
        if (!advanced) {
            advanced = true;
        }
    }

    /** Called at regular intervals. */
    public Progress tick() {
        long ticksOfOldest = progress.ticksOfOldest() + 1;
        if (older.get() == 0) {
            AtomicInteger empty = older;
            older = current;
            current = empty;
            ticksOfOldest = older.get() == 0 ? 0 : 1;
        }
        long ticksWithoutProgress = progress.ticksWithoutProgress() + 1;
        if (advanced || older.get() + current.get() <= bookkeeping.get()) {
            advanced = false;
            ticksWithoutProgress = 0;
        }
        progress = new Progress(ticksOfOldest, ticksWithoutProgress);
        return progress;
    }
}
