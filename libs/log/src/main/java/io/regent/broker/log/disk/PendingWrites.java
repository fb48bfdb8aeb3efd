package io.regent.broker.log.disk;

import java.io.IOException;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * The unfinished writes of one log directory for which a producer, a leader or the controller waits. Background flushes
 * and reads do not count, since they may take long on a disk that is only busy.
 *
 * <p>Any thread may write, and one thread calls {@link #tick}. A write costs a few atomic operations and reads no
 * clock: it joins the current one of two generations, and a new generation begins at the first tick after the older one
 * has finished. Ages are counted in ticks, so a pause of the whole JVM adds only one.
 */
public final class PendingWrites {
    /**
     * @param ticksOfOldest how many ticks the oldest unfinished write has seen at least; 0 if there is none
     * @param ticksWithoutProgress how many ticks have passed since a write has succeeded, or nothing but bookkeeping
     *     was pending, without those at which the writer only needed a processor
     */
    public record Progress(long ticksOfOldest, long ticksWithoutProgress) {}

    /** A thread that writes. */
    public interface Writer {
        /** Whether it runs or waits for a processor. It is false if that is unknown. */
        boolean isRunnable();
    }

    private final Supplier<Writer> currentThread;
    private final AtomicInteger bookkeeping = new AtomicInteger();
    private final AtomicInteger even = new AtomicInteger();
    private final AtomicInteger odd = new AtomicInteger();
    private final Set<Runnable> wakeUps = new CopyOnWriteArraySet<>();

    /** The threads of the pending writes, oldest first. */
    private final Queue<Writer> writers = new ConcurrentLinkedQueue<>();

    private volatile AtomicInteger current = even;
    private volatile boolean advanced;

    // Only the thread that ticks uses these fields.
    private AtomicInteger older = odd;
    private Progress progress = new Progress(0, 0);

    public PendingWrites(Supplier<Writer> currentThread) {
        this.currentThread = currentThread;
    }

    /** Counts a write while it runs. */
    public <T> T call(DiskWork<T> write) throws IOException {
        Writer writer = currentThread.get();
        AtomicInteger generation = begin(writer);
        try {
            wake();
            T result = write.run();
            succeeded();
            return result;
        } finally {
            end(generation, writer);
        }
    }

    /** As {@link #call}, for a write that handles its own disk errors. */
    public void run(Runnable write) {
        Writer writer = currentThread.get();
        AtomicInteger generation = begin(writer);
        try {
            wake();
            write.run();
            succeeded();
        } finally {
            end(generation, writer);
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

    private AtomicInteger begin(Writer writer) {
        writers.add(writer);
        AtomicInteger generation = current;
        generation.incrementAndGet();
        return generation;
    }

    private void end(AtomicInteger generation, Writer writer) {
        generation.decrementAndGet();
        writers.remove(writer);
    }

    /**
     * Runs a task once: when the next write begins, or now if one is pending. A write is counted before it looks for
     * tasks, and a task is added before it looks for writes, so they cannot miss each other.
     *
     * @param wakeUp may run on the writer's thread, and must not block
     */
    public void wakeOnWrite(Runnable wakeUp) {
        wakeUps.add(wakeUp);
        if (even.get() + odd.get() > 0) {
            wake();
        }
    }

    /** Withdraws a task of {@link #wakeOnWrite}. Returns false if a write has taken it already. */
    public boolean withdraw(Runnable wakeUp) {
        return wakeUps.remove(wakeUp);
    }

    private void wake() {
        if (!wakeUps.isEmpty()) {
            for (Runnable wakeUp : wakeUps) {
                if (withdraw(wakeUp)) {
                    wakeUp.run();
                }
            }
        }
    }

    private void succeeded() {
        if (!advanced) {
            advanced = true;
        }
    }

    /** Called at regular intervals while writes are pending. */
    public Progress tick() {
        long ticksOfOldest = progress.ticksOfOldest() + 1;
        if (older.get() == 0) {
            AtomicInteger empty = older;
            older = current;
            current = empty;
            ticksOfOldest = older.get() == 0 ? 0 : 1;
        }
        long ticksWithoutProgress = progress.ticksWithoutProgress();
        if (advanced || older.get() + current.get() <= bookkeeping.get()) {
            advanced = false;
            ticksWithoutProgress = 0;
        } else if (!needsOnlyProcessor()) {
            ticksWithoutProgress++;
        }
        progress = new Progress(ticksOfOldest, ticksWithoutProgress);
        return progress;
    }

    /** On an overloaded machine, a first write needs seconds to load its code, although the disk is idle. */
    private boolean needsOnlyProcessor() {
        // Later writes may well wait for the locks of the oldest.
        Writer oldest = writers.peek();
        return oldest != null && oldest.isRunnable();
    }
}
