package io.regent.broker.log;

import io.regent.broker.log.files.DamageNotes;
import io.regent.broker.log.files.LogDirNames;
import io.regent.broker.log.files.LogListing;
import io.regent.broker.log.files.MetadataFiles;
import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.epoch.LeaderEpochFileCache;
import org.apache.kafka.storage.internals.log.EpochEntry;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.LogSegments;

/**
 * Holds the parts of a log while recovery works on them, before they become a {@link PartitionLog} with a lock. It is
 * all that recovery knows of this package. One thread owns it, and nothing else may touch the directory meanwhile.
 */
public final class UnopenedLog {
    public final File dir;
    public final LogConfig config;
    public final TopicPartition topicPartition;
    public final LogEnvironment environment;
    public final LogSegments segments;
    public final ProducerRecovery producers;
    private final SegmentFiles files;
    private final Optional<Uuid> storedTopicId;
    private final List<EpochEntry> storedEpochs;
    private final LogEpochs epochs;
    private LogListing listing;

    /** Reads the log's topic id and leader epochs. It has no segments yet. */
    public UnopenedLog(
            LogListing listing, LogConfig config, LogEnvironment environment, long logStartOffset, boolean isClean)
            throws IOException {
        this.dir = listing.dir();
        this.listing = listing;
        this.config = config;
        this.environment = environment;
        this.storedTopicId = MetadataFiles.readTopicId(listing);
        this.storedEpochs = MetadataFiles.readEpochs(listing);
        this.topicPartition = LogDirNames.parse(dir);
        this.segments = new LogSegments(topicPartition);
        this.epochs = new LogEpochs(topicPartition, new EpochCheckpoint(dir, storedEpochs, environment, isClean));
        this.files = new SegmentFiles(environment, segments, epochs::flushIfShortened);
        this.producers = new ProducerRecovery(this, logStartOffset);
    }

    public LogListing listing() {
        return listing;
    }

    /** Lists the directory again, after files were renamed or removed. */
    public void relist() throws IOException {
        listing = LogListing.of(dir);
    }

    public LeaderEpochFileCache epochs() {
        return epochs;
    }

    /** Takes up again the stored leader epochs that begin below an offset, for records that recovery cannot read. */
    public void keepStoredEpochsBelow(long offset) {
        for (EpochEntry stored : storedEpochs) {
            if (stored.startOffset < offset
                    && stored.epoch > epochs.latestEpoch().orElse(-1)) {
                epochs.assign(stored.epoch, stored.startOffset);
            }
        }
    }

    /**
     * Takes up again the stored leader epochs whose first records compaction has removed, so that recovery has found
     * them too late or not at all. If a record has the epoch that is stored for its offset, the stored epochs before it
     * are those of this log, and not of a truncated one.
     */
    public void restoreCompactedEpochs() {
        for (EpochEntry found : epochs.epochEntries().reversed()) {
            List<EpochEntry> before = storedEpochs.stream()
                    .filter(stored -> stored.startOffset <= found.startOffset)
                    .toList();
            if (!before.isEmpty() && before.getLast().epoch == found.epoch) {
                epochs.addStarts(before);
                return;
            }
        }
    }

    /** Notes that the stored leader epochs are on the disk, so that they need no flush. */
    public void markEpochsDurable() {
        epochs.markDurable();
    }

    /** Splits a segment whose offsets overflow its indexes. */
    public void split(LogSegment overflowed) throws IOException {
        deleteSnapshots(files.split(overflowed, dir, config));
    }

    /** Deletes the last segments, with their producer snapshots. */
    public void discard(List<LogSegment> toDelete) throws IOException {
        toDelete.forEach(segment -> segments.remove(segment.baseOffset()));
        files.deleteLater(toDelete.reversed(), dir.getParent(), config.fileDeleteDelayMs);
        deleteSnapshots(toDelete);
        // The segments must not return once other records have taken their offsets.
        Utils.flushDir(dir.toPath());
    }

    /** Deletes all segments, leader epochs and producers, for a log that begins anew at an offset. */
    public void discardAll(long logStartOffset) throws IOException {
        discard(List.copyOf(segments.values()));
        epochs.clearAndFlush();
        producers.restart().truncateFullyAndStartAt(logStartOffset);
    }

    private void deleteSnapshots(List<LogSegment> gone) throws IOException {
        files.deleteSnapshotsLater(producers.restart(), gone, dir.getParent(), config.fileDeleteDelayMs);
    }

    /**
     * Opens the log, and verifies the places that its damage notes name.
     *
     * @param damaged the offsets at which loading has met damage, which are verified too
     * @param lacksAbort whether a transaction index lacks an abort, and damage has kept it from being derived
     */
    public PartitionLog open(LoadedLog loaded, List<Long> damaged, boolean lacksAbort) throws IOException {
        ProducerStates state = LogEnvironment.readingFiles(() -> producers.loadAt(
                loaded.logStartOffset(), loaded.end().messageOffset, loaded.isClean(), loaded.isRebuilt()));
        SegmentStore store = new SegmentStore(dir, config, segments, files, environment, loaded);
        PartitionLog log = new PartitionLog(environment, store, epochs, state, loaded, storedTopicId);
        log.tombstones().load(listing);
        log.outdatedBytes().load(listing);
        log.previousCopy().load(listing);
        if (storedEpochs.isEmpty() && loaded.recoveryPoint() > log.logStartOffset()) {
            log.restoreEpochs();
        }
        if (lacksAbort) {
            log.damage().doubtTransactionsFrom(log.logStartOffset());
        }
        log.findDamage(DamageNotes.read(listing), damaged);
        return log;
    }
}
