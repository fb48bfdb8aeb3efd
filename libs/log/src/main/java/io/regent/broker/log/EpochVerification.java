package io.regent.broker.log;

import io.regent.broker.log.segment.DamagedRange;
import io.regent.common.Blocking;
import java.io.IOException;
import java.util.List;
import java.util.function.LongSupplier;
import org.apache.kafka.storage.internals.log.EpochEntry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Corrects a log's leader epochs from its records. They may be wrong if they come from a file without checksums, or if
 * recovery has taken one from a damaged batch. Any thread may call it. It reads without the log's lock, and a failed
 * read leaves the epochs as they are.
 */
final class EpochVerification {
    private static final Logger LOG = LoggerFactory.getLogger(EpochVerification.class);

    /** How often a verification begins, if the log keeps changing under it. */
    private static final int MAX_ATTEMPTS = 3;

    private final SegmentStore store;
    private final LogEpochs epochs;
    private final LogDamage damage;
    private final LongSupplier logStartOffset;

    /** The end of the log when it was opened, or 0 after a verification. */
    private volatile long unverifiedBelow;

    EpochVerification(SegmentStore store, LogEpochs epochs, LogDamage damage, LongSupplier logStartOffset) {
        this.store = store;
        this.epochs = epochs;
        this.damage = damage;
        this.logStartOffset = logStartOffset;
        this.unverifiedBelow = store.endOffset();
    }

    /** Whether any record from this offset on has an epoch that was loaded from the disk, and never verified. */
    boolean isDueFrom(long offset) {
        return Math.max(offset, logStartOffset.getAsLong()) < unverifiedBelow;
    }

    /** @param isLost whether the checkpoint had no entries, so that even a single batch decides */
    void run(boolean isLost) {
        Blocking.begins();
        for (int attempt = 0; attempt < MAX_ATTEMPTS && store.status().isReadable(); attempt++) {
            if (store.status().onDisk("verifying leader epochs", () -> tryRun(isLost))) {
                unverifiedBelow = 0;
                return;
            }
        }
    }

    private boolean tryRun(boolean isLost) {
        long changes;
        RecordedEpochs records;
        synchronized (store.lock()) {
            changes = store.changes().count();
            records = new RecordedEpochs(store, logStartOffset.getAsLong(), store.endOffset(), epochs.epochEntries());
        }
        try {
            List<EpochEntry> right = LogEnvironment.readingFiles(
                    () -> isLost || records.contradictList() ? records.derive() : records.listed());
            synchronized (store.lock()) {
                return isCurrent(records, changes)
                        && (right.equals(records.listed()) || correct(records.listed(), right));
            }
        } catch (IOException | RuntimeException e) {
            // The files and indexes of a segment that was removed meanwhile fail in various ways.
            boolean isFinal = isCurrent(records, changes);
            if (isFinal) {
                LOG.warn("Cannot compare the leader epochs in {} with the records; keeping them", store.dir(), e);
            }
            return isFinal;
        }
    }

    private boolean isCurrent(RecordedEpochs records, long changes) {
        return store.status().isReadable()
                && store.changes().isUnchangedSince(changes)
                && records.startOffset() == logStartOffset.getAsLong();
    }

    private boolean correct(List<EpochEntry> wrong, List<EpochEntry> right) {
        if (!epochs.replace(wrong, right)) {
            return false;
        }
        // This need not be damage: a crash can undo a new log start after the epochs below it were removed.
        LOG.info("Rebuilt the leader epochs in {} from the records", store.dir());
        for (DamagedRange range : damage.rangesAndDoubts()) {
            if (!range.losesRecords()) {
                // This batch was judged by the wrong epochs.
                damage.forget(range);
                damage.requestScan(range.firstOffset(), range.endOffset());
            }
        }
        return true;
    }
}
