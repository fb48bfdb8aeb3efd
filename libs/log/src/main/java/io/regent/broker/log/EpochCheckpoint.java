package io.regent.broker.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.regent.broker.log.disk.DiskTask;
import io.regent.broker.log.files.MetadataFiles;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.checkpoint.LeaderEpochCheckpointFile;
import org.apache.kafka.storage.internals.log.EpochEntry;

/**
 * Writes a log's leader-epoch-checkpoint some time after each change. Otherwise a broker that becomes leader of a
 * thousand partitions would wait for a thousand disk flushes before it serves the first.
 *
 * <p>A crash loses only epochs that are not needed. Recovery rebuilds the epochs above the recovery point from the
 * records, and an epoch without records cannot have been replicated. Therefore the recovery point moves only after
 * {@link #flushPending}. The file may also still have epochs that a truncation removed. They begin at or above the
 * recovery point, where recovery trusts only the records.
 *
 * <p>A list that only adds epochs to the file therefore waits for the log's next flush. Any other change is written in
 * the background, where writes take turns in {@code PacedWrites}, or out of turn before deleted segments are removed. A
 * list that the file already has is not written again, which is the usual case when a log is loaded.
 *
 * <p>Any thread may call it; it never writes an older list over a newer one.
 *
 * <p>A checkpoint takes two fsyncs, and a broker writes at most 100 a second in the background. Those that lose an
 * epoch go first, because Kafka's recovery keeps truncated epochs. A controlled shutdown writes all of them.
 */
final class EpochCheckpoint extends LeaderEpochCheckpointFile {
    /**
     * The write is delayed because a broker that has just become leader of many partitions is busy, and more epochs may
     * follow.
     */
    static final long DELAY_MS = 1_000;

    private final LogEnvironment environment;
    private final String logDir;
    private final String taskName;
    private final Object writing = new Object();
    private final Runnable backgroundWrite = this::flushUnlessOffline;

    /** The log's directory, which changes when it is renamed. */
    @GuardedBy("writing")
    private File dir;

    /** The content of the file. */
    private volatile List<EpochEntry> stored;

    /** False while the file is that of a killed process, which may not have flushed it. */
    private volatile boolean durable;

    /** The newest epoch if it has no records yet, or else null. */
    private volatile EpochEntry omitted;

    @GuardedBy("this")
    private List<EpochEntry> pending;

    @GuardedBy("this")
    private boolean scheduled;

    @GuardedBy("this")
    private boolean abandoned;

    /**
     * @param stored the content of the file
     * @param clean whether the log was closed cleanly
     */
    EpochCheckpoint(File dir, List<EpochEntry> stored, LogEnvironment environment, boolean clean) throws IOException {
        super(newFile(dir), environment.failuresIn(dir.getParent()));
        this.environment = environment;
        this.logDir = dir.getParent();
        this.taskName = "leader-epochs-" + dir.getName();
        this.dir = dir;
        this.stored = List.copyOf(stored);
        this.durable = clean;
    }

    /** Called once, when the log is opened. */
    @Override
    public List<EpochEntry> read() {
        return stored;
    }

    /** Leaves this entry out of the lists that are written from now on. With null, they are written whole. */
    void omit(EpochEntry entry) {
        omitted = entry;
    }

    EpochEntry omitted() {
        return omitted;
    }

    /** Schedules a write of these epochs, replacing any pending list. */
    @Override
    public void write(Collection<EpochEntry> epochs) {
        List<EpochEntry> needed = new ArrayList<>(epochs);
        needed.remove(omitted);
        synchronized (this) {
            if (abandoned || (pending == null && durable && needed.equals(stored))) {
                return;
            }
            // A flush may be storing the pending list at this moment.
            boolean onlyAdds = beginsWith(needed, stored) && (pending == null || beginsWith(needed, pending));
            pending = List.copyOf(needed);
            if (scheduled || onlyAdds) {
                return;
            }
            scheduled = true;
        }
        environment.later(taskName, this::submitIfChanged, DELAY_MS);
    }

    private void submitIfChanged() {
        boolean truncated;
        synchronized (writing) {
            synchronized (this) {
                scheduled = false;
                if (!isShortened()) {
                    return;
                }
                truncated = !continues(pending, stored.getLast());
            }
        }
        // Truncations go first. If Kafka recovers this log, it adds the missing epochs, but keeps the removed ones.
        environment.pacedWrites().submit(backgroundWrite, truncated);
    }

    /** Whether the pending list lacks an entry that the file has. */
    private synchronized boolean isShortened() {
        return pending != null && !beginsWith(pending, stored);
    }

    private static boolean beginsWith(List<EpochEntry> epochs, List<EpochEntry> first) {
        return Collections.indexOfSubList(epochs, first) == 0;
    }

    /** Whether the list has the entry or a later epoch at its offset, or the log start has passed the entry. */
    private static boolean continues(List<EpochEntry> epochs, EpochEntry entry) {
        if (!epochs.isEmpty() && epochs.getFirst().startOffset > entry.startOffset) {
            return epochs.getFirst().epoch >= entry.epoch;
        }
        return epochs.stream().anyMatch(each -> each.startOffset == entry.startOffset && each.epoch >= entry.epoch);
    }

    void markDurable() {
        synchronized (writing) {
            durable = true;
        }
    }

    /** Writes the pending list now, unless it only adds epochs. A full disk postpones the write. */
    void flushIfShortened() {
        if (isShortened()) {
            flushUnlessOffline();
        }
    }

    private void flushUnlessOffline() {
        if (!environment.isOffline(logDir)) {
            environment.onDisk(
                    logDir,
                    () -> "writing leader epochs",
                    () -> environment.spaceIn(logDir).writeOrPostpone(this, this::flushPending));
        }
    }

    @Override
    public void writeIfDirExists(Collection<EpochEntry> epochs) {
        write(epochs);
    }

    /**
     * Writes the pending list of epochs, if any, and returns when it is on disk.
     *
     * @return whether this call has flushed the log's directory
     * @throws org.apache.kafka.common.errors.KafkaStorageException when the disk fails; the list stays pending
     */
    boolean flushPending() {
        synchronized (writing) {
            List<EpochEntry> newest;
            synchronized (this) {
                newest = pending;
                scheduled = false;
            }
            // Kafka's writeIfDirExists would also ignore a file that cannot be created, as on a full disk.
            if (newest == null || !dir.exists()) {
                return false;
            }
            boolean flushes = !durable || !newest.equals(stored);
            if (!newest.equals(stored)) {
                store(dir, newest);
                stored = newest;
            } else if (!durable) {
                File current = dir;
                environment.onDisk(logDir, () -> "flushing the leader epochs in " + current, () -> {
                    Utils.flushFileIfExists(newFile(current).toPath());
                    Utils.flushDirIfExists(current.toPath());
                });
            }
            durable = true;
            synchronized (this) {
                if (newest.equals(pending)) {
                    pending = null;
                }
            }
            return flushes;
        }
    }

    private void store(File in, List<EpochEntry> epochs) {
        try {
            MetadataFiles.writeEpochs(in, epochs);
        } catch (IOException e) {
            String message = "Cannot write the leader epochs in " + in;
            environment.failuresIn(logDir).maybeAddOfflineLogDir(logDir, message, e);
            throw new KafkaStorageException(message, e);
        }
    }

    /**
     * Renames the directory while no write is in progress. Later writes go to the new directory, even after
     * {@link #abandon}.
     */
    void move(DiskTask rename, File newDir) throws IOException {
        synchronized (writing) {
            rename.run();
            dir = newDir;
            synchronized (this) {
                abandoned = false;
            }
        }
    }

    /** Writes nothing from now on: the directory is to be deleted, and another log may take its name. */
    void abandon() {
        synchronized (writing) {
            synchronized (this) {
                abandoned = true;
                pending = null;
            }
        }
    }
}
