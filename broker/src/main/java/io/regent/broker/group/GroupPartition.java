package io.regent.broker.group;

import io.regent.broker.log.PartitionLog;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.EndTransactionMarker;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.utils.LogContext;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.coordinator.group.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.apache.kafka.coordinator.group.generated.GroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorRuntimeMetrics;
import org.apache.kafka.coordinator.group.runtime.CoordinatorEventProcessor;
import org.apache.kafka.coordinator.group.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.group.runtime.CoordinatorRuntime.CoordinatorState;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.server.util.timer.Timer;
import org.apache.kafka.server.util.timer.TimerTask;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.apache.kafka.timeline.SnapshotRegistry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The groups of one partition of {@code __consumer_offsets}, from an election of this broker until its resignation.
 *
 * <p>Any thread may call it. All access to the groups runs as events, one at a time. No event waits for replication, so
 * heartbeats, joins and reads never depend on followers. Only the responses to offset commits and assignments wait
 * until the ISR has the records.
 */
final class GroupPartition {
    private static final Logger LOG = LoggerFactory.getLogger(GroupPartition.class);
    private static final short ACKS_ALL = -1;
    /** Reads the newest state, and reports offsets of open transactions as unstable. */
    static final long LATEST = Long.MAX_VALUE;

    private static final long BEFORE_TRANSACTIONS = 0;

    /**
     * What all partitions share.
     *
     * @param requiredAcks offsets.commit.required.acks
     * @param timer for all intervals; it does not follow the wall clock
     * @param time for the timestamps that are stored, and for the expiry that is derived from them
     */
    record Environment(
            GroupCoordinatorConfig config,
            short requiredAcks,
            OffsetsTopic partitions,
            CoordinatorEventProcessor events,
            Timer timer,
            Time time,
            GroupMetrics groupMetrics,
            GroupCoordinatorRuntimeMetrics partitionMetrics) {}

    private final TopicPartition id;
    private final Environment environment;
    private final GroupEvents events;
    private final GroupLog log;
    private final GroupTimers timers;
    private final SnapshotRegistry snapshots;
    private final GroupCoordinatorShard groups;
    private final UnreplicatedWrites unreplicated = new UnreplicatedWrites();
    private final OpenTransactions openTransactions = new OpenTransactions();
    private final GroupDeletions deletions;
    /** Partitions whose offsets are removed when the groups are loaded. At most all of the cluster. */
    private final Set<TopicPartition> deletedDuringLoad = new HashSet<>();

    private final Runnable highWatermarkListener = this::onHighWatermarkRaised;
    private final AtomicBoolean highWatermarkEventQueued = new AtomicBoolean();
    /** Whether any write waits for replication. Lets most updates of the high watermark return at once. */
    private volatile boolean waitsForReplication;

    private volatile boolean resigned;
    private volatile CoordinatorState state = CoordinatorState.INITIAL;

    GroupPartition(TopicPartition id, int electedInEpoch, Environment environment) {
        this.id = id;
        this.environment = environment;
        this.events = new GroupEvents(id, environment.events());
        this.log = new GroupLog(
                id,
                electedInEpoch,
                environment.partitions(),
                Compression.of(environment.config().offsetTopicCompressionType())
                        .build());
        this.timers = new GroupTimers(environment.timer(), this::submitIfActive, this::timedOut);
        LogContext context = new LogContext("[Groups of " + id + "] ");
        this.snapshots = new SnapshotRegistry(context);
        this.groups = new GroupCoordinatorShard.Builder(environment.config())
                .withLogContext(context)
                .withSnapshotRegistry(snapshots)
                .withTime(environment.time())
                .withTimer(timers)
                .withCoordinatorMetrics(environment.groupMetrics())
                .withTopicPartition(id)
                .build();
        this.deletions = new GroupDeletions(groups, unreplicated.commits(), openTransactions);
        changeState(CoordinatorState.LOADING);
    }

    TopicPartition id() {
        return id;
    }

    /** The state that the log is replayed into. Only the loader uses it until {@link #loaded}. */
    GroupCoordinatorShard loading() {
        return groups;
    }

    /** As {@link #loading}. */
    OpenTransactions openTransactions() {
        return openTransactions;
    }

    /** As {@link #loading}. */
    boolean hasOffsets(String group) {
        return deletions.hasOffsets(group);
    }

    boolean hasResigned() {
        return resigned;
    }

    boolean hasFailed() {
        return state == CoordinatorState.FAILED;
    }

    /** Called when all groups are loaded; requests are served from now on. */
    void loaded() {
        events.submit(() -> {
            if (!resigned) {
                environment.partitions().addListener(id, highWatermarkListener);
                changeState(CoordinatorState.ACTIVE);
                groups.onLoaded(MetadataImage.EMPTY);
                environment.groupMetrics().recount(id, groups.listGroups(List.of(), List.of(), LATEST));
                updateMetrics();
                if (!deletedDuringLoad.isEmpty()) {
                    deleteOffsetsOf(deletedDuringLoad);
                    deletedDuringLoad.clear();
                }
            }
        });
    }

    void loadFailed() {
        events.submit(() -> {
            if (!resigned) {
                changeState(CoordinatorState.FAILED);
            }
        });
    }

    /**
     * Called when this broker stops leading the partition: waiting members get NOT_COORDINATOR and look for the new
     * one.
     */
    void resign() {
        resigned = true;
        events.submit(this::unload);
    }

    /** Called after a failed load, before the next one begins. The events of both run in one sequence. */
    void resignInFavorOf(GroupPartition next) {
        events.submit(() -> next.deletedDuringLoad.addAll(deletedDuringLoad));
        resign();
    }

    /** Releases the groups. Runs as an event, or by the closing thread when the event threads have ended. */
    void unload() {
        resigned = true;
        if (state == CoordinatorState.CLOSED) {
            return;
        }
        boolean wasActive = state == CoordinatorState.ACTIVE;
        changeState(CoordinatorState.CLOSED);
        if (wasActive) {
            environment.partitions().removeListener(id, highWatermarkListener);
            unreplicated.failAll(Errors.NOT_COORDINATOR.exception());
            groups.onUnloaded();
            timers.cancelAll();
        }
    }

    private void changeState(CoordinatorState next) {
        environment.partitionMetrics().recordPartitionStateChange(state, next);
        state = next;
    }

    /** Reads the current state of the groups. */
    <T> CompletableFuture<T> read(Function<GroupCoordinatorShard, T> query) {
        return request(future -> future.complete(query.apply(groups)));
    }

    /**
     * Changes groups. The returned future does not wait for replication; the response that a join or sync completes
     * itself does.
     */
    <T> CompletableFuture<T> change(Function<GroupCoordinatorShard, CoordinatorResult<T, CoordinatorRecord>> change) {
        return request(future -> future.complete(apply(change.apply(groups))));
    }

    /** Commits offsets. They take effect, and the future completes, when the ISR has them. */
    <T> CompletableFuture<T> commit(Function<GroupCoordinatorShard, CoordinatorResult<T, CoordinatorRecord>> commit) {
        return commit(commit, ProducerIdAndEpoch.NONE, offsets -> log.append(offsets, environment.requiredAcks()));
    }

    /**
     * Commits offsets in a producer's transaction. The future completes when the ISR has them; they take effect when the
     * transaction is committed.
     *
     * @param guard shows that the transaction's coordinator knows of this partition
     */
    <T> CompletableFuture<T> commitInTransaction(
            Function<GroupCoordinatorShard, CoordinatorResult<T, CoordinatorRecord>> commit,
            ProducerIdAndEpoch producer,
            VerificationGuard guard) {
        return commit(
                commit,
                producer,
                offsets -> log.appendInTransaction(offsets, producer, guard, environment.requiredAcks()));
    }

    /**
     * Writes the marker that ends a producer's transaction. When the ISR has it, the offsets of the transaction take
     * effect or are dropped, and the future completes.
     */
    CompletableFuture<Void> endTransaction(
            ProducerIdAndEpoch producer, int coordinatorEpoch, TransactionResult result) {
        ControlRecordType type =
                result == TransactionResult.COMMIT ? ControlRecordType.COMMIT : ControlRecordType.ABORT;
        return request(future -> {
            unreplicated.requireRoom();
            long offset = log.appendMarker(
                    producer, new EndTransactionMarker(type, coordinatorEpoch), environment.requiredAcks());
            unreplicated.add(offset + 1, () -> replayMarker(producer, result), future);
            awaitReplication(future);
        });
    }

    private void replayMarker(ProducerIdAndEpoch producer, TransactionResult result) {
        openTransactions.end(producer.producerId);
        groups.replayEndTransactionMarker(producer.producerId, producer.epoch, result);
    }

    private <T> CompletableFuture<T> commit(
            Function<GroupCoordinatorShard, CoordinatorResult<T, CoordinatorRecord>> commit,
            ProducerIdAndEpoch producer,
            ToLongFunction<List<CoordinatorRecord>> append) {
        return request(future -> {
            CoordinatorResult<T, CoordinatorRecord> result = commit.apply(groups);
            CompletableFuture<Void> replicated = new CompletableFuture<>();
            var unused = replicated.whenComplete((done, failure) -> {
                if (failure == null) {
                    future.complete(result.response());
                } else {
                    future.completeExceptionally(failure);
                }
            });
            if (result.records().isEmpty()) {
                replicated.complete(null);
            } else {
                unreplicated.requireRoom();
                long firstOffset = append.applyAsLong(result.records());
                unreplicated.addOffsets(firstOffset, producer, result.records(), replicated);
                awaitReplication(replicated);
            }
        });
    }

    /**
     * Reads a group's offsets. With {@code requireStable}, an offset whose newer commit is not replicated yet is
     * returned as UNSTABLE_OFFSET_COMMIT, which clients retry.
     */
    CompletableFuture<OffsetFetchResponseGroup> offsets(OffsetFetchRequestGroup request, boolean requireStable) {
        return read(now -> {
            if (requireStable) {
                return withoutPendingCommits(offsets(request, LATEST));
            }
            snapshots.getOrCreateSnapshot(BEFORE_TRANSACTIONS);
            try {
                return offsets(request, BEFORE_TRANSACTIONS);
            } finally {
                snapshots.deleteSnapshot(BEFORE_TRANSACTIONS);
            }
        });
    }

    private OffsetFetchResponseGroup offsets(OffsetFetchRequestGroup request, long epoch) {
        return request.topics() == null ? groups.fetchAllOffsets(request, epoch) : groups.fetchOffsets(request, epoch);
    }

    private OffsetFetchResponseGroup withoutPendingCommits(OffsetFetchResponseGroup group) {
        group.topics()
                .forEach(topic -> topic.partitions().stream()
                        .filter(offset ->
                                unreplicated.hasWaitingCommit(group.groupId(), topic.name(), offset.partitionIndex()))
                        .forEach(GroupPartition::markUnstable));
        return group;
    }

    private static void markUnstable(OffsetFetchResponsePartitions offset) {
        offset.setErrorCode(Errors.UNSTABLE_OFFSET_COMMIT.code())
                .setCommittedOffset(OffsetFetchResponse.INVALID_OFFSET)
                .setCommittedLeaderEpoch(RecordBatch.NO_PARTITION_LEADER_EPOCH)
                .setMetadata(OffsetFetchResponse.NO_METADATA);
    }

    /** Removes the offsets of deleted partitions, including commits that are not replicated yet. */
    void partitionsDeleted(List<TopicPartition> deleted) {
        Set<TopicPartition> gone = new HashSet<>(deleted);
        events.submit(() -> {
            if (state == CoordinatorState.LOADING || state == CoordinatorState.FAILED) {
                deletedDuringLoad.addAll(gone);
            } else if (isActive()) {
                deleteOffsetsOf(gone);
            }
        });
    }

    private void deleteOffsetsOf(Set<TopicPartition> deleted) {
        List<CoordinatorRecord> tombstones = deletions.ofPartitions(deleted);
        delete(tombstones);
        delete(tombstones.stream()
                .map(tombstone -> ((OffsetCommitKey) tombstone.key().message()).group())
                .distinct()
                .flatMap(group -> deletions.ofUnused(group).stream())
                .toList());
    }

    /** Deletes offsets, including commits that are not replicated yet. */
    CompletableFuture<OffsetDeleteResponseData> deleteOffsets(
            RequestContext context, OffsetDeleteRequestData deletion) {
        return request(future -> {
            OffsetDeleteResponseData response = apply(deletions.ofOffsets(context, deletion));
            delete(deletions.ofUnused(deletion.groupId()));
            future.complete(response);
        });
    }

    /** Deletes a group without members and its offsets, including commits that are not replicated yet. */
    CompletableFuture<DeletableGroupResult> deleteGroup(RequestContext context, String group) {
        return request(future -> future.complete(apply(deletions.ofGroup(context, group))));
    }

    private <T> T apply(CoordinatorResult<T, CoordinatorRecord> result) {
        if (result.replayRecords()) {
            delete(result.records());
        } else {
            store(result.records(), result.appendFuture());
        }
        return result.response();
    }

    private void timedOut(CoordinatorResult<Void, CoordinatorRecord> result) {
        if (result.replayRecords()) {
            delete(deletions.ofExpiry(result.records()));
        } else {
            apply(result);
        }
    }

    /** Deletions take effect at once. */
    private void delete(List<CoordinatorRecord> tombstones) {
        if (tombstones.isEmpty()) {
            return;
        }
        log.appendDeletions(tombstones, tombstone -> {
            if (tombstone.key().message() instanceof OffsetCommitKey key) {
                unreplicated.discard(key);
            }
            replay(0, ProducerIdAndEpoch.NONE, tombstone);
        });
        updateMetrics();
    }

    /**
     * Stores the current state of groups.
     *
     * @param stored completed when the ISR has the records; at once if the groups have no members, as then nobody waits
     */
    private void store(List<CoordinatorRecord> groupStates, CompletableFuture<Void> stored) {
        if (groupStates.isEmpty()) {
            stored.complete(null);
            return;
        }
        CompletableFuture<Void> replicated = new CompletableFuture<>();
        if (groupStates.stream().anyMatch(GroupPartition::hasMembers)) {
            var unused = replicated.whenComplete((done, failure) -> {
                if (failure == null) {
                    stored.complete(null);
                } else {
                    stored.completeExceptionally(GroupErrors.ofStoring(failure).exception());
                }
            });
        } else {
            stored.complete(null);
        }
        try {
            unreplicated.requireRoom();
            long firstOffset = log.append(groupStates, environment.requiredAcks());
            unreplicated.add(firstOffset + groupStates.size(), replicated);
            awaitReplication(replicated);
        } catch (RuntimeException refused) {
            LOG.warn("Failed to write group metadata to {}: {}", id, refused.toString());
            replicated.completeExceptionally(refused);
        }
    }

    private static boolean hasMembers(CoordinatorRecord groupState) {
        return groupState.value() != null
                && groupState.value().message() instanceof GroupMetadataValue group
                && !group.members().isEmpty();
    }

    private void awaitReplication(CompletableFuture<Void> replicated) {
        waitsForReplication = true;
        completeCommitted();
        if (replicated.isDone()) {
            return;
        }
        TimerTask timeout = new TimerTask(environment.config().offsetCommitTimeoutMs()) {
            @Override
            public void run() {
                events.submit(() -> replicated.completeExceptionally(new TimeoutException(
                        "A write to " + id + " was not replicated within offsets.commit.timeout.ms")));
            }
        };
        environment.timer().add(timeout);
        var unused = replicated.whenComplete((done, failure) -> timeout.cancel());
    }

    /** Called by any thread, possibly under a lock of the log. */
    private void onHighWatermarkRaised() {
        if (waitsForReplication && highWatermarkEventQueued.compareAndSet(false, true)) {
            events.submit(() -> {
                highWatermarkEventQueued.set(false);
                completeCommitted();
            });
        }
    }

    private void completeCommitted() {
        committedOffset().ifPresent(offset -> unreplicated.completeUpTo(offset, this::replay));
        waitsForReplication = !unreplicated.isEmpty();
        updateMetrics();
    }

    /**
     * The offset up to which the log is replicated; empty if this broker may have followed another leader meanwhile.
     */
    private OptionalLong committedOffset() {
        Optional<PartitionLog> led = environment.partitions().leaderLog(id);
        if (led.isEmpty()) {
            return OptionalLong.empty();
        }
        boolean ofAll = environment.requiredAcks() == ACKS_ALL;
        long offset = ofAll ? led.get().highWatermark() : led.get().logEndOffset();
        // Checked after reading the offset: a broker that followed another leader gets its resignation before it leads
        // again.
        boolean ledMeanwhile = environment.partitions().leaderLog(id).isPresent() && !resigned;
        return ledMeanwhile ? OptionalLong.of(offset) : OptionalLong.empty();
    }

    private void replay(long offset, ProducerIdAndEpoch producer, CoordinatorRecord change) {
        try {
            groups.replay(offset, producer.producerId, producer.epoch, change);
            openTransactions.replay(producer.producerId, change);
        } catch (RuntimeException e) {
            LOG.error("Failed to replay {} from {}; skipping the record", change, id, e);
        }
    }

    private void updateMetrics() {
        environment.groupMetrics().onUpdateLastCommittedOffset(id, LATEST);
    }

    private <T> CompletableFuture<T> request(Consumer<CompletableFuture<T>> work) {
        CompletableFuture<T> future = new CompletableFuture<>();
        events.submit(
                () -> {
                    requireActive();
                    work.accept(future);
                },
                future::completeExceptionally);
        return future;
    }

    /** False also for events that were queued before the resignation: another broker may have changed the groups. */
    private boolean isActive() {
        return state == CoordinatorState.ACTIVE && !resigned;
    }

    private void requireActive() {
        if (state == CoordinatorState.LOADING) {
            throw Errors.COORDINATOR_LOAD_IN_PROGRESS.exception();
        }
        if (!isActive()) {
            throw Errors.NOT_COORDINATOR.exception();
        }
    }

    private void submitIfActive(Runnable work) {
        events.submit(() -> {
            if (isActive()) {
                work.run();
            }
        });
    }
}
