package io.regent.broker.log;

import io.regent.broker.log.batch.BatchChecks;
import io.regent.broker.log.batch.CheckedRecords;
import io.regent.broker.log.batch.DecompressionBuffers;
import io.regent.broker.log.batch.FetchedRecordsSplitter;
import io.regent.broker.log.batch.IndexRoom;
import io.regent.broker.log.batch.UnexpectedAppendOffsetException;
import io.regent.broker.log.batch.UnreadableRecords;
import io.regent.broker.log.batch.UsualBatch;
import io.regent.broker.log.disk.DiskFullException;
import io.regent.broker.log.disk.FileShortage;
import io.regent.common.ExpiryClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.record.CompressionType;
import org.apache.kafka.common.record.DefaultRecordBatch;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.utils.PrimitiveRef;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.server.record.BrokerCompressionType;
import org.apache.kafka.storage.internals.epoch.LeaderEpochFileCache;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.BatchMetadata;
import org.apache.kafka.storage.internals.log.CompletedTxn;
import org.apache.kafka.storage.internals.log.LogAppendInfo;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogOffsetMetadata;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.LogValidator;
import org.apache.kafka.storage.internals.log.OffsetIndex;
import org.apache.kafka.storage.internals.log.ProducerAppendInfo;
import org.apache.kafka.storage.internals.log.RecordValidationException;
import org.apache.kafka.storage.internals.log.RollParams;
import org.apache.kafka.storage.internals.log.TimeIndex;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends checked records: assigns offsets on a leader, keeps them on a follower, and updates leader epochs, producer
 * state and log end. Called under the partition log's lock. It never moves the high watermark up.
 */
final class LogAppender {
    private static final Logger LOG = LoggerFactory.getLogger(LogAppender.class);

    private final SegmentStore store;
    private final LeaderEpochFileCache epochs;
    private final ProducerStates producers;
    private final ProducerValidation producerValidation;
    private final ProducerSnapshots snapshots;
    private final Watermarks watermarks;
    private final LogMaintenance maintenance;
    private final Time time;
    private final ExpiryClock clock;
    private final LogValidator.MetricsRecorder refusals;

    LogAppender(
            SegmentStore store,
            LeaderEpochFileCache epochs,
            ProducerStates producers,
            Watermarks watermarks,
            LogMaintenance maintenance,
            LogEnvironment environment) {
        this.store = store;
        this.epochs = epochs;
        this.producers = producers;
        this.producerValidation = new ProducerValidation(producers, store.segments());
        this.snapshots = maintenance.snapshots();
        this.watermarks = watermarks;
        this.maintenance = maintenance;
        this.time = environment.time();
        this.clock = environment.clock();
        this.refusals = environment.refusals();
    }

    /**
     * Assigns offsets and appends. Records that are refused keep their bytes, so that they can be appended later.
     *
     * @param usual the one batch of {@code checked}, if its records are validated already
     * @return the offsets; those of the earlier append if the producer sent a duplicate
     */
    LogAppendInfo asLeader(
            CheckedRecords checked,
            Optional<UsualBatch> usual,
            int leaderEpoch,
            AppendOrigin origin,
            VerificationGuard guard,
            long nowMs)
            throws IOException {
        // Only a single batch of format 2 is stamped in place, and only in its header.
        ByteBuffer bytes = checked.records().buffer();
        byte[] header = new byte[Math.min(bytes.remaining(), DefaultRecordBatch.RECORD_BATCH_OVERHEAD)];
        bytes.get(bytes.position(), header);
        try {
            store.status().requireOpen();
            LogConfig config = store.config();
            CheckedRecords stamped = checked;
            if (usual.isPresent()) {
                usual.get().stamp(store.endOffset(), leaderEpoch, clock, checked.info());
            } else {
                stamped = validateAndStamp(checked, config, leaderEpoch, origin);
            }
            int size = stamped.records().sizeInBytes();
            if (size > config.segmentSize) {
                throw new RecordBatchTooLargeException("Records of " + size + " bytes for " + store.topicPartition()
                        + " exceed segment.bytes " + config.segmentSize);
            }
            return append(stamped, origin, guard, nowMs);
        } catch (IOException | RuntimeException e) {
            bytes.put(bytes.position(), header);
            throw e;
        }
    }

    /**
     * Validates and stamps the records with Kafka's validator, which converts and recompresses them as needed and
     * supplies the error messages.
     */
    private CheckedRecords validateAndStamp(
            CheckedRecords checked, LogConfig config, int leaderEpoch, AppendOrigin origin) {
        LogAppendInfo info = checked.info();
        PrimitiveRef.LongRef offset = PrimitiveRef.ofLong(store.endOffset());
        info.setFirstOffset(offset.value);
        LogValidator.ValidationResult result = validate(checked, config, leaderEpoch, origin, offset);
        info.setLastOffset(offset.value - 1);
        info.setMaxTimestamp(result.maxTimestampMs);
        info.setRecordValidationStats(result.recordValidationStats);
        if (config.messageTimestampType == TimestampType.LOG_APPEND_TIME) {
            info.setLogAppendTime(result.logAppendTimeMs);
        }
        if (result.messageSizeMaybeChanged) {
            requireSizes(result.validatedRecords, config.maxMessageSize());
        }
        return BatchChecks.summarize(result.validatedRecords, info.logStartOffset())
                .with(info);
    }

    private LogValidator.ValidationResult validate(
            CheckedRecords checked,
            LogConfig config,
            int leaderEpoch,
            AppendOrigin origin,
            PrimitiveRef.LongRef offset) {
        CompressionType compression = checked.info().sourceCompression();
        Compression target = BrokerCompressionType.targetCompression(config.compression, compression);
        // The broker's own timestamps must be checked by the clock that they come from, or a marker could be refused.
        boolean hasClientTime =
                origin == AppendOrigin.CLIENT && config.messageTimestampType == TimestampType.CREATE_TIME;
        LogValidator validator = new LogValidator(
                forValidator(checked, target),
                store.topicPartition(),
                hasClientTime ? time : clock.later(),
                compression,
                target,
                config.compact,
                RecordBatch.CURRENT_MAGIC_VALUE,
                config.messageTimestampType,
                config.messageTimestampBeforeMaxMs,
                config.messageTimestampAfterMaxMs,
                leaderEpoch,
                origin,
                MetadataVersion.latestProduction());
        try {
            return validator.validateMessagesAndAssignOffsets(offset, refusals, DecompressionBuffers.SHARED);
        } catch (ApiException | RecordValidationException e) {
            throw e;
        } catch (RuntimeException | Error e) {
            if (UnreadableRecords.areCauseOf(e)) {
                throw new CorruptRecordException(
                        "The records for " + store.topicPartition() + " cannot be read: " + e.getMessage(), e);
            }
            Throwable cause = UnreadableRecords.rootCause(e);
            if (cause instanceof OutOfMemoryError && compression != CompressionType.NONE) {
                throw UnreadableRecords.tooLargeForMemory(cause);
            }
            LOG.error(
                    "Cannot validate the records of a producer for {}: {}. It gets UNKNOWN_SERVER_ERROR",
                    store.topicPartition(),
                    cause.toString());
            LOG.debug("Stack trace of the failed validation", e);
            throw new UnknownServerException("The broker failed to validate the records: " + cause, e);
        }
    }

    /**
     * Copies uncompressed records to the heap if the validator will rebuild them, because Kafka's builder reads a
     * direct buffer byte by byte. Compressed records reach the heap when they are decompressed.
     */
    private static MemoryRecords forValidator(CheckedRecords checked, Compression target) {
        ByteBuffer bytes = checked.records().buffer();
        boolean isRebuilt =
                target.type() != CompressionType.NONE || checked.first().magic() < RecordBatch.MAGIC_VALUE_V2;
        return isRebuilt && bytes.isDirect() && checked.info().sourceCompression() == CompressionType.NONE
                ? MemoryRecords.readableRecords(ByteBuffer.wrap(Utils.toArray(bytes)))
                : checked.records();
    }

    private void requireSizes(MemoryRecords records, int maxMessageSize) {
        for (RecordBatch batch : records.batches()) {
            if (batch.sizeInBytes() > maxMessageSize) {
                throw new RecordTooLargeException("A record batch for " + store.topicPartition() + " grew to "
                        + batch.sizeInBytes() + " bytes and exceeds max.message.bytes " + maxMessageSize);
            }
        }
    }

    /**
     * Appends with the offsets the leader gave; gaps are fine, since compaction leaves them.
     *
     * @throws UnexpectedAppendOffsetException when the records begin below the log end
     */
    LogAppendInfo asFollower(CheckedRecords checked, long nowMs) throws IOException {
        store.status().requireOpen();
        LogAppendInfo info = checked.info();
        // The first offset of a batch before v2 is known only by decompressing it. That offset is needed for an empty
        // log, whose start may be within the batch: a segment must hold no offset below its base offset.
        boolean mayOverlap = info.firstOrLastOffsetOfFirstBatch() < store.endOffset()
                || store.endOffset() == watermarks.logStartOffset();
        long first = mayOverlap ? checked.first().baseOffset() : info.firstOrLastOffsetOfFirstBatch();
        if (first < store.endOffset()) {
            throw new UnexpectedAppendOffsetException(
                    "Records " + first + " to " + info.lastOffset() + " of " + store.topicPartition()
                            + " begin below the log end offset " + store.endOffset(),
                    first,
                    info.lastOffset());
        }
        List<MemoryRecords> pieces = FetchedRecordsSplitter.of(checked.records(), store.config());
        if (pieces.size() == 1) {
            return append(checked, AppendOrigin.REPLICATION, VerificationGuard.SENTINEL, nowMs);
        }
        for (MemoryRecords piece : pieces) {
            LogAppendInfo _ = append(
                    BatchChecks.summarize(piece, info.logStartOffset()),
                    AppendOrigin.REPLICATION,
                    VerificationGuard.SENTINEL,
                    nowMs);
        }
        return info;
    }

    /**
     * Only this part counts as a pending write, so that records that take long to validate are not mistaken for a
     * stall.
     */
    private LogAppendInfo append(CheckedRecords checked, AppendOrigin origin, VerificationGuard guard, long nowMs)
            throws IOException {
        return store.writes().call(() -> rollAndWrite(checked, origin, guard, nowMs));
    }

    private LogAppendInfo rollAndWrite(CheckedRecords checked, AppendOrigin origin, VerificationGuard guard, long nowMs)
            throws IOException {
        MemoryRecords records = checked.records();
        LogAppendInfo info = checked.info();
        LogSegment segment = maybeRoll(checked, nowMs);
        LogOffsetMetadata first =
                new LogOffsetMetadata(info.firstOrLastOffsetOfFirstBatch(), segment.baseOffset(), segment.size());
        ProducerValidation.Outcome outcome = producerValidation.check(first, checked.batches(), origin, guard);
        if (outcome.duplicate().isPresent()) {
            return duplicateOf(outcome.duplicate().get(), info);
        }
        for (CompletedTxn transaction : outcome.completed()) {
            if (transaction.isAborted && !segment.txnIndex().file().exists()) {
                // The first abort in a segment opens that index after the marker has been written.
                FileShortage.probe();
            }
        }
        assignEpochs(checked);
        write(records, segment, outcome, info.lastOffset());
        store.appended(info.lastOffset(), records);
        snapshots.appended(records.sizeInBytes(), checked.batchCount());
        if (info.maxTimestamp() < 0 || checked.first().magic() < RecordBatch.MAGIC_VALUE_V2) {
            store.fileTimes().correct(segment);
        }
        return info;
    }

    /**
     * Writes the records and their index entries. The log end moves afterwards, so nobody reads them before that. After
     * a failure no part of the records may remain, or the next records would get offsets that the file has already.
     *
     * @throws IOException also after an Error, as the state of the files and their indexes is unknown then
     */
    private void write(MemoryRecords records, LogSegment segment, ProducerValidation.Outcome outcome, long lastOffset)
            throws IOException {
        try {
            writeRecords(records, segment, lastOffset);
            applyProducers(outcome, segment, lastOffset);
        } catch (IOException e) {
            if (FileShortage.isCauseOf(e)) {
                rollBack(e);
            }
            throw e;
        } catch (DiskFullException e) {
            throw e;
        } catch (RuntimeException e) {
            rollBack(e);
            throw e;
        } catch (Error e) {
            throw new IOException("An append to " + segment + " failed after a partial write", e);
        }
    }

    /** A write that finds no room has changed no index yet, so removing its bytes undoes it. */
    private void writeRecords(MemoryRecords records, LogSegment segment, long lastOffset) throws IOException {
        int sizeBefore = segment.size();
        try {
            // A partial write moves the position of the buffer, which the caller still needs.
            segment.append(lastOffset, MemoryRecords.readableRecords(records.buffer()));
        } catch (IOException e) {
            if (segment.size() != sizeBefore || !store.space().explainsFailure()) {
                throw e;
            }
            segment.log().channel().truncate(sizeBefore);
            store.fileTimes().afterTruncation(segment);
            throw store.space().full();
        }
    }

    private void rollBack(Exception failure) throws IOException {
        try {
            maintenance.truncateBeyondEnd();
        } catch (IOException | RuntimeException | Error e) {
            if (FileShortage.isCauseOf(e)) {
                throw store.status().interrupted("appending");
            }
            e.addSuppressed(failure);
            throw new IOException("An append to " + store.topicPartition() + " failed and cannot be rolled back", e);
        }
    }

    private LogSegment maybeRoll(CheckedRecords checked, long nowMs) throws IOException {
        LogConfig config = store.config();
        LogAppendInfo info = checked.info();
        int bytes = checked.records().sizeInBytes();
        RollParams params = new RollParams(
                config.maxSegmentMs(), config.segmentSize, info.maxTimestamp(), info.lastOffset(), bytes, nowMs);
        LogSegment active = store.activeForAppend();
        // shouldRoll checks that the indexes have room for one entry, which is enough only for a single batch.
        if (!shouldRoll(active, params)
                && !store.space().last().isLargeSegment(active.size())
                && (checked.batchCount() == 1
                        || hasIndexRoom(active, IndexRoom.entriesFor(bytes, store.smallestIndexInterval())))) {
            return active;
        }
        if (info.lastOffset() - store.endOffset() <= Integer.MAX_VALUE) {
            // If the records leave a gap, it lies within the new segment, where recovery cannot take it for a loss.
            return roll(OptionalLong.empty());
        }
        // Formats before v2 do not store the first offset. Use a lower bound that is close enough to the last offset to
        // fit the index.
        long first = info.firstOffset() == BatchChecks.UNKNOWN_OFFSET
                ? info.lastOffset() - Integer.MAX_VALUE
                : info.firstOffset();
        return roll(OptionalLong.of(first));
    }

    /** A segment's age comes from its first batch. If that header is damaged, writes continue in a new segment. */
    private static boolean shouldRoll(LogSegment active, RollParams params) throws IOException {
        try {
            return active.shouldRoll(params);
        } catch (KafkaException | IllegalArgumentException | IndexOutOfBoundsException damaged) {
            return true;
        }
    }

    /** Maps the new indexes before any record is written, so that a failure leaves nothing to undo. */
    private LogSegment roll(OptionalLong expectedNextOffset) throws IOException {
        maintenance.roll(expectedNextOffset);
        return store.activeForAppend();
    }

    private static boolean hasIndexRoom(LogSegment segment, long entries) throws IOException {
        OffsetIndex offsets = segment.offsetIndex();
        TimeIndex times = segment.timeIndex();
        // A time index reserves its last entry for the moment when the segment is rolled.
        return offsets.maxEntries() - offsets.entries() >= entries && times.maxEntries() - times.entries() > entries;
    }

    private LogAppendInfo duplicateOf(BatchMetadata earlier, LogAppendInfo info) {
        info.setFirstOffset(earlier.firstOffset());
        info.setLastOffset(earlier.lastOffset);
        info.setLogAppendTime(earlier.timestamp);
        info.setLogStartOffset(watermarks.logStartOffset());
        return info;
    }

    private void assignEpochs(CheckedRecords checked) {
        for (RecordBatch batch : checked.batches()) {
            if (batch.magic() >= RecordBatch.MAGIC_VALUE_V2) {
                epochs.assign(batch.partitionLeaderEpoch(), batch.baseOffset());
            } else if (epochs.nonEmpty()) {
                // Records without an epoch would count as records of the previous epoch. Without known epochs,
                // followers truncate to the high watermark.
                epochs.clearAndFlush();
            }
        }
    }

    private void applyProducers(ProducerValidation.Outcome outcome, LogSegment segment, long lastOffset)
            throws IOException {
        for (ProducerAppendInfo update : outcome.updates()) {
            if (update.startedTransactions().isEmpty()) {
                producers.update(update);
            } else {
                // Register the transaction before the log end moves, because from then on the high watermark may pass
                // the transaction's start.
                watermarks.changeTransactions(() -> producers.update(update));
            }
        }
        for (CompletedTxn transaction : outcome.completed()) {
            segment.updateTxnIndex(transaction, producers.lastStableOffset(transaction));
            watermarks.changeTransactions(() -> producers.completeTxn(transaction));
        }
        // Advance the offset even if no batch had a producer id, because a snapshot is named after the offset that it
        // covers.
        producers.setEndOffset(lastOffset + 1);
    }
}
