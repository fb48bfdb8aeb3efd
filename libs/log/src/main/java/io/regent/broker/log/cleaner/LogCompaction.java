package io.regent.broker.log.cleaner;

import com.google.common.base.Suppliers;
import io.regent.broker.log.DamagedRecordsException;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.SegmentFiles;
import io.regent.broker.log.batch.DecompressionBuffers;
import io.regent.broker.log.disk.DiskSpace;
import io.regent.broker.log.reader.VerifyingBatchReader;
import io.regent.broker.log.scrub.LogScrubber;
import io.regent.broker.log.segment.ActiveIndexes;
import io.regent.common.ExpiryClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.security.DigestException;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.AbortedTxn;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.LogSegmentOffsetOverflowException;
import org.apache.kafka.storage.internals.log.LogSegments;
import org.apache.kafka.storage.internals.log.OffsetMap;
import org.apache.kafka.storage.internals.log.SkimpyOffsetMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One compaction pass over one log: rewrites its old segments without the records that newer ones supersede. Used by
 * one thread; the log is read and appended to meanwhile. It never touches the active segment.
 *
 * <p>A group of segments whose copy does not fit on the disk stays as it is, and the pass continues, since later groups
 * may free space. Such a pass fails at its end, so the log stays dirty. That keeps the tombstones of the records that
 * were left, because the {@link RemovalLimit} never exceeds the first dirty offset.
 *
 * <p>A pass uses only verified batches, and leaves the {@link SparedSegments} out. It ends when it finds more damage.
 *
 * <p>A pass verifies each batch before it uses its keys or copies it, since a rewritten batch gets a new checksum. A
 * pass that meets a transaction first compares the transaction indexes with the records, which costs one more read of
 * the whole cleanable part. Each of several passes over a backlog whose keys exceed
 * {@code log.cleaner.dedupe.buffer.size} pays that cost. The pass derives the index entries of a compacted segment from
 * its batches.
 *
 * <p>After an unclean election, a value that this replica has compacted away does not return when the record that
 * replaced it is truncated.
 */
final class LogCompaction {
    private static final Logger LOG = LoggerFactory.getLogger(LogCompaction.class);

    /** An entry of the offset map consists of an MD5 hash and an offset. */
    private static final int BYTES_PER_KEY = 24;

    /** The smallest offset map has room for about 2,700 keys, so that a small dirty part always fits. */
    private static final long MIN_MAP_BYTES = 64L << 10;

    private final CleaningCandidate candidate;
    private final PartitionLog log;
    private final LogConfig config;
    private final Resources resources;
    private final RemovalLimit limit;
    private final Runnable checkWanted;
    private final Supplier<List<AbortedTxn>> aborted = Suppliers.memoize(this::verifiedAborts);
    private final CleanedTransactions transactions = new CleanedTransactions(aborted);
    private final ByteBuffer input;

    /** Ends a pass because damage was found or repaired after it had begun. */
    static final class OutdatedException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /**
     * What a pass may use.
     *
     * @param maxMapBytes the largest offset map
     * @param loadFactor how full the map may get
     * @param chunkBytes the size of the buffers for reads and writes
     * @param throttle called with the bytes of each read and write; may block
     */
    record Resources(
            long maxMapBytes, double loadFactor, int chunkBytes, IntConsumer throttle, ExpiryClock clock, Time time) {}

    /** @param checkWanted throws when the pass should end early */
    LogCompaction(CleaningCandidate candidate, RemovalLimit limit, Resources resources, Runnable checkWanted) {
        this.candidate = candidate;
        this.log = candidate.log();
        this.config = log.config();
        this.resources = resources;
        this.limit = limit;
        this.checkWanted = checkWanted;
        this.input = ByteBuffer.allocate(resources.chunkBytes());
    }

    /**
     * @param cleanedTo the offset up to which the log is clean now
     * @param mapUtilization how much of the largest offset map the keys took, from 0 to 1
     * @param retainedRatio how much of the bytes that were read was written again
     */
    record Result(long cleanedTo, double mapUtilization, double retainedRatio) {}

    Result run() throws IOException {
        log.space().requireRoom();
        // A record may only be removed once its successor or its abort marker is on disk.
        log.maintenance().flushRolled();
        log.flush();
        long sizeBefore = log.sizeInBytes();
        try {
            OffsetMap map = newMap();
            int maxEntries = (int) (map.slots() * resources.loadFactor());
            LastBatches lastBatches = new LastBatches(log);
            long cleanedTo = new OffsetMapBuilder(
                            candidate, map, maxEntries, lastBatches, new CleanedTransactions(aborted), this::read)
                    .build();
            if (cleanedTo <= candidate.firstDirty() && cleanedTo < candidate.firstUncleanable()) {
                throw new KafkaException("A single batch at offset " + candidate.firstDirty() + " of "
                        + log.topicPartition() + " has more keys than fit into log.cleaner.dedupe.buffer.size");
            }
            long nowMs = resources.clock().earlierMs();
            long horizonMs = newHorizonMs();
            long legacyHorizonMs = legacyHorizonMs(nowMs);
            long readBytes = bytesBelow(cleanedTo);
            ByteBuffer output = ByteBuffer.allocate(resources.chunkBytes());
            boolean isComplete = true;
            for (List<LogSegment> group : groups(cleanedTo)) {
                if (candidate.spared().contains(group.getFirst())) {
                    transactions.skipSegment();
                    continue;
                }
                // The retention of a tombstone must not begin while consumers can still read the record that it
                // deletes.
                long retentionMs =
                        (isComplete && !transactions.hasSkipped() ? horizonMs : RecordBatch.NO_TIMESTAMP) - nowMs;
                var pass = new RetentionFilter.Pass(map, nowMs, retentionMs, candidate.firstUncleanable(), limit);
                isComplete &= clean(
                        group,
                        source -> new RetentionFilter(
                                pass, transactions, lastBatches, source.lastModified() > legacyHorizonMs),
                        output);
            }
            if (!isComplete) {
                throw log.space().full();
            }
            log.tombstones().recordHeldFrom(limit.heldFrom());
            LOG.info(
                    "Cleaned {} up to offset {}, reducing {} bytes to {}",
                    log.topicPartition(),
                    cleanedTo,
                    sizeBefore,
                    log.sizeInBytes());
            return new Result(
                    cleanedTo,
                    (double) map.size() * BYTES_PER_KEY / resources.maxMapBytes(),
                    (double) bytesBelow(cleanedTo) / Math.max(1, readBytes));
        } catch (DigestException | NoSuchAlgorithmException e) {
            throw new KafkaException("Cannot hash keys", e);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (DamagedRecordsException e) {
            throw candidate.isOutdated() ? new OutdatedException() : e;
        }
    }

    private MemoryRecords read(VerifyingBatchReader batches) throws IOException {
        checkWanted.run();
        MemoryRecords records = batches.read(input);
        resources.throttle().accept(records.sizeInBytes());
        return records;
    }

    /**
     * Compares the transaction indexes with the records, and reads them. That continues behind the cleanable part until
     * its transactions have ended. Only a pass that meets a transaction needs it.
     */
    private List<AbortedTxn> verifiedAborts() {
        long firstOffset = log.store().segments().firstSegmentBaseOffset().orElseThrow();
        long changes = log.store().changes().count();
        IntConsumer throttle = bytes -> {
            checkWanted.run();
            resources.throttle().accept(bytes);
        };
        AtomicLong verifiedTo = new AtomicLong();
        LogScrubber.run(
                log,
                firstOffset,
                candidate.firstUncleanable(),
                new LogScrubber.Reading(false, false, throttle, verifiedTo::set));
        if (candidate.isOutdated() || !log.store().changes().isUnchangedSince(changes)) {
            throw new OutdatedException();
        }
        return log.abortedTransactions(firstOffset, candidate.firstUncleanable()).stream()
                .filter(entry -> entry.lastOffset() < verifiedTo.get())
                .toList();
    }

    private long bytesBelow(long offset) {
        return LogSegments.sizeInBytes(log.store().segments().values(0, offset));
    }

    /**
     * Allocates an offset map that is only as large as this pass can need, up to the configured limit. Most passes are
     * small.
     */
    private OffsetMap newMap() throws NoSuchAlgorithmException {
        long mostKeys = candidate.firstUncleanable() - candidate.firstDirty();
        long needed = (long) ((mostKeys + 1.0) * BYTES_PER_KEY / resources.loadFactor());
        long bytes = Math.min(resources.maxMapBytes(), Math.max(MIN_MAP_BYTES, needed));
        return new SkimpyOffsetMap((int) Math.min(Integer.MAX_VALUE, bytes));
    }

    /** Returns the delete horizon for the batches that have none yet. After an overflow, they get none. */
    private long newHorizonMs() {
        return resources.clock().laterMs() + config.deleteRetentionMs;
    }

    /** Tombstones of formats before v2 expire by their segment's age. */
    private long legacyHorizonMs(long nowMs) {
        return log.store()
                .segments()
                .lowerSegment(candidate.firstDirty())
                .map(last -> Math.min(last.lastModified(), nowMs) - config.deleteRetentionMs)
                .orElse(0L);
    }

    /** Groups of adjacent segments, each of which fits into one new segment, so that small ones merge. */
    private List<List<LogSegment>> groups(long cleanedTo) throws IOException {
        List<LogSegment> segments = List.copyOf(log.store().segments().values(0, cleanedTo));
        List<List<LogSegment>> groups = new ArrayList<>();
        SegmentGroup current = null;
        for (int i = 0; i < segments.size(); i++) {
            long end = i + 1 < segments.size() ? segments.get(i + 1).baseOffset() : candidate.firstUncleanable();
            if (current == null
                    || candidate.spared().contains(segments.get(i))
                    || candidate.spared().contains(segments.get(i - 1))
                    || !current.accepts(segments.get(i), end)) {
                current = new SegmentGroup();
                groups.add(current.members);
            }
            current.add(segments.get(i));
        }
        return groups;
    }

    private final class SegmentGroup {
        private final DiskSpace.Reading space = log.space().last();
        private final List<LogSegment> members = new ArrayList<>();
        private long logBytes;
        private long offsetIndexBytes;
        private long timeIndexBytes;

        boolean accepts(LogSegment next, long nextEnd) throws IOException {
            boolean offsetsFit =
                    next.size() == 0 || nextEnd - 1 - members.getFirst().baseOffset() <= Integer.MAX_VALUE;
            return offsetsFit
                    && logBytes + next.size() <= config.segmentSize
                    && !space.isLargeSegment(logBytes + next.size())
                    && space.fitsCleaned(0, logBytes + next.size())
                    && offsetIndexBytes + next.offsetIndex().sizeInBytes() <= config.maxIndexSize
                    && timeIndexBytes + next.timeIndex().sizeInBytes() <= config.maxIndexSize;
        }

        void add(LogSegment next) throws IOException {
            members.add(next);
            logBytes += next.size();
            offsetIndexBytes += next.offsetIndex().sizeInBytes();
            timeIndexBytes += next.timeIndex().sizeInBytes();
        }
    }

    /**
     * How the copy of a group stands.
     *
     * @param fits whether all retained records were written
     * @param differs whether the filter has changed anything
     */
    private record Copy(boolean fits, boolean differs) {}

    /** Returns whether the group is clean now. */
    private boolean clean(List<LogSegment> group, Function<LogSegment, RetentionFilter> filterOf, ByteBuffer output)
            throws IOException {
        log.space().requireRoom();
        LogSegment cleaned = SegmentFiles.createCleaned(
                log.dir(), config, group.getFirst().baseOffset(), LogSegments.sizeInBytes(group));
        try {
            transactions.writeTo(cleaned.txnIndex());
            Copy copy = new Copy(true, false);
            for (LogSegment source : group) {
                copy = copy(source, cleaned, filterOf.apply(source), output, copy);
            }
            // An identical copy would only take space until the original is removed.
            if (!copy.fits()
                    || (!copy.differs()
                            && group.size() == 1
                            && log.space().last().isNearReserve())) {
                cleaned.deleteIfExists();
                return !copy.differs();
            }
            ActiveIndexes.indexLastBatch(cleaned, Long.MAX_VALUE);
            cleaned.onBecomeInactiveSegment();
            cleaned.flush();
            if (group.getLast().log().file().exists()) {
                cleaned.setLastModified(group.getLast().lastModified());
            }
            checkWanted.run();
            log.tombstones().recordRemovalBelow(limit.removedBelow());
        } catch (IOException | RuntimeException | Error e) {
            boolean lacksSpace = e instanceof IOException && log.space().explainsFailure();
            discard(cleaned, e);
            if (lacksSpace) {
                throw log.space().full();
            }
            throw e;
        }
        log.maintenance().replace(List.of(cleaned), group);
        return true;
    }

    /** Reads the source to its end even if the copy does not fit, because the filter must see every transaction. */
    private Copy copy(LogSegment source, LogSegment destination, RetentionFilter filter, ByteBuffer output, Copy soFar)
            throws IOException {
        boolean fits = soFar.fits();
        boolean differs = soFar.differs();
        VerifyingBatchReader batches = VerifyingBatchReader.of(log, source, source.baseOffset());
        MemoryRecords records = read(batches);
        while (records.sizeInBytes() > 0) {
            output.clear();
            var result = records.filterTo(
                    log.topicPartition(), filter, output, config.maxMessageSize(), DecompressionBuffers.SHARED);
            ByteBuffer retained = result.outputBuffer().flip();
            differs = differs || !retained.equals(records.buffer().slice().limit(result.bytesRead()));
            if (fits && retained.hasRemaining()) {
                fits = makeRoom(destination.size(), retained.limit());
                if (fits) {
                    append(destination, result.maxOffset(), MemoryRecords.readableRecords(retained), source, batches);
                    log.space().appended(retained.limit());
                    resources.throttle().accept(retained.limit());
                }
            }
            // The filter stops early once its output has outgrown the buffer.
            ByteBuffer rest = records.buffer().position(result.bytesRead()).slice();
            records = rest.hasRemaining() ? MemoryRecords.readableRecords(rest) : read(batches);
        }
        return new Copy(fits, differs);
    }

    /** Returns whether the copy may grow, if necessary after the removal of replaced and deleted files. */
    private boolean makeRoom(long writtenBytes, long moreBytes) {
        DiskSpace space = log.space();
        if (space.measure().fitsCleaned(writtenBytes, moreBytes)) {
            return true;
        }
        Set<Runnable> removals = space.waitingRemovals();
        if (!removals.isEmpty()) {
            resources.time().sleep(DiskSpace.REMOVAL_DELAY_MS);
            removals.forEach(Runnable::run);
        }
        return space.measure().fitsCleaned(writtenBytes, moreBytes);
    }

    private void append(
            LogSegment destination,
            long maxOffset,
            MemoryRecords retained,
            LogSegment source,
            VerifyingBatchReader rest)
            throws IOException {
        try {
            destination.append(maxOffset, retained);
        } catch (LogSegmentOffsetOverflowException e) {
            while (read(rest).sizeInBytes() > 0) {
                // A damaged segment must be spared instead.
            }
            LOG.info("Segment {} spans too many offsets; splitting it now and cleaning it later", source);
            log.maintenance().split(source);
            throw new CleaningStates.CleaningAbortedException(log.topicPartition());
        }
    }

    private static void discard(LogSegment cleaned, Throwable cause) {
        try {
            cleaned.deleteIfExists();
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }
}
