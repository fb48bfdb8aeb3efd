package io.regent.broker.log;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.CompletedTxn;
import org.apache.kafka.storage.internals.log.CorruptSnapshotException;
import org.apache.kafka.storage.internals.log.LogFileUtils;
import org.apache.kafka.storage.internals.log.LogSegments;
import org.apache.kafka.storage.internals.log.ProducerAppendInfo;
import org.apache.kafka.storage.internals.log.ProducerStateEntry;
import org.apache.kafka.storage.internals.log.ProducerStateManager;
import org.apache.kafka.storage.internals.log.SnapshotFile;
import org.apache.kafka.storage.internals.log.TxnMetadata;
import org.apache.kafka.storage.internals.log.VerificationStateEntry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Kafka's producer state, kept within the {@link ProducerBudget}. Called while the log loads, or under its lock.
 *
 * <p>A verification with the coordinator (KIP-890) does not expire while a batch may be waiting for it: the batch would
 * be refused with an error that clients treat as fatal. Kafka counts producer.id.expiration.ms on the wall clock, and
 * from a producer's first attempt.
 */
final class ProducerStates extends ProducerStateManager {
    private static final Logger LOG = LoggerFactory.getLogger(ProducerStates.class);

    /** A log with so few producers is not what fills the heap, and keeps them even beyond the ceiling. */
    private static final int FEW_PRODUCERS = 16;

    private record Verification(VerificationStateEntry entry, long lastAttemptMs) {}

    private final Map<Long, Verification> verifications = new HashMap<>();
    private final Time time;
    private final DiskSpace space;
    private File dir;
    private final ProducerBudget budget;
    private final ProducerTable table = new ProducerTable(this);
    private final TransactionAges ages = new TransactionAges();

    /** Empty while the log loads, when only the loading thread may use the state. */
    private volatile Optional<Shared> shared = Optional.empty();

    /** Whether the last update came from a client, which the broker can slow. */
    private boolean leads;

    private boolean reloading;

    /** The last offset of the producers that were forgotten as idle. A reload would bring them back. */
    private long forgottenUpTo = -1;

    /** Keeps a log whose open transactions alone exceed its share from searching after each new producer. */
    private int nextTrimAbove = FEW_PRODUCERS;

    /** The offsets of the snapshots that Kafka's class has not seen yet; see {@link #listed}. */
    private final NavigableSet<Long> unlisted = new TreeSet<>();

    ProducerStates(TopicPartition topicPartition, File dir, LogEnvironment environment) throws IOException {
        this(topicPartition, dir, environment, environment.spaceIn(dir.getParent()));
    }

    private ProducerStates(TopicPartition topicPartition, File dir, LogEnvironment environment, DiskSpace space)
            throws IOException {
        super(
                topicPartition,
                dir,
                environment.maxTransactionTimeoutMs(),
                environment.producerConfig(),
                environment.time());
        this.time = environment.time();
        this.space = space;
        this.dir = dir;
        this.budget = environment.producerBudget();
        budget.register(this);
    }

    /**
     * Creates the state of a log whose snapshots are known. Kafka's class would list the directory and examine each
     * file, so it is shown the directory only when a snapshot is first written, loaded or deleted.
     */
    static ProducerStates listed(TopicPartition topicPartition, LogListing listing, LogEnvironment environment)
            throws IOException {
        ProducerStates states = new ProducerStates(
                topicPartition,
                new File(listing.dir(), "absent"),
                environment,
                environment.spaceIn(listing.dir().getParent()));
        states.updateParentDir(listing.dir());
        states.unlisted.addAll(listing.snapshots().keySet());
        return states;
    }

    private void listSnapshots() throws IOException {
        if (!unlisted.isEmpty()) {
            // This reads the directory, and keeps the snapshots at the given offsets.
            removeStraySnapshots(unlisted);
        }
    }

    @Override
    public void removeStraySnapshots(Collection<Long> keptOffsets) throws IOException {
        super.removeStraySnapshots(keptOffsets);
        unlisted.clear();
    }

    @Override
    public OptionalLong latestSnapshotOffset() {
        return unlisted.isEmpty() ? super.latestSnapshotOffset() : OptionalLong.of(unlisted.last());
    }

    @Override
    public void updateParentDir(File parentDir) {
        super.updateParentDir(parentDir);
        dir = parentDir;
    }

    /** Takes no snapshot on a full disk, since the state can be rebuilt from the records. */
    @Override
    public Optional<File> takeSnapshot(boolean sync) throws IOException {
        listSnapshots();
        try {
            return space.is(SpaceLevel.FULL) ? Optional.empty() : super.takeSnapshot(sync);
        } catch (IOException e) {
            if (!space.explainsFailure()) {
                throw e;
            }
            Files.deleteIfExists(
                    LogFileUtils.producerSnapshotFile(dir, mapEndOffset()).toPath());
            return Optional.empty();
        }
    }

    @Override
    public void truncateAndReload(long logStartOffset, long logEndOffset, long nowMs) throws IOException {
        boolean deletes = unlisted.floor(logStartOffset) != null || unlisted.higher(logEndOffset) != null;
        if (deletes || logEndOffset != mapEndOffset()) {
            listSnapshots();
        }
        boolean reloads = logEndOffset != mapEndOffset();
        // At the requested offset, Kafka's class only deletes snapshots. It would load one into the heap as a whole.
        updateMapEndOffset(logEndOffset);
        super.truncateAndReload(logStartOffset, logEndOffset, nowMs);
        if (reloads) {
            reloading = true;
            leads = false;
            forgottenUpTo = Math.min(forgottenUpTo, logEndOffset - 1);
            clear();
            updateMapEndOffset(loadLatestSnapshot().orElse(logStartOffset));
            // This makes Kafka's class note which snapshot is the latest now.
            onLogStartOffsetIncremented(logStartOffset);
        }
    }

    private void clear() {
        table.clear();
        while (firstUndecidedOffset().isPresent()) {
            long start = firstUndecidedOffset().getAsLong();
            // The ages stay until the reload has shown which transactions are left.
            super.completeTxn(new CompletedTxn(RecordBatch.NO_PRODUCER_ID, start, start, true));
        }
        onHighWatermarkUpdated(Long.MAX_VALUE);
    }

    private OptionalLong loadLatestSnapshot() throws IOException {
        while (latestSnapshotOffset().isPresent()) {
            long offset = latestSnapshotOffset().getAsLong();
            File file = fetchSnapshot(offset).orElseThrow();
            try {
                SnapshotReader.read(file, this::loadProducerEntry);
                return OptionalLong.of(offset);
            } catch (CorruptSnapshotException e) {
                LOG.warn("Failed to load producer snapshot from '{}': {}", file, e.getMessage());
                Files.deleteIfExists(file.toPath());
                Optional<SnapshotFile> unused = removeAndMarkSnapshotForDeletion(offset);
            }
        }
        return OptionalLong.empty();
    }

    /** Ends what {@link #truncateAndReload} began, once the records after the snapshot are replayed. */
    void reloaded(LogSegments segments, long nowMs) {
        ages.retain(activeProducers().values().stream()
                .flatMap(entry -> entry.currentTxnFirstOffset().stream().boxed())
                .collect(Collectors.toSet()));
        if (reloading && shared.isPresent()) {
            table.forget(entry -> entry.lastDataOffset() >= 0 && entry.lastDataOffset() <= forgottenUpTo);
            dateLoadedProducers(segments, nowMs);
        }
        reloading = false;
    }

    /**
     * Estimates since when the loaded producers are idle, and removes the expired ones. No file stores that time. A
     * producer counts as idle only as far as both its own timestamp and the time of the log's last write say so.
     */
    void dateLoadedProducers(LogSegments segments, long nowMs) {
        if (table.size() == 0) {
            return;
        }
        ages.dateBy(segments, nowMs, time.hiResClockMs());
        long lastWriteMs = segments.activeSegment().lastModified();
        long nowNs = time.nanoseconds();
        table.forgettable().forEach(entry -> {
            long idleMs = Math.max(0, nowMs - Math.max(lastWriteMs, entry.lastTimestamp()));
            // A nanosecond for each later offset keeps producers with the same estimate in the order of the log.
            long laterOffsets = Math.min(mapEndOffset() - entry.lastDataOffset(), Integer.MAX_VALUE);
            entry.setIdleSince(nowNs - TimeUnit.MILLISECONDS.toNanos(idleMs) - laterOffsets);
        });
        removeExpiredProducers(nowMs);
    }

    @Override
    public void loadProducerEntry(ProducerStateEntry entry) {
        super.loadProducerEntry(entry);
        added(entry);
        entry.currentTxnFirstOffset().ifPresent(offset -> ages.opened(offset, time.hiResClockMs()));
    }

    @Override
    public ProducerAppendInfo prepareUpdate(long producerId, AppendOrigin origin) {
        leads = origin != AppendOrigin.REPLICATION;
        return super.prepareUpdate(producerId, origin);
    }

    @Override
    public void update(ProducerAppendInfo update) {
        super.update(update);
        for (TxnMetadata started : update.startedTransactions()) {
            ages.opened(started.firstOffset.messageOffset, time.hiResClockMs());
        }
        if (table.hasGrown()) {
            added(update.toEntry());
        }
    }

    @Override
    public void completeTxn(CompletedTxn completed) {
        super.completeTxn(completed);
        ages.ended(completed.firstOffset);
    }

    /** Any thread may call it. Unlike Kafka's class, it takes the time of the monotonic clock. */
    @Override
    public boolean hasLateTransaction(long nowMs) {
        return ages.oldestMs(nowMs) > maxTransactionTimeoutMs() + LATE_TRANSACTION_BUFFER_MS;
    }

    private void added(ProducerStateEntry entry) {
        table.put(entry, time.nanoseconds());
        if (shared.isEmpty()) {
            budget.stateLoaded();
        } else if (!reloading) {
            budget.stateAppended();
        }
        if (table.size() > nextTrimAbove) {
            trim();
        }
    }

    /** Keeps only the newest producers if the log is beyond its share of the ceiling, and cannot slow them. */
    private void trim() {
        long most = Math.max(FEW_PRODUCERS, budget.mostPerLog());
        if (leads || table.size() <= most) {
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
            // All producers of a log that is being copied look new, and only timestamps tell the others from them.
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

    @Override
    public int producerIdCount() {
        return table.size();
    }

    @Override
    public void truncateFullyAndStartAt(long offset) throws IOException {
        listSnapshots();
        table.clear();
        ages.clear();
        forgottenUpTo = -1;
        super.truncateFullyAndStartAt(offset);
    }

    @Override
    public Optional<SnapshotFile> removeAndMarkSnapshotForDeletion(long offset) throws IOException {
        listSnapshots();
        return super.removeAndMarkSnapshotForDeletion(offset);
    }

    @Override
    public VerificationStateEntry maybeCreateVerificationStateEntry(long producerId, int sequence, short epoch) {
        VerificationStateEntry entry = Objects.requireNonNullElseGet(
                verificationStateEntry(producerId),
                () -> new VerificationStateEntry(time.milliseconds(), sequence, epoch));
        entry.maybeUpdateLowestSequenceAndEpoch(sequence, epoch);
        verifications.put(producerId, new Verification(entry, time.hiResClockMs()));
        return entry;
    }

    /** @return null when there is none */
    @Override
    public VerificationStateEntry verificationStateEntry(long producerId) {
        Verification verification = verifications.get(producerId);
        return verification == null ? null : verification.entry();
    }

    @Override
    public void clearVerificationStateEntry(long producerId) {
        verifications.remove(producerId);
    }

    @Override
    public void removeExpiredProducers(long nowMs) {
        long expirationMs = producerStateManagerConfig().producerIdExpirationMs();
        // A record may have any timestamp, so that alone does not show that its producer will not retry it.
        long minIdleNs = Math.min(TimeUnit.MILLISECONDS.toNanos(expirationMs), ProducerBudget.RETRY_WINDOW.toNanos());
        long nowNs = time.nanoseconds();
        table.noteWrites(nowNs);
        table.forget(entry ->
                entry.lastTimestamp() <= nowMs - expirationMs && ProducerTable.idleNs(entry, nowNs) >= minIdleNs);
        long keptMs = Math.max(expirationMs, maxTransactionTimeoutMs());
        long oldestMs = time.hiResClockMs() - keptMs;
        verifications.values().removeIf(verification -> verification.lastAttemptMs() <= oldestMs);
    }

    /** Ends the loading. From now on, the budget may use the state under the given lock. */
    void share(Object lock, SegmentStore store) {
        shared = Optional.of(new Shared(lock, store));
    }

    Optional<Shared> shared() {
        return shared;
    }

    /** Whether the log is loading or open. Any thread may call it. */
    boolean isLive() {
        return shared.map(open -> open.store.isReadable()).orElse(true);
    }

    /** The budget's access to the state of an open log. Any thread may call it. */
    final class Shared {
        private final Object lock;
        private final SegmentStore store;

        private Shared(Object lock, SegmentStore store) {
            this.lock = lock;
            this.store = store;
        }

        long[] ids() {
            synchronized (lock) {
                return activeProducers().keySet().stream().mapToLong(id -> id).toArray();
            }
        }

        void noteWrites() {
            synchronized (lock) {
                table.noteWrites(time.nanoseconds());
            }
        }

        long[] idleTimesNs(long atNs, long minIdleNs) {
            synchronized (lock) {
                return table.idleTimesNs(atNs)
                        .filter(idleNs -> idleNs >= minIdleNs)
                        .toArray();
            }
        }

        /** Returns the number of forgotten producers. */
        int forgetIdle(long atNs, long minIdleNs) {
            synchronized (lock) {
                int before = table.size();
                long lastOffset = table.forget(entry -> ProducerTable.idleNs(entry, atNs) >= minIdleNs);
                forgottenUpTo = Math.max(forgottenUpTo, lastOffset);
                return before - table.size();
            }
        }

        void keepWithinCeiling() {
            synchronized (lock) {
                trim();
            }
        }
    }
}
