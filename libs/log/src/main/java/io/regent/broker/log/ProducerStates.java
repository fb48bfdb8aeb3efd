package io.regent.broker.log;

import io.regent.broker.log.files.LogListing;
import io.regent.broker.log.files.SnapshotFormat;
import io.regent.broker.log.segment.DamagedRange;
import io.regent.common.Invariant;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.CompletedTxn;
import org.apache.kafka.storage.internals.log.CorruptSnapshotException;
import org.apache.kafka.storage.internals.log.LogOffsetMetadata;
import org.apache.kafka.storage.internals.log.LogSegments;
import org.apache.kafka.storage.internals.log.ProducerAppendInfo;
import org.apache.kafka.storage.internals.log.ProducerStateEntry;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;
import org.apache.kafka.storage.internals.log.TxnMetadata;
import org.apache.kafka.storage.internals.log.VerificationStateEntry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of a log's producers and transactions after all records below {@link #endOffset}, kept within the
 * {@link ProducerBudget}. Called while the log loads, or under its lock, unless a method says otherwise.
 *
 * <p>An append has three steps. {@link #prepareUpdate} returns an object that checks a producer's batches,
 * {@link #update} applies them once they are written, and {@link #completeTxn} ends a transaction once it is indexed.
 * Nothing can be undone, so after a truncation the state is loaded from a snapshot, and later records are replayed.
 *
 * <p>Invariant: between appends, a transaction is open exactly if its producer's entry has its first offset. A
 * violation fails the append or the truncation, and a failed append rebuilds the state from the log.
 */
final class ProducerStates {
    private static final Logger LOG = LoggerFactory.getLogger(ProducerStates.class);

    /** A log may keep this many producers even beyond the budget's ceiling, since so few cannot fill the heap. */
    private static final int FEW_PRODUCERS = 16;

    /** A transaction is late if it is still open this long after the longest timeout. Kafka has the same margin. */
    private static final long LATE_MARGIN_MS = TimeUnit.MINUTES.toMillis(5);

    /** Where updates come from, which decides how the budget counts and limits new producers. */
    private enum Phase {
        /** The log is being opened, until {@link #share}. */
        LOADING,
        /** An open log replays its own records, from {@link #truncateAndReload} until {@link #reloaded}. */
        RELOADING,
        /** The last update came from the leader, or there was none since the state was loaded. */
        FOLLOWING,
        /** The last update came from a client or a coordinator, so the broker can slow new producers. */
        LEADING
    }

    /**
     * A verification with the coordinator (KIP-890). Its expiry counts from the last attempt, on the monotonic clock,
     * because a batch whose verification has expired is refused with an error that clients treat as fatal.
     */
    private record Verification(VerificationStateEntry entry, long lastAttemptMs) {}

    private final TopicPartition topicPartition;
    private final ProducerStateManagerConfig config;
    private final int maxTransactionTimeoutMs;
    private final Time time;
    private final ProducerBudget budget;
    private final SnapshotFiles snapshots;
    private final ProducerTable table = new ProducerTable();
    private final UnstableTransactions transactions = new UnstableTransactions();
    private final Map<Long, Verification> verifications = new HashMap<>();

    /** The view through which the budget uses this state. It is empty until the loading thread has finished. */
    private volatile Optional<Shared> shared = Optional.empty();

    private Phase phase = Phase.LOADING;
    private long endOffset;

    /** The damaged ranges that the last replay has skipped. A state that lacks them is never stored. */
    private final List<DamagedRange> skipped = new ArrayList<>();

    /** The offset of the latest snapshot, or else the log start. Only a state beyond it needs a new snapshot. */
    private long savedUpTo;

    /** The highest offset written by a producer that was evicted as idle. A reload evicts again up to this offset. */
    private long forgottenUpTo = -1;

    /** The table size above which {@link #trim} runs. It rises, so that not every new producer causes a search. */
    private int nextTrimAbove = FEW_PRODUCERS;

    /** Creates an empty state at offset 0. The listing must show all snapshots of the log. */
    ProducerStates(TopicPartition topicPartition, LogListing listing, LogEnvironment environment) {
        this.topicPartition = topicPartition;
        this.config = environment.producerConfig();
        this.maxTransactionTimeoutMs = environment.maxTransactionTimeoutMs();
        this.time = environment.time();
        this.budget = environment.producerBudget();
        this.snapshots =
                new SnapshotFiles(listing, environment.spaceIn(listing.dir().getParent()));
        budget.register(this);
    }

    SnapshotFiles snapshots() {
        return snapshots;
    }

    long endOffset() {
        return endOffset;
    }

    void setEndOffset(long offset) {
        endOffset = offset;
    }

    Map<Long, ProducerStateEntry> activeProducers() {
        return table.byId();
    }

    Optional<ProducerStateEntry> lastEntry(long producerId) {
        return table.get(producerId);
    }

    /** Returns the number of producers. Any thread may call it. */
    int producerIdCount() {
        return table.size();
    }

    boolean isEmpty() {
        return table.size() == 0 && !transactions.hasDecided();
    }

    /** Returns the first offset of the producer's open transaction, if it has one. */
    OptionalLong transactionStart(long producerId) {
        return table.get(producerId)
                .map(ProducerStateEntry::currentTxnFirstOffset)
                .orElse(OptionalLong.empty());
    }

    void skip(DamagedRange range) {
        skipped.add(range);
    }

    List<DamagedRange> skipped() {
        return List.copyOf(skipped);
    }

    boolean isComplete() {
        return skipped.isEmpty();
    }

    UnstableTransactions transactions() {
        return transactions;
    }

    /** Writes a snapshot without flushing it. Returns false if none is needed or allowed, or if the disk is full. */
    boolean takeSnapshot() throws IOException {
        if (endOffset <= savedUpTo
                || !isComplete()
                || !snapshots.write(endOffset, table.byId().values())) {
            return false;
        }
        savedUpTo = endOffset;
        return true;
    }

    /** Applies a new log start offset. The producers of the deleted records stay, since they may still retry. */
    void startAt(long logStartOffset) {
        transactions.dropDecidedBelow(logStartOffset);
        endOffset = Math.max(endOffset, logStartOffset);
        savedUpTo = snapshots.latestOffset().orElse(logStartOffset);
    }

    /**
     * Deletes the snapshots outside the log. Unless the state is at the log end already, it returns to the latest
     * intact snapshot or to the log start. The caller then replays the later records, and calls {@link #reloaded}.
     *
     * @param isKept selects snapshots at or below the log start. They have the producers of deleted records, which a
     *     later start can get nowhere else. An open log knows those producers better, and does not read them
     */
    void truncateAndReload(long logStartOffset, long logEndOffset, LongPredicate isKept) throws IOException {
        snapshots.deleteIf(offset -> (offset <= logStartOffset && !isKept.test(offset)) || offset > logEndOffset);
        snapshots.ignoreBelow(shared.isPresent() ? logStartOffset + 1 : logStartOffset);
        if (endOffset != logEndOffset) {
            phase = shared.isPresent() ? Phase.RELOADING : Phase.LOADING;
            forgottenUpTo = Math.min(forgottenUpTo, logEndOffset - 1);
            reload(logStartOffset);
        }
        startAt(logStartOffset);
    }

    /** Deletes the snapshot that was just loaded, and returns to the one before it or to the log start. */
    void discardSnapshot(long logStartOffset) throws IOException {
        snapshots.delete(endOffset);
        reload(logStartOffset);
        startAt(logStartOffset);
    }

    /**
     * Returns to the latest intact snapshot or to the log start.
     *
     * <p>Without a snapshot, no replay finds the batches below the log start, so an open log keeps those that it knows.
     * Otherwise a producer's next batch could have any sequence number, and overtake one that is still to be retried.
     * An incomplete state keeps none, because the skipped damage may have a later batch.
     */
    private void reload(long logStartOffset) throws IOException {
        boolean keepsDeleted = phase == Phase.RELOADING
                && isComplete()
                && snapshots.latestOffset().isEmpty();
        List<ProducerStateEntry> atLogStart = keepsDeleted ? table.withBatchesBelow(logStartOffset) : List.of();
        skipped.clear();
        table.clear();
        transactions.clear();
        atLogStart.forEach(this::add);
        endOffset = loadLatestSnapshot().orElse(logStartOffset);
    }

    /** Moves an empty state back over truncated records that had no producer. */
    void rewind(long logEndOffset) {
        forgottenUpTo = Math.min(forgottenUpTo, logEndOffset - 1);
        endOffset = logEndOffset;
    }

    private OptionalLong loadLatestSnapshot() throws IOException {
        while (snapshots.latestOffset().isPresent()) {
            long offset = snapshots.latestOffset().getAsLong();
            try {
                SnapshotFormat.read(snapshots.fileAt(offset), this::loadProducerEntry);
                return OptionalLong.of(offset);
            } catch (CorruptSnapshotException | NoSuchFileException e) {
                LOG.warn("Failed to load producer snapshot from '{}': {}", snapshots.fileAt(offset), e.toString());
                snapshots.delete(offset);
            }
        }
        return OptionalLong.empty();
    }

    /** Ends what {@link #truncateAndReload} began, once the records after the snapshot are replayed. */
    void reloaded(LogSegments segments, long nowMs) {
        transactions.dropUnusedAges();
        if (phase == Phase.RELOADING) {
            phase = Phase.FOLLOWING;
            table.forget(entry -> entry.lastDataOffset() >= 0 && entry.lastDataOffset() <= forgottenUpTo);
            dateLoadedProducers(segments, nowMs);
            for (TxnMetadata open : transactions.open()) {
                boolean isKnown = transactionStart(open.producerId).orElse(-1) == open.firstOffset.messageOffset;
                Invariant.check(isKnown, "The entry of its producer must have the open transaction %s", open);
            }
        }
    }

    /**
     * Estimates when each loaded producer became idle, which no file stores, and removes the expired producers. The
     * estimate is the later of the producer's last timestamp and the time of the log's last write.
     */
    void dateLoadedProducers(LogSegments segments, long nowMs) {
        if (table.size() == 0) {
            return;
        }
        transactions.dateBy(segments, nowMs, time.hiResClockMs());
        long lastWriteMs = segments.activeSegment().lastModified();
        long nowNs = time.nanoseconds();
        table.forgettable().forEach(entry -> {
            long idleMs = Math.max(0, nowMs - Math.max(lastWriteMs, entry.lastTimestamp()));
            // Subtract a nanosecond per later offset, so that producers with equal estimates are evicted in log order.
            long laterOffsets = Math.min(endOffset - entry.lastDataOffset(), Integer.MAX_VALUE);
            entry.setIdleSince(nowNs - TimeUnit.MILLISECONDS.toNanos(idleMs) - laterOffsets);
        });
        removeExpiredProducers(nowMs);
    }

    /** Adds a producer that was stored in a file. */
    void loadProducerEntry(ProducerStateEntry entry) {
        add(entry);
        entry.currentTxnFirstOffset()
                .ifPresent(
                        offset -> transactions.begin(new TxnMetadata(entry.producerId(), offset), time.hiResClockMs()));
    }

    ProducerAppendInfo prepareUpdate(long producerId, AppendOrigin origin) {
        if (origin != AppendOrigin.REPLICATION) {
            phase = Phase.LEADING;
        } else if (phase == Phase.LEADING) {
            phase = Phase.FOLLOWING;
        }
        ProducerStateEntry last = table.get(producerId).orElseGet(() -> ProducerStateEntry.empty(producerId));
        return new ProducerAppendInfo(topicPartition, producerId, last, origin, verification(producerId));
    }

    /**
     * Adds a batch to an update, and returns the transaction that it ends. Kafka's class ignores a marker that
     * compaction has emptied, but the cleaner keeps such a marker so that a copy still fences the older epochs.
     */
    static Optional<CompletedTxn> append(
            ProducerAppendInfo update, RecordBatch batch, Optional<LogOffsetMetadata> transactionStart) {
        Optional<CompletedTxn> ended = update.append(batch, transactionStart);
        ProducerStateEntry entry = update.toEntry();
        if (batch.producerEpoch() > entry.producerEpoch()
                && entry.currentTxnFirstOffset().isEmpty()) {
            entry.update(batch.producerEpoch(), entry.coordinatorEpoch(), batch.maxTimestamp());
        }
        return ended;
    }

    void update(ProducerAppendInfo update) {
        assert Invariant.holds(update.producerId() >= 0, "Only a batch with a producer id changes a producer");
        for (TxnMetadata started : update.startedTransactions()) {
            transactions.begin(started, time.hiResClockMs());
        }
        if (!table.update(update.toEntry())) {
            add(update.toEntry());
        }
    }

    /** Applies a stored batch, and returns the transaction that it ends, which the caller must complete. */
    Optional<CompletedTxn> replay(RecordBatch batch) {
        if (!batch.hasProducerId()) {
            return Optional.empty();
        }
        ProducerAppendInfo update = prepareUpdate(batch.producerId(), AppendOrigin.REPLICATION);
        Optional<CompletedTxn> ended = append(update, batch, Optional.empty());
        update(update);
        return ended;
    }

    /**
     * Returns the last stable offset that follows from a transaction's end, for the index of aborted transactions.
     * Transactions that begin after the marker do not count, although they are open already if the same append has
     * them.
     */
    long lastStableOffset(CompletedTxn ending) {
        return Math.min(
                ending.lastOffset + 1,
                transactions.firstOpenExcept(ending.producerId).orElse(Long.MAX_VALUE));
    }

    void completeTxn(CompletedTxn completed) {
        transactions.decide(completed);
    }

    /** Whether a transaction of this age is open well past the maximum timeout. Thread-safe. */
    boolean isLate(long ageMs) {
        return ageMs > maxTransactionTimeoutMs + LATE_MARGIN_MS;
    }

    private void add(ProducerStateEntry entry) {
        table.put(entry, time.nanoseconds());
        if (phase == Phase.LOADING) {
            budget.stateLoaded();
        } else if (phase != Phase.RELOADING) {
            budget.stateAppended();
        }
        if (table.size() > nextTrimAbove) {
            trim();
        }
    }

    /** Evicts the oldest producers of a log beyond its share of the budget's ceiling, unless the log is leading. */
    private void trim() {
        long most = Math.max(FEW_PRODUCERS, budget.mostPerLog());
        if (phase == Phase.LEADING || table.size() <= most) {
            return;
        }
        long[] offsets = table.forgettable()
                .mapToLong(ProducerStateEntry::lastDataOffset)
                .sorted()
                .toArray();
        // An eighth is freed, so that the next few producers do not cause another search.
        long surplus = offsets.length - (most - most / 8);
        if (surplus > 0) {
            long lastOffset = offsets[(int) surplus - 1];
            // A follower that copies old records sees no producer as idle, so use timestamps to find the recent ones.
            long lastMs = budget.hasRoomForRecent(table.size())
                    ? time.milliseconds() - ProducerBudget.RETRY_WINDOW.toMillis()
                    : Long.MAX_VALUE;
            if (table.forget(entry -> entry.lastDataOffset() <= lastOffset && entry.lastTimestamp() <= lastMs)
                    > forgottenUpTo) {
                budget.ceilingReached();
            }
        }
        nextTrimAbove = table.size() + table.size() / 8;
    }

    void truncateFullyAndStartAt(long offset) throws IOException {
        skipped.clear();
        table.clear();
        transactions.clear();
        transactions.dropUnusedAges();
        snapshots.deleteIf(any -> true);
        snapshots.ignoreBelow(0);
        forgottenUpTo = -1;
        savedUpTo = offset;
        endOffset = offset;
    }

    /** Whether the coordinator must confirm the producer's next transactional batch, which begins a transaction. */
    boolean needsVerification(long producerId) {
        return config.transactionVerificationEnabled()
                && transactionStart(producerId).isEmpty();
    }

    /** Begins the producer's verification, or records another attempt of the one that has begun. */
    VerificationStateEntry startVerification(long producerId, int sequence, short epoch) {
        VerificationStateEntry entry = Objects.requireNonNullElseGet(
                verification(producerId), () -> new VerificationStateEntry(time.milliseconds(), sequence, epoch));
        entry.maybeUpdateLowestSequenceAndEpoch(sequence, epoch);
        verifications.put(producerId, new Verification(entry, time.hiResClockMs()));
        return entry;
    }

    /** Returns the producer's verification, or null if none has begun. */
    VerificationStateEntry verification(long producerId) {
        Verification verification = verifications.get(producerId);
        return verification == null ? null : verification.entry();
    }

    void clearVerification(long producerId) {
        verifications.remove(producerId);
    }

    void removeExpiredProducers(long nowMs) {
        long expirationMs = config.producerIdExpirationMs();
        // A record may have any timestamp, so an old timestamp does not prove that its producer will not retry.
        long minIdleNs = Math.min(TimeUnit.MILLISECONDS.toNanos(expirationMs), ProducerBudget.RETRY_WINDOW.toNanos());
        long nowNs = time.nanoseconds();
        table.noteWrites(nowNs);
        table.forget(entry -> entry.lastTimestamp() <= nowMs - expirationMs && entry.idleNs(nowNs) >= minIdleNs);
        long keptMs = Math.max(expirationMs, maxTransactionTimeoutMs);
        long oldestMs = time.hiResClockMs() - keptMs;
        verifications.values().removeIf(verification -> verification.lastAttemptMs() <= oldestMs);
    }

    /** Ends the loading. From now on, the budget may use the state under the log's lock. */
    void share(SegmentStore store) {
        phase = Phase.FOLLOWING;
        shared = Optional.of(new Shared(store));
    }

    Optional<Shared> shared() {
        return shared;
    }

    /** Whether the log is loading or open. Any thread may call it. */
    boolean isLive() {
        return shared.map(open -> open.store.status().isReadable()).orElse(true);
    }

    /** The operations that the {@link ProducerBudget} performs on an open log. Any thread may call them. */
    final class Shared {
        private final SegmentStore store;

        private Shared(SegmentStore store) {
            this.store = store;
        }

        long[] ids() {
            synchronized (store.lock()) {
                return activeProducers().keySet().stream().mapToLong(id -> id).toArray();
            }
        }

        void noteWrites() {
            synchronized (store.lock()) {
                table.noteWrites(time.nanoseconds());
            }
        }

        long[] idleTimesNs(long atNs, long minIdleNs) {
            synchronized (store.lock()) {
                return table.forgettable()
                        .mapToLong(entry -> entry.idleNs(atNs))
                        .filter(idleNs -> idleNs >= minIdleNs)
                        .toArray();
            }
        }

        /** Returns the number of forgotten producers. */
        int forgetIdle(long atNs, long minIdleNs) {
            synchronized (store.lock()) {
                int before = table.size();
                long lastOffset = table.forget(entry -> entry.idleNs(atNs) >= minIdleNs);
                forgottenUpTo = Math.max(forgottenUpTo, lastOffset);
                return before - table.size();
            }
        }

        void keepWithinCeiling() {
            synchronized (store.lock()) {
                trim();
            }
        }
    }
}
