package io.regent.broker.log;

import com.google.common.collect.Iterables;
import io.regent.broker.log.disk.DiskTask;
import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.ScheduledFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.server.util.Scheduler;
import org.apache.kafka.storage.internals.epoch.LeaderEpochFileCache;
import org.apache.kafka.storage.internals.log.EpochEntry;

/**
 * A log's leader epochs and where each began, kept in memory and written in the background. Any thread may call it.
 * Only {@link #flushPending} and {@link #flushIfShortened} wait for the disk.
 *
 * <p>An epoch without records is never written to the checkpoint, since Kafka and Regent both discard it when they open
 * the log. A former leader forgets such an epoch before it fetches. An idle partition thus changes its role without a
 * write or a truncation.
 */
final class LogEpochs extends LeaderEpochFileCache {
    private final EpochCheckpoint checkpoint;

    /**
     * The newest entry, or null if that is not known. Each appended batch is compared with it, without the cache's
     * lock.
     */
    private volatile EpochEntry newest;

    /** The offset at which an epoch last followed a higher one, or -1. */
    private volatile long fallOffset = -1;

    /** Continues the epochs that the checkpoint has stored. */
    LogEpochs(TopicPartition topicPartition, EpochCheckpoint checkpoint) {
        super(topicPartition, checkpoint, new AtOnce());
        this.checkpoint = checkpoint;
    }

    /**
     * Begins a leader's epoch at the log end. The epoch is written only once it has records, because Kafka and Regent
     * both discard an epoch without records when they open a log. No append may run meanwhile.
     */
    synchronized void begin(int epoch, long endOffset) {
        if (latestEpoch().orElse(-1) != epoch) {
            checkpoint.omit(new EpochEntry(epoch, endOffset));
            add(epoch, endOffset);
        }
    }

    /** Removes the epoch of the last {@link #begin}, unless it has got records. No append may run meanwhile. */
    synchronized void dropUnused() {
        EpochEntry unused = checkpoint.omitted();
        if (unused != null) {
            truncateFromEndAsyncFlush(unused.startOffset);
            checkpoint.omit(null);
        }
    }

    @Override
    public void assign(int epoch, long startOffset) {
        if (checkpoint.omitted() != null) {
            checkpoint.omit(null);
            checkpoint.write(epochEntries());
        }
        EpochEntry known = newest;
        if (known == null || known.epoch != epoch || startOffset < known.startOffset) {
            add(epoch, startOffset);
        }
    }

    /** Most offsets lie in the newest epoch, which is known without a search through all of them. */
    @Override
    public OptionalInt epochForOffset(long offset) {
        EpochEntry known = newest;
        return known != null && known.startOffset <= offset
                ? OptionalInt.of(known.epoch)
                : super.epochForOffset(offset);
    }

    private void add(int epoch, long startOffset) {
        if (epoch < latestEpoch().orElse(epoch)) {
            fallOffset = startOffset;
        }
        super.assign(epoch, startOffset);
        changed();
    }

    /**
     * Whether the epoch falls in this range of offsets, as after ZooKeeper was restored from a backup. Until such
     * records are flushed, {@code SegmentRecovery} may mistake them for truncated ones.
     */
    boolean fallsWithin(long fromOffset, long endOffset) {
        long offset = fallOffset;
        return fromOffset <= offset && offset < endOffset;
    }

    @Override
    public void assign(List<EpochEntry> entries) {
        super.assign(entries);
        changed();
    }

    @Override
    public void truncateFromEndAsyncFlush(long endOffset) {
        super.truncateFromEndAsyncFlush(endOffset);
        changed();
    }

    @Override
    public void truncateFromStartAsyncFlush(long startOffset) {
        super.truncateFromStartAsyncFlush(startOffset);
        changed();
    }

    @Override
    public void clearAndFlush() {
        super.clearAndFlush();
        changed();
    }

    @Override
    public void clear() {
        super.clear();
        changed();
    }

    private synchronized void changed() {
        newest = latestEntry().orElse(null);
    }

    /**
     * Returns when all epochs are on disk. The recovery point must not pass records whose epoch is not.
     *
     * @return whether this call has flushed the log's directory
     */
    boolean flushPending() {
        return checkpoint.flushPending();
    }

    /** See {@link EpochCheckpoint#flushIfShortened}. */
    void flushIfShortened() {
        checkpoint.flushIfShortened();
    }

    /** Records that the file was flushed, although the log was not closed cleanly. */
    void markDurable() {
        checkpoint.markDurable();
    }

    /** Renames the log's directory, and schedules a write of all epochs to the new one. */
    void move(DiskTask rename, File newDir) throws IOException {
        checkpoint.move(rename, newDir);
        checkpoint.write(epochEntries());
    }

    /** Replaces this log's epochs with those of another log. */
    void copyFrom(LogEpochs other) {
        set(other.epochEntries());
    }

    /**
     * Replaces the epochs, unless they are no longer the expected ones. The caller holds the log's lock. The queries
     * below are synchronized so that they never see half of the new list.
     */
    synchronized boolean replace(List<EpochEntry> expected, List<EpochEntry> entries) {
        boolean isExpected = epochEntries().equals(expected);
        if (isExpected) {
            set(entries);
        }
        return isExpected;
    }

    /** Adds epochs among the known ones. A known epoch gets the lower of its two start offsets. */
    synchronized void addStarts(List<EpochEntry> more) {
        List<EpochEntry> known = epochEntries();
        NavigableMap<Integer, EpochEntry> all = new TreeMap<>();
        for (EpochEntry entry : Iterables.concat(known, more)) {
            all.merge(entry.epoch, entry, (one, other) -> one.startOffset <= other.startOffset ? one : other);
        }
        List<EpochEntry> merged = List.copyOf(all.values());
        if (!merged.equals(known)) {
            set(merged);
        }
    }

    private void set(List<EpochEntry> entries) {
        clear();
        checkpoint.write(entries);
        assign(entries);
    }

    @Override
    public synchronized OptionalInt latestEpoch() {
        return super.latestEpoch();
    }

    @Override
    public synchronized Map.Entry<Integer, Long> endOffsetFor(int epoch, long logEndOffset) {
        return super.endOffsetFor(epoch, logEndOffset);
    }

    /** Stops all writes of the checkpoint file. See {@link EpochCheckpoint#abandon}. */
    void abandon() {
        checkpoint.abandon();
    }

    /**
     * Runs tasks immediately. Kafka's cache passes a truncated list to the checkpoint in a scheduled task. The
     * checkpoint defers its writes itself, and must have the list before the next {@link #flushPending}.
     */
    private static final class AtOnce implements Scheduler {
        @Override
        public ScheduledFuture<?> schedule(String name, Runnable task, long delayMs, long periodMs) {
            task.run();
            // The cache does not use the result.
            return null;
        }

        @Override
        public void startup() {}

        @Override
        public void shutdown() {}

        @Override
        public void resizeThreadPool(int size) {}
    }
}
