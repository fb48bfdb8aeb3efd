package io.regent.broker.log.disk;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the bytes that the logs of one directory have not flushed, so that a leader's first flush after a failure is
 * short. Any thread may call it.
 *
 * <p>While the logs have more than {@link #MAX_DIRTY_BYTES} together, the one with the most is flushed. That happens on
 * a thread of its own, and appends never wait for it. A log with less than {@link #MIN_FLUSH_BYTES} does not count, and
 * is left to the kernel. So a quiet log costs nothing, and thousands of slow logs cause no flood of small flushes.
 */
public final class Writeback {
    /** A disk of 125 MB/s writes this in half a second. A lower limit needs more flushes, which cost CPU time. */
    static final long MAX_DIRTY_BYTES = 64L << 20;

    /** Below this size, a flush takes longer for the file system's journal than for the records. */
    static final long MIN_FLUSH_BYTES = 256L << 10;

    /**
     * The logs are measured whenever they have grown by this much, because waking the thread costs more than an append.
     */
    static final long CHECK_BYTES = 4L << 20;

    private static final Logger LOG = LoggerFactory.getLogger(Writeback.class);

    /** A log whose records can be flushed. */
    public interface Log {
        /** Returns the bytes that were appended since the last flush began. */
        long dirtyBytes();

        /** @throws KafkaStorageException if the log is closed, or its disk has failed */
        void flushRecords();
    }

    private final Executor thread;
    private final Set<Log> busy = ConcurrentHashMap.newKeySet();
    private final AtomicLong uncheckedBytes = new AtomicLong();
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    /** @param thread runs one task at a time */
    public Writeback(Executor thread) {
        this.thread = thread;
    }

    /** Counts an append, which the log's dirty bytes include already. It does not block. */
    public void appended(Log log, int bytes) {
        if (log.dirtyBytes() < MIN_FLUSH_BYTES) {
            return;
        }
        if (!busy.contains(log)) {
            busy.add(log);
        }
        if (uncheckedBytes.addAndGet(bytes) >= CHECK_BYTES && isScheduled.compareAndSet(false, true)) {
            thread.execute(this::flushExcess);
        }
    }

    /** Forgets a log that is closed. */
    public void remove(Log log) {
        busy.remove(log);
    }

    private void flushExcess() {
        uncheckedBytes.set(0);
        isScheduled.set(false);
        record Backlog(Log log, long bytes) {}
        busy.removeIf(log -> log.dirtyBytes() < MIN_FLUSH_BYTES);
        List<Backlog> largestFirst = busy.stream()
                .map(log -> new Backlog(log, log.dirtyBytes()))
                .sorted(Comparator.comparingLong(Backlog::bytes).reversed())
                .toList();
        long excess = largestFirst.stream().mapToLong(Backlog::bytes).sum() - MAX_DIRTY_BYTES;
        for (Backlog next : largestFirst) {
            if (excess <= 0) {
                return;
            }
            excess -= next.bytes();
            try {
                next.log().flushRecords();
            } catch (KafkaStorageException e) {
                // A failed directory is reported already.
                busy.remove(next.log());
                LOG.debug("The writeback skipped a log", e);
            }
        }
    }
}
