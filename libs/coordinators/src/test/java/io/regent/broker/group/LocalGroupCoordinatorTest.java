package io.regent.broker.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.primitives.Longs;
import com.yammer.metrics.core.MetricsRegistry;
import io.regent.broker.log.FakeClocks;
import io.regent.broker.log.FakeTime;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.SpoiledBatch;
import io.regent.broker.standby.LogReplay;
import io.regent.broker.standby.StandbyLogs;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocolCollection;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalGroupCoordinatorTest {
    private static final String GROUP = "readers";
    private static final TopicPartition PARTITION = new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, 0);
    private static final Duration SOON = Duration.ofSeconds(10);

    @TempDir
    private Path dir;

    /** Longer than any test takes. */
    private static final int PATIENT_COMMIT_TIMEOUT_MS = 60_000;

    private final FakeTopics topics = new FakeTopics();
    private final FakeTime loadTime = new FakeTime(0);
    private LoggedPartitions partitions;
    private LocalGroupCoordinator coordinator;

    @BeforeEach
    void createCoordinator() {
        partitions = new LoggedPartitions(dir);
        coordinator = newCoordinator();
    }

    @AfterEach
    void close() throws Exception {
        coordinator.close();
        partitions.close();
    }

    @Test
    void aGroupJoinsSyncsBeatsAndCommits() throws Exception {
        lead(1);

        JoinGroupResponseData joined = join();
        SyncGroupResponseData synced = sync(joined);
        short beat = coordinator
                .requests()
                .heartbeat(context(ApiKeys.HEARTBEAT), heartbeat(joined))
                .get(10, TimeUnit.SECONDS)
                .errorCode();
        commit(joined, 42);

        assertThat(joined.leader()).isEqualTo(joined.memberId());
        assertThat(synced.assignment()).containsExactly(7);
        assertThat(beat).isEqualTo(Errors.NONE.code());
        assertThat(committedOffset()).isEqualTo(42);
    }

    @Test
    void theRebalanceOfAFullGroupEndsWhenItsLastOldMemberIsRefused() throws Exception {
        coordinator.close();
        coordinator = newCoordinator(1, PATIENT_COMMIT_TIMEOUT_MS, Map.of("group.max.size", "2"));
        lead(1);
        awaitLoaded();
        String old = member().memberId();
        var first = sendJoin(join("").memberId());
        var second = sendJoin(join("").memberId());
        assertThat(join("").errorCode()).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED.code());
        assertThat(stateOf(GROUP)).as("after a stranger's refusal").isEqualTo("PreparingRebalance");

        assertThat(join(old).errorCode()).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED.code());

        assertThat(List.of(first.get(10, TimeUnit.SECONDS), second.get(10, TimeUnit.SECONDS)))
                .allMatch(joined -> joined.errorCode() == Errors.NONE.code())
                .flatMap(JoinGroupResponseData::members)
                .hasSize(2);
    }

    @Test
    void offsetsAndMembersSurviveAFailover() throws Exception {
        lead(1);
        JoinGroupResponseData joined = join();
        sync(joined);
        commit(joined, 42);

        coordinator.close();
        coordinator = newCoordinator();
        lead(2);

        awaitLoaded();
        assertThat(committedOffset()).isEqualTo(42);
        assertThat(coordinator
                        .requests()
                        .heartbeat(context(ApiKeys.HEARTBEAT), heartbeat(joined))
                        .get(10, TimeUnit.SECONDS)
                        .errorCode())
                .isEqualTo(Errors.NONE.code());
    }

    @Test
    void afterAResignationMembersGetNotCoordinator() throws Exception {
        lead(1);
        awaitLoaded();

        partitions.loseLeadership(PARTITION);
        coordinator.onResigned(PARTITION, OptionalInt.of(2));

        await().atMost(SOON)
                .untilAsserted(() -> assertThat(fetch().errorCode()).isEqualTo(Errors.NOT_COORDINATOR.code()));
    }

    @Test
    void aResignationOfAnOlderEpochIsIgnored() throws Exception {
        lead(5);
        awaitLoaded();

        coordinator.onResigned(PARTITION, OptionalInt.of(4));

        assertThat(fetch().errorCode()).isEqualTo(Errors.NONE.code());
    }

    /** StopReplica may name the epoch in which this broker leads. */
    @Test
    void aResignationOfTheSameEpochTakesEffect() throws Exception {
        lead(5);
        awaitLoaded();

        coordinator.onResigned(PARTITION, OptionalInt.of(5));

        assertThat(fetch().errorCode()).isEqualTo(Errors.NOT_COORDINATOR.code());
    }

    @Test
    void offsetsOfPartitionsThatAreDeletedBetweenTwoTriesOfALoadAreRemoved() throws Exception {
        lead(1);
        commit(member(), 42);
        coordinator.close();
        coordinator = newCoordinator();
        partitions.unreadable = true;
        lead(2);
        await().atMost(SOON).until(() -> fetch().errorCode() == Errors.NOT_COORDINATOR.code());

        coordinator.onPartitionsDeleted(List.of(new TopicPartition("events", 0)));
        partitions.unreadable = false;

        awaitLoaded();
        assertThat(committedOffset()).isEqualTo(-1);
    }

    /** KAFKA-9307: a coordinator whose load failed must not stay without its groups for ever. */
    @Test
    void aFailedLoadIsTriedAgainWhileThePartitionIsLedHere() throws Exception {
        lead(1);
        commit(member(), 42);
        coordinator.close();
        coordinator = newCoordinator();
        partitions.unreadable = true;
        lead(2);
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(fetch().errorCode()).isEqualTo(Errors.NOT_COORDINATOR.code()));

        partitions.unreadable = false;

        awaitLoaded();
        assertThat(committedOffset()).isEqualTo(42);
    }

    @Test
    void aGroupWaitsForTheRepairOfItsLastCommit() throws Exception {
        lead(1);
        JoinGroupResponseData member = member();
        commit(member, 42);
        commit(member, 16_706);
        coordinator.close();
        PartitionLog log = partitions.log(PARTITION);
        SpoiledBatch batch = new SpoiledBatch(log, log.logEndOffset() - 1)
                .replacing(Longs.toByteArray(16_706), Longs.toByteArray(82_242));
        coordinator = newCoordinator();
        lead(2);

        await().atMost(SOON).until(() -> !log.damage().isSound());
        loadTime.sleep(3_600_000);
        await().during(Duration.ofMillis(2 * LogReplay.CHECK_MS))
                .until(() -> fetch().errorCode() == Errors.COORDINATOR_LOAD_IN_PROGRESS.code());

        batch.repair();
        awaitLoaded();
        assertThat(committedOffset()).isEqualTo(16_706);
        assertThat(beat(member)).isEqualTo(Errors.NONE);
    }

    @Test
    void leadershipLostAndWonAgainDuringALoadEndsWithAllGroupsLoaded() throws Exception {
        lead(1);
        commit(member(), 42);
        coordinator.close();
        coordinator = newCoordinator();

        for (int epoch = 2; epoch < 40; epoch += 2) {
            lead(epoch);
            partitions.loseLeadership(PARTITION);
            coordinator.onResigned(PARTITION, OptionalInt.of(epoch + 1));
        }
        lead(40);

        awaitLoaded();
        assertThat(committedOffset()).isEqualTo(42);
    }

    @Test
    void offsetsOfDeletedPartitionsAreRemoved() throws Exception {
        lead(1);
        commit(member(), 42);

        coordinator.onPartitionsDeleted(List.of(new TopicPartition("events", 0)));

        await().atMost(SOON).untilAsserted(() -> assertThat(committedOffset()).isEqualTo(-1));
    }

    /** A hanging follower delays commits only: members must still be able to send heartbeats, join and read offsets. */
    @Test
    void onlyCommitsWaitForReplication() throws Exception {
        lead(1);
        JoinGroupResponseData joined = member();
        commit(joined, 42);
        partitions.replicating = false;

        CompletableFuture<OffsetCommitResponseData> commit = sendCommit(joined, 43);

        assertThat(beat(joined)).isEqualTo(Errors.NONE);
        assertThat(fetch("another group", true).errorCode()).isEqualTo(Errors.NONE.code());
        assertThat(committedOffset()).isEqualTo(42);
        OffsetFetchResponsePartitions stable =
                fetch(GROUP, true).topics().get(0).partitions().get(0);
        assertThat(Errors.forCode(stable.errorCode())).isEqualTo(Errors.UNSTABLE_OFFSET_COMMIT);
        assertThat(join("").errorCode()).isEqualTo(Errors.MEMBER_ID_REQUIRED.code());
        assertThat(commit).isNotDone();
        partitions.replicate(PARTITION);
        assertThat(errorOf(commit)).isEqualTo(Errors.NONE);
        assertThat(committedOffset()).isEqualTo(43);
    }

    /** The ISR may stay too small for long: meanwhile the group continues from the previous offset. */
    @Test
    void anAbandonedCommitTakesEffectOnceItIsReplicated() throws Exception {
        coordinator.close();
        coordinator = newCoordinator(1, 500);
        lead(1);
        JoinGroupResponseData joined = member();
        commit(joined, 42);
        partitions.replicating = false;

        assertThat(errorOf(sendCommit(joined, 43))).isEqualTo(Errors.REQUEST_TIMED_OUT);
        assertThat(fetch(GROUP, true).topics().get(0).partitions().get(0).committedOffset())
                .isEqualTo(42);

        partitions.replicate(PARTITION);
        await().atMost(SOON).untilAsserted(() -> assertThat(committedOffset()).isEqualTo(43));
    }

    @Test
    void aCommitIsRefusedWhileTooFewReplicasAreInSync() throws Exception {
        lead(1);
        JoinGroupResponseData joined = member();
        partitions.tooFewInSync = true;

        assertThat(errorOf(sendCommit(joined, 42))).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
        assertThat(committedOffset()).isEqualTo(-1);
    }

    /** KAFKA-20634: the high watermark that passes the commit's offset is that of another leader's log. */
    @Test
    void aCommitThatAnotherLeaderOverwroteIsNotAcknowledged() throws Exception {
        lead(1);
        JoinGroupResponseData joined = member();
        partitions.replicating = false;
        CompletableFuture<OffsetCommitResponseData> commit = sendCommit(joined, 42);
        assertThat(beat(joined)).isEqualTo(Errors.NONE);

        partitions.loseLeadership(PARTITION);
        partitions.replicate(PARTITION);
        coordinator.onResigned(PARTITION, OptionalInt.of(2));
        lead(3);

        assertThat(errorOf(commit)).isEqualTo(Errors.NOT_COORDINATOR);
    }

    @Test
    void aCommitForATopicThatWasDeletedMeanwhileDoesNotComeBack() throws Exception {
        lead(1);
        JoinGroupResponseData joined = member();
        partitions.replicating = false;
        CompletableFuture<OffsetCommitResponseData> commit = sendCommit(joined, 42);

        coordinator.onPartitionsDeleted(List.of(new TopicPartition("events", 0)));
        assertThat(beat(joined)).isEqualTo(Errors.NONE);
        partitions.replicate(PARTITION);

        assertThat(errorOf(commit)).isEqualTo(Errors.NONE);
        assertThat(committedOffset()).isEqualTo(-1);
    }

    @Test
    void aTopicDeletionRemovesOnlyTheEarlierOfTheCommitsThatWaitForALoad() throws Exception {
        JoinGroupResponseData nobody = new JoinGroupResponseData().setGenerationId(-1);
        CompletableFuture<Void> disk = new CompletableFuture<>();
        partitions.beforeRead = disk::join;
        lead(1);

        var earlier = sendCommit(nobody, 42);
        coordinator.onPartitionsDeleted(List.of(new TopicPartition("events", 0)));
        var later = sendCommit("later", nobody, 3);
        disk.complete(null);
        awaitLoaded();

        // On a slow machine the wait ends before the load, and the commits are refused.
        assertThat(errorOf(earlier)).isIn(Errors.NONE, Errors.COORDINATOR_LOAD_IN_PROGRESS);
        int accepted = errorOf(later) == Errors.NONE ? 1 : 0;
        assertThat(committedOffset()).isEqualTo(-1);
        assertThat(fetch("later", false).topics()).hasSize(accepted);
    }

    @Test
    void aCommitThatWaitsForALoadBelongsToTheTopicOfItsArrival() throws Exception {
        topics.announce("events", new Uuid(7, 1), 1, 1);
        coordinator.onPartitionsDeleted(List.of());
        CompletableFuture<Void> disk = new CompletableFuture<>();
        partitions.beforeRead = disk::join;
        lead(1);

        var commit = sendCommit(new JoinGroupResponseData().setGenerationId(-1), 42);
        topics.forget();
        coordinator.onPartitionsDeleted(List.of(new TopicPartition("events", 0)));
        topics.announce("events", new Uuid(7, 2), 1, 1);
        disk.complete(null);
        awaitLoaded();

        assertThat(errorOf(commit)).isIn(Errors.NONE, Errors.COORDINATOR_LOAD_IN_PROGRESS);
        assertThat(committedOffset()).isEqualTo(-1);
    }

    @Test
    void aCommitForARecreatedTopicSurvivesTheRemovalOfTheOldOffsets() throws Exception {
        lead(1);
        JoinGroupResponseData joined = member();
        commit(joined, 42);
        partitions.replicating = false;

        coordinator.onPartitionsDeleted(List.of(new TopicPartition("events", 0)));
        CompletableFuture<OffsetCommitResponseData> commit = sendCommit(joined, 3);
        assertThat(committedOffset()).isEqualTo(-1);
        partitions.replicate(PARTITION);

        assertThat(errorOf(commit)).isEqualTo(Errors.NONE);
        assertThat(committedOffset()).isEqualTo(3);
    }

    /** Consumers treat COORDINATOR_LOAD_IN_PROGRESS as fatal in the response to a sync. */
    @Test
    void aSyncDuringALoadMakesTheMemberJoinAgain() {
        CompletableFuture<Void> disk = new CompletableFuture<>();
        partitions.beforeRead = disk::join;
        lead(1);
        try {
            assertThat(coordinator
                            .requests()
                            .sync(context(ApiKeys.SYNC_GROUP), new SyncGroupRequestData().setGroupId(GROUP))
                            .join()
                            .errorCode())
                    .isEqualTo(Errors.REBALANCE_IN_PROGRESS.code());
        } finally {
            disk.complete(null);
        }
    }

    @Test
    void onlyTheCoordinatorValidatesASessionTimeout() {
        JoinGroupRequestData hasty =
                new JoinGroupRequestData().setGroupId(GROUP).setSessionTimeoutMs(1);
        Supplier<Errors> join = () -> Errors.forCode(coordinator
                .requests()
                .join(context(ApiKeys.JOIN_GROUP), hasty)
                .join()
                .errorCode());
        assertThat(join.get()).isEqualTo(Errors.NOT_COORDINATOR);

        lead(1);
        awaitLoaded();
        assertThat(join.get()).isEqualTo(Errors.INVALID_SESSION_TIMEOUT);
    }

    @Test
    void aCommitNeitherLingersNorWaitsForTheDiskOfAnotherPartition() throws Exception {
        coordinator.close();
        coordinator = new LocalGroupCoordinator(
                1,
                LoggedPartitions.settings(
                        dir, PATIENT_COMMIT_TIMEOUT_MS, Map.of("group.coordinator.append.linger.ms", "600000")),
                partitions,
                LoggedPartitions.NO_STANDBY,
                new Metrics(),
                new MetricsRegistry(),
                FakeClocks.of(System::currentTimeMillis),
                new FakeTopics());
        coordinator.start(() -> 2);
        for (String group : List.of("a", "b")) {
            TopicPartition partition = new TopicPartition(PARTITION.topic(), coordinator.partitionFor(group));
            partitions.lead(partition, 1);
            coordinator.onLeader(partition, 1);
            await().atMost(SOON).until(() -> fetch(group, false).errorCode() == Errors.NONE.code());
        }
        JoinGroupResponseData nobody = new JoinGroupResponseData().setGenerationId(-1);
        CompletableFuture<Void> disk = new CompletableFuture<>();
        AtomicBoolean stalled = new AtomicBoolean();
        partitions.beforeRead = () -> {
            if (stalled.compareAndSet(false, true)) {
                disk.join();
            }
        };
        try {
            // The thread of a request may run it itself.
            CompletableFuture<OffsetCommitResponseData> slow = CompletableFuture.completedFuture("a")
                    .thenComposeAsync(group -> sendCommit(group, nobody, 1), Thread.ofPlatform()::start);
            await().atMost(SOON).untilTrue(stalled);

            assertThat(errorOf(sendCommit("b", nobody, 1))).isEqualTo(Errors.NONE);
            assertThat(slow).isNotDone();
        } finally {
            disk.complete(null);
        }
    }

    /** Consumers treat GROUP_ID_NOT_FOUND as fatal. */
    @Test
    void aCommitForAMissingGroupIsAnIllegalGeneration() throws Exception {
        lead(1);
        awaitLoaded();
        JoinGroupResponseData gone =
                new JoinGroupResponseData().setMemberId("gone").setGenerationId(7);

        assertThat(errorOf(sendCommit(gone, 42))).isEqualTo(Errors.ILLEGAL_GENERATION);
    }

    @Test
    void otherGroupsKeepTheirOffsetsWhenOneRecordIsUnreadable() throws Exception {
        lead(1);
        commit(member(), 42);
        partitions.append(
                PARTITION,
                1,
                MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[] {0, 1, 99}, new byte[] {1})),
                (short) 1,
                VerificationGuard.SENTINEL);

        coordinator.close();
        coordinator = newCoordinator();
        lead(2);

        awaitLoaded();
        assertThat(committedOffset()).isEqualTo(42);
    }

    /** The log's limit is 256 MB here, and each group is in a partition of its own. */
    @Test
    void aLargeMessageLimitCostsGroupsNoHeap() throws Exception {
        coordinator.close();
        coordinator = newCoordinator(50, PATIENT_COMMIT_TIMEOUT_MS);
        JoinGroupResponseData noMember =
                new JoinGroupResponseData().setMemberId("").setGenerationId(-1);
        for (int index = 0; index < 50; index++) {
            TopicPartition partition = new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, index);
            partitions.lead(partition, 1);
            coordinator.onLeader(partition, 1);
        }

        for (char group = 0; group < 50; group++) {
            String name = Character.toString(group);
            await().atMost(SOON)
                    .untilAsserted(
                            () -> assertThat(fetch(name, false).errorCode()).isEqualTo(Errors.NONE.code()));
            assertThat(errorOf(sendCommit(name, noMember, 42))).isEqualTo(Errors.NONE);
        }
    }

    /** An interrupt would close the segment's file during the read, and its log directory would count as failed. */
    @Test
    void closingLetsALoadFinishItsRead() throws Exception {
        CountDownLatch reading = new CountDownLatch(1);
        CountDownLatch closed = new CountDownLatch(1);
        AtomicBoolean interrupted = new AtomicBoolean();
        partitions.beforeRead = () -> {
            reading.countDown();
            try {
                var _ = closed.await(300, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                interrupted.set(true);
            }
        };
        lead(1);
        assertThat(reading.await(10, TimeUnit.SECONDS)).isTrue();

        coordinator.close();
        closed.countDown();

        assertThat(interrupted).isFalse();
    }

    @Test
    void transactionalOffsetsBecomeVisibleAtTheCommit() throws Exception {
        lead(1);
        commit(member(), 42);

        assertThat(commitInTransaction(GROUP, 7, 43)).isEqualTo(Errors.NONE);
        assertThat(committedOffset()).isEqualTo(42);
        OffsetFetchResponsePartitions stable =
                fetch(GROUP, true).topics().get(0).partitions().get(0);
        assertThat(Errors.forCode(stable.errorCode())).isEqualTo(Errors.UNSTABLE_OFFSET_COMMIT);

        assertThat(end(7, TransactionResult.COMMIT)).isEqualTo(Errors.NONE);
        assertThat(committedOffset()).isEqualTo(43);
        commitInTransaction(GROUP, 7, 44);
        end(7, TransactionResult.ABORT);
        assertThat(committedOffset()).isEqualTo(43);
    }

    @Test
    void offsetsInATransactionSurviveAFailover() throws Exception {
        lead(1);
        awaitLoaded();
        commitInTransaction(GROUP, 7, 43);
        coordinator.close();
        coordinator = newCoordinator();
        lead(2);
        awaitLoaded();

        assertThat(end(7, TransactionResult.COMMIT)).isEqualTo(Errors.NONE);
        assertThat(committedOffset()).isEqualTo(43);
    }

    /** KAFKA-17507: whoever ends the transaction may tell its client that the offsets are visible. */
    @Test
    void aTransactionCommitIsAcknowledgedOnlyOnceItsOffsetsAreVisible() throws Exception {
        lead(1);
        awaitLoaded();
        commitInTransaction(GROUP, 7, 43);
        partitions.replicating = false;
        CompletableFuture<Errors> end = sendEnd(7, TransactionResult.COMMIT);
        assertThat(fetch("another group", true).errorCode()).isEqualTo(Errors.NONE.code());
        assertThat(end).isNotDone();

        partitions.replicate(PARTITION);

        assertThat(end.get(10, TimeUnit.SECONDS)).isEqualTo(Errors.NONE);
        assertThat(committedOffset()).isEqualTo(43);
    }

    /** KAFKA-19163: the group has no members and no other offsets, so a clean-up would delete it. */
    @Test
    void aCleanUpDuringATransactionLosesNoOffsets() throws Exception {
        coordinator.close();
        coordinator = new LocalGroupCoordinator(
                1,
                LoggedPartitions.settings(
                        dir, PATIENT_COMMIT_TIMEOUT_MS, Map.of("offsets.retention.check.interval.ms", "20")),
                partitions,
                LoggedPartitions.NO_STANDBY,
                new Metrics(),
                new MetricsRegistry(),
                FakeClocks.of(System::currentTimeMillis),
                new FakeTopics());
        coordinator.start(() -> 1);
        lead(1);
        awaitLoaded();
        commitInTransaction(GROUP, 7, 43);
        // A group without anything is deleted by the next clean-up, which shows that there was one.
        commitInTransaction("empty", 8, 1);
        end(8, TransactionResult.ABORT);
        await().atMost(SOON).untilAsserted(() -> assertThat(stateOf("empty")).isEqualTo("Dead"));

        end(7, TransactionResult.COMMIT);

        assertThat(committedOffset()).isEqualTo(43);
    }

    private String stateOf(String group) throws Exception {
        return coordinator
                .requests()
                .describe(context(ApiKeys.DESCRIBE_GROUPS), List.of(group))
                .get(10, TimeUnit.SECONDS)
                .get(0)
                .groupState();
    }

    private Errors commitInTransaction(String group, long producerId, long offset) throws Exception {
        return Errors.forCode(coordinator
                .requests()
                .commitInTransaction(
                        context(ApiKeys.TXN_OFFSET_COMMIT),
                        new TxnOffsetCommitRequestData()
                                .setGroupId(group)
                                .setProducerId(producerId)
                                .setProducerEpoch((short) 0)
                                .setTopics(List.of(new TxnOffsetCommitRequestTopic()
                                        .setName("events")
                                        .setPartitions(List.of(new TxnOffsetCommitRequestPartition()
                                                .setPartitionIndex(0)
                                                .setCommittedOffset(offset))))),
                        topics.topics(),
                        partitions.verify(PARTITION, producerId))
                .get(10, TimeUnit.SECONDS)
                .topics()
                .get(0)
                .partitions()
                .get(0)
                .errorCode());
    }

    private Errors end(long producerId, TransactionResult result) throws Exception {
        return sendEnd(producerId, result).get(10, TimeUnit.SECONDS);
    }

    private CompletableFuture<Errors> sendEnd(long producerId, TransactionResult result) {
        return coordinator
                .requests()
                .endTransaction(PARTITION.partition(), new ProducerIdAndEpoch(producerId, (short) 0), 1, result);
    }

    private Errors beat(JoinGroupResponseData joined) throws Exception {
        return Errors.forCode(coordinator
                .requests()
                .heartbeat(context(ApiKeys.HEARTBEAT), heartbeat(joined))
                .get(10, TimeUnit.SECONDS)
                .errorCode());
    }

    private LocalGroupCoordinator newCoordinator() {
        return newCoordinator(1, PATIENT_COMMIT_TIMEOUT_MS);
    }

    private LocalGroupCoordinator newCoordinator(int partitionCount, int commitTimeoutMs) {
        return newCoordinator(partitionCount, commitTimeoutMs, Map.of());
    }

    private LocalGroupCoordinator newCoordinator(int partitionCount, int commitTimeoutMs, Map<String, String> more) {
        LocalGroupCoordinator created = new LocalGroupCoordinator(
                1,
                LoggedPartitions.settings(dir, commitTimeoutMs, more),
                partitions,
                new StandbyLogs(partition -> Optional.empty(), 0, loadTime),
                new Metrics(),
                new MetricsRegistry(),
                FakeClocks.of(System::currentTimeMillis),
                topics);
        created.start(() -> partitionCount);
        return created;
    }

    private void lead(int epoch) {
        partitions.lead(PARTITION, epoch);
        coordinator.onLeader(PARTITION, epoch);
    }

    private void awaitLoaded() {
        await().atMost(SOON).untilAsserted(() -> assertThat(fetch().errorCode()).isEqualTo(Errors.NONE.code()));
    }

    /** The only member of a stable group. */
    private JoinGroupResponseData member() throws Exception {
        JoinGroupResponseData joined = join();
        sync(joined);
        return joined;
    }

    private JoinGroupResponseData join() throws Exception {
        awaitLoaded();
        JoinGroupResponseData first = join("");
        assertThat(first.errorCode()).isEqualTo(Errors.MEMBER_ID_REQUIRED.code());
        JoinGroupResponseData joined = join(first.memberId());
        assertThat(joined.errorCode()).isEqualTo(Errors.NONE.code());
        return joined;
    }

    private JoinGroupResponseData join(String memberId) throws Exception {
        return sendJoin(memberId).get(10, TimeUnit.SECONDS);
    }

    private CompletableFuture<JoinGroupResponseData> sendJoin(String memberId) {
        byte[] subscription = ConsumerProtocol.serializeSubscription(new Subscription(List.of("events")))
                .array();
        JoinGroupRequestProtocolCollection protocols = new JoinGroupRequestProtocolCollection();
        protocols.add(new JoinGroupRequestProtocol().setName("range").setMetadata(subscription));
        return coordinator
                .requests()
                .join(
                        context(ApiKeys.JOIN_GROUP),
                        new JoinGroupRequestData()
                                .setGroupId(GROUP)
                                .setMemberId(memberId)
                                .setSessionTimeoutMs(30_000)
                                .setRebalanceTimeoutMs(30_000)
                                .setProtocolType(ConsumerProtocol.PROTOCOL_TYPE)
                                .setProtocols(protocols));
    }

    private SyncGroupResponseData sync(JoinGroupResponseData joined) throws Exception {
        SyncGroupResponseData synced = coordinator
                .requests()
                .sync(
                        context(ApiKeys.SYNC_GROUP),
                        new SyncGroupRequestData()
                                .setGroupId(GROUP)
                                .setMemberId(joined.memberId())
                                .setGenerationId(joined.generationId())
                                .setProtocolType(ConsumerProtocol.PROTOCOL_TYPE)
                                .setProtocolName("range")
                                .setAssignments(List.of(new SyncGroupRequestAssignment()
                                        .setMemberId(joined.memberId())
                                        .setAssignment(new byte[] {7}))))
                .get(10, TimeUnit.SECONDS);
        assertThat(synced.errorCode()).isEqualTo(Errors.NONE.code());
        return synced;
    }

    private static HeartbeatRequestData heartbeat(JoinGroupResponseData joined) {
        return new HeartbeatRequestData()
                .setGroupId(GROUP)
                .setMemberId(joined.memberId())
                .setGenerationId(joined.generationId());
    }

    private void commit(JoinGroupResponseData joined, long offset) throws Exception {
        assertThat(errorOf(sendCommit(joined, offset))).isEqualTo(Errors.NONE);
    }

    private CompletableFuture<OffsetCommitResponseData> sendCommit(JoinGroupResponseData joined, long offset) {
        return sendCommit(GROUP, joined, offset);
    }

    private CompletableFuture<OffsetCommitResponseData> sendCommit(
            String group, JoinGroupResponseData joined, long offset) {
        return coordinator
                .requests()
                .commit(
                        context(ApiKeys.OFFSET_COMMIT),
                        new OffsetCommitRequestData()
                                .setGroupId(group)
                                .setMemberId(joined.memberId())
                                .setGenerationIdOrMemberEpoch(joined.generationId())
                                .setTopics(List.of(new OffsetCommitRequestTopic()
                                        .setName("events")
                                        .setPartitions(List.of(new OffsetCommitRequestPartition()
                                                .setPartitionIndex(0)
                                                .setCommittedOffset(offset))))));
    }

    private static Errors errorOf(CompletableFuture<OffsetCommitResponseData> commit) throws Exception {
        return Errors.forCode(commit.get(10, TimeUnit.SECONDS)
                .topics()
                .get(0)
                .partitions()
                .get(0)
                .errorCode());
    }

    private long committedOffset() throws Exception {
        return fetch().topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .findFirst()
                .map(partition -> partition.committedOffset())
                .orElse(-1L);
    }

    private OffsetFetchResponseGroup fetch() throws Exception {
        return fetch(GROUP, false);
    }

    private OffsetFetchResponseGroup fetch(String group, boolean requireStable) throws Exception {
        return coordinator
                .requests()
                .fetch(new OffsetFetchRequestGroup().setGroupId(group).setTopics(null), requireStable)
                .get(10, TimeUnit.SECONDS);
    }

    static RequestContext context(ApiKeys key) {
        return new RequestContext(
                new RequestHeader(key, key.latestVersion(), "client", 1),
                "connection",
                InetAddress.getLoopbackAddress(),
                Optional.empty(),
                KafkaPrincipal.ANONYMOUS,
                new ListenerName("PLAINTEXT"),
                SecurityProtocol.PLAINTEXT,
                ClientInformation.EMPTY,
                false,
                Optional.empty());
    }
}
