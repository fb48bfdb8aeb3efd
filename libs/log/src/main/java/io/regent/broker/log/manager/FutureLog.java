package io.regent.broker.log.manager;

import com.google.common.collect.Iterables;
import io.regent.broker.log.DamagedRecordsException;
import io.regent.broker.log.FollowerAppend;
import io.regent.broker.log.LogMaintenance;
import io.regent.broker.log.LogSlice;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.TombstoneState;
import io.regent.broker.log.reader.VerifyingBatchReader;
import io.regent.broker.log.segment.DamagedRange;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.storage.internals.log.FetchIsolation;
import org.apache.kafka.storage.internals.log.LogStartOffsetIncrementReason;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The copy of a partition's log that is made in another directory of this broker, to take the log's place (KIP-113).
 *
 * <p>Any thread may call it. Its monitor keeps a copying step and a truncation of the partition's log apart, so that
 * nothing is copied that is being truncated. It never replaces the log by itself: {@link LogMoves#finish} does.
 */
public final class FutureLog {
    private static final Logger LOG = LoggerFactory.getLogger(FutureLog.class);

    private final PartitionLog log;
    private final Consumer<String> checkpoint;
    /** The offsets of batches that the source has doubted, which the copy must doubt too. */
    private final Set<Long> doubts = ConcurrentHashMap.newKeySet();
    /** The end of what an earlier run has copied. That part is verified again, from {@link #verifiedTo} on. */
    private long foundEnd;

    private long verifiedTo;
    /** The source's count of changes when the copy was last found to be a prefix of it. */
    private OptionalLong alignedAt = OptionalLong.empty();

    private Optional<DamagedRange> awaited = Optional.empty();

    /** @param checkpoint writes the recovery points and log starts of a log directory */
    FutureLog(PartitionLog log, Consumer<String> checkpoint) {
        this.log = log;
        this.checkpoint = checkpoint;
        this.foundEnd = log.logEndOffset();
    }

    /** The copy. */
    public PartitionLog log() {
        return log;
    }

    public TopicPartition topicPartition() {
        return log.topicPartition();
    }

    /** The result of a step. */
    public enum Step {
        /** Records were copied or truncated, and more may follow at once. */
        ADVANCED,
        /** The copy holds all that the log held a moment ago. */
        CAUGHT_UP,
        /** The log ends above its last record, so there is nothing to copy until the next append. */
        STUCK,
        /** The next batch is damaged, so the copy waits until it is repaired, given up or deleted. */
        DAMAGED
    }

    /**
     * Verifies and copies the next batches.
     *
     * @param current the partition's log
     * @param maxBytes the limit on the bytes to copy; one batch comes whole even if it is longer
     * @return the step, and how many bytes were copied
     * @throws KafkaStorageException when a disk fails, or one of the logs is gone
     */
    public synchronized Copied copy(PartitionLog current, int maxBytes) {
        long changes = current.store().changes().count();
        if (!verifyCopy(current, maxBytes) || align(current)) {
            return new Copied(Step.ADVANCED, 0);
        }
        alignedAt = OptionalLong.of(changes);

        MemoryRecords found;
        try {
            found = read(current, log.logEndOffset(), maxBytes);
        } catch (DamagedRecordsException e) {
            if (!awaited.equals(Optional.of(e.range()))) {
                awaited = Optional.of(e.range());
                LOG.warn("{}. The move to {} waits until they are repaired or given up", e.getMessage(), log.logDir());
            }
            return new Copied(Step.DAMAGED, 0);
        } catch (KafkaStorageException e) {
            if (current.store().changes().isUnchangedSince(changes)) {
                throw e;
            }
            // A repair or the cleaner has disturbed the read.
            return new Copied(Step.ADVANCED, 0);
        }
        current.damage().rangesAndDoubts().stream()
                .filter(range -> !range.losesRecords())
                .forEach(range -> doubts.add(range.firstOffset()));
        return extend(current, found);
    }

    private Copied extend(PartitionLog current, MemoryRecords found) {
        if (!log.tombstones()
                .continueFrom(TombstoneState.LOCAL_SOURCE, current.tombstones().removedBelow())) {
            restartAt(current.logStartOffset());
            return new Copied(Step.ADVANCED, 0);
        }
        int bytes = found.sizeInBytes() == 0
                ? 0
                : FollowerAppend.append(log, found, Integer.MAX_VALUE, this::restartAt)
                        .validBytes();
        log.updateHighWatermark(current.highWatermark());
        log.maybeIncrementLogStartOffset(
                Math.min(current.logStartOffset(), log.highWatermark()),
                LogStartOffsetIncrementReason.LeaderOffsetIncremented);
        if (log.logEndOffset() >= current.logEndOffset()) {
            return new Copied(Step.CAUGHT_UP, bytes);
        }
        return new Copied(bytes == 0 ? Step.STUCK : Step.ADVANCED, bytes);
    }

    /** Puts the copy on disk with its log start, so that little remains for the moment when it replaces the log. */
    public void flush() {
        log.flush();
        if (log.logStartOffset() > 0) {
            checkpoint.accept(log.logDir());
        }
    }

    /** A step and the bytes it copied. */
    public record Copied(Step step, int bytes) {}

    private static MemoryRecords read(PartitionLog from, long offset, int maxBytes) {
        if (offset < from.logEndOffset()
                && from.read(offset, maxBytes, FetchIsolation.LOG_END, true).records instanceof LogSlice slice
                && slice.sizeInBytes() > 0) {
            return from.store()
                    .status()
                    .onDisk(
                            "copying",
                            () -> VerifyingBatchReader.in(from, slice, ByteBuffer.allocate(slice.sizeInBytes()), true));
        }
        return MemoryRecords.EMPTY;
    }

    /**
     * Verifies more of what an earlier run has copied, and empties a damaged copy. Returns whether copying may
     * continue.
     */
    private boolean verifyCopy(PartitionLog current, int maxBytes) {
        try {
            for (long bytes = 0; verifiedTo < foundEnd && bytes <= maxBytes; ) {
                MemoryRecords read = read(log, Math.max(verifiedTo, log.logStartOffset()), maxBytes);
                verifiedTo = read.sizeInBytes() == 0
                        ? foundEnd
                        : Iterables.getLast(read.batches()).nextOffset();
                bytes += read.sizeInBytes();
            }
        } catch (DamagedRecordsException e) {
            LOG.warn(
                    "The future replica in {} is damaged at the offsets {}",
                    log.dir(),
                    e.range().offsets());
        }
        if (!log.damage().isSound() || log.logStartOffset() > current.logStartOffset()) {
            restartAt(current.logStartOffset());
            return false;
        }
        return verifiedTo >= foundEnd;
    }

    /**
     * Removes records from this copy that the current log lacks. Before a restart, the current log may have been
     * truncated while this copy was not. Each call is one step of the comparison that followers make with leaders
     * (KIP-279).
     *
     * @return whether records were truncated
     */
    private boolean align(PartitionLog current) {
        long end = log.logEndOffset();
        if (end < current.logStartOffset()) {
            restartAt(current.logStartOffset());
            return true;
        }
        if (alignedAt.isPresent() && current.store().changes().isUnchangedSince(alignedAt.getAsLong())) {
            // A batch whose epoch disagrees with the source's checkpoint would otherwise be copied again and again.
            return false;
        }
        OptionalInt epoch = log.latestEpoch();
        // Records of the formats before v2 leave a log without epochs, though the copy may have some from earlier
        // records.
        if (epoch.isEmpty() || current.latestEpoch().isEmpty()) {
            boolean longer = end > current.logEndOffset();
            truncateCopyTo(Math.min(end, current.logEndOffset()));
            return longer;
        }
        Optional<OffsetAndEpoch> theirs = current.endOffsetForEpoch(epoch.getAsInt());
        if (theirs.isEmpty()) {
            restartAt(current.logStartOffset());
            return true;
        }
        boolean sameEpoch = theirs.get().leaderEpoch() == epoch.getAsInt();
        if (sameEpoch && theirs.get().offset() >= end) {
            return false;
        }
        long ours = log.endOffsetForEpoch(theirs.get().leaderEpoch())
                .map(OffsetAndEpoch::offset)
                .orElse(current.logStartOffset());
        long common = Math.min(end, Math.min(ours, theirs.get().offset()));
        if (common <= current.logStartOffset()) {
            // The current log knows no epochs below its start, so the copy may differ there too.
            restartAt(current.logStartOffset());
        } else {
            truncateCopyTo(common);
        }
        return true;
    }

    private void truncateCopyTo(long offset) {
        long start = log.logStartOffset();
        if (log.truncateTo(offset) == LogMaintenance.Truncated.FLUSHED || offset < start) {
            // Write the checkpoint before any new append. After a crash, recovery would skip new records below a stale
            // recovery point.
            checkpoint.accept(log.logDir());
        }
    }

    private void restartAt(long offset) {
        LOG.info("The future replica of {} in {} restarts at offset {}", topicPartition(), log.logDir(), offset);
        log.truncateFullyAndStartAt(offset);
        foundEnd = 0;
        checkpoint.accept(log.logDir());
    }

    /**
     * Truncates the partition's log, and then this copy likewise. A disk error of the copy ends the copy only.
     *
     * @param truncation truncates the partition's log, which ends at {@code offset} afterwards, or below
     */
    synchronized void truncateAlongside(Runnable truncation, long offset) {
        truncation.run();
        try {
            if (log.logEndOffset() > offset) {
                truncateCopyTo(offset);
            }
        } catch (KafkaStorageException e) {
            LOG.error("Failed to truncate the future replica of {} in {}", topicPartition(), log.logDir(), e);
        }
    }

    /**
     * Copies the current log's state that is not part of the records: topic id, leader epochs and high watermark. The
     * records are equal, and neither log is written to meanwhile.
     */
    void inherit(PartitionLog current) {
        current.topicId().ifPresent(log::assignTopicId);
        log.inheritEpochs(current);
        doubts.forEach(offset -> log.verify(offset, 0));
        log.updateHighWatermark(current.highWatermark());
        if (log.store().flushes().recoveryPoint() < current.store().flushes().recoveryPoint()) {
            // Records that were flushed in the former directory must be flushed in the new one.
            log.flush();
        }
    }
}
