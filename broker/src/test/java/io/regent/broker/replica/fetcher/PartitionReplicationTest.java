package io.regent.broker.replica.fetcher;

import static io.regent.broker.replica.control.TestBroker.PARTITION;
import static io.regent.broker.replica.control.TestBroker.state;
import static io.regent.broker.replica.control.TestRecords.append;
import static io.regent.broker.replica.control.TestRecords.batch;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.regent.broker.CapturedLog;
import io.regent.broker.client.BlockingSender;
import io.regent.broker.log.LogMaintenance;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.segment.DamagedRange;
import io.regent.broker.replica.ConditionTags;
import io.regent.broker.replica.Partition;
import io.regent.broker.replica.Rejoin.Progress;
import io.regent.broker.replica.control.PeerServer;
import io.regent.broker.replica.control.TestBroker;
import io.regent.broker.replica.control.TestRecords;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData.EpochEndOffset;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.utils.ExponentialBackoff;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.LogStartOffsetIncrementReason;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** How a follower handles each answer of its leader. It follows in epoch 5. */
@Tag("thorough")
class PartitionReplicationTest {
    private static final int EPOCH = 5;

    @TempDir
    Path dir;

    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
    private TestBroker leader;
    private TestBroker follower;
    private PeerServer server;
    private LeaderEndpoint endpoint;
    private PartitionReplication replication;
    private Partition partition;
    private FetchState beginning;

    @BeforeEach
    void follow() {
        logged.start();
        ((Logger) LoggerFactory.getLogger(PartitionReplication.class)).addAppender(logged);
        leader = new TestBroker(1, dir.resolve("leader"));
        leader.lead(EPOCH, 1);
        server = new PeerServer(leader);
        follower = new TestBroker(2, dir.resolve("follower"));
        follower.topicIds.putAll(leader.topicIds);
        // It does not know where broker 1 is, so that nothing but the test fetches.
        follower.leaderAndIsr(state(1, EPOCH, 50, List.of(1)));
        partition = follower.replicas.partitions().find(PARTITION).orElseThrow();
        Node node = server.node();
        endpoint = new LeaderEndpoint(
                node,
                new BlockingSender("test", TestBroker.OUTGOING, 10_000, Time.SYSTEM),
                FetcherThread.spares(follower.context, follower.replicas.partitions()),
                follower.context.settings(),
                follower.context.brokerEpoch());
        replication = new PartitionReplication(endpoint, follower.context, new ExponentialBackoff(10, 2, 1_000, 0));
        beginning = begin(EPOCH, 1);
    }

    private FetchState begin(int leaderEpoch, long assignment) {
        return begin(FetchState.of(
                new FetchTarget(Optional.empty(), 1, leaderEpoch, partition.topicId(), false), assignment));
    }

    private FetchState begin(FetchState state) {
        return replication.begin(partition, state, replication.leaderStarts(Map.of(partition, state)));
    }

    @AfterEach
    void stop() throws Exception {
        ((Logger) LoggerFactory.getLogger(PartitionReplication.class)).detachAppender(logged);
        endpoint.close();
        server.close();
        leader.close();
        follower.close();
    }

    private static PartitionData answer(MemoryRecords... batches) {
        ByteBuffer all = ByteBuffer.allocate(1_000);
        for (MemoryRecords batch : batches) {
            all.put(batch.buffer());
        }
        return new PartitionData().setRecords(MemoryRecords.readableRecords(all.flip()));
    }

    private static PartitionData answer(Errors error) {
        return new PartitionData().setErrorCode(error.code());
    }

    private void assertPaused(FetchState next) {
        assertThat(next.failures()).isEqualTo(1);
        assertThat(next.notBeforeMs()).isGreaterThan(follower.context.time().milliseconds());
    }

    private long warnings() {
        return logged.list.stream()
                .filter(event -> event.getLevel().isGreaterOrEqual(Level.WARN))
                .count();
    }

    @Test
    void anOffloadedOffsetTakesTheReplicaOfflineWithItsRecords() {
        FetchState next = replication.apply(partition, beginning, answer(batch(0, EPOCH, "a")));

        assertPaused(replication.apply(partition, next, answer(Errors.OFFSET_MOVED_TO_TIERED_STORAGE)));

        assertThat(follower.leaderAndIsr(state(1, EPOCH, 50, List.of(1)))).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        assertThat(TestRecords.values(follower.context.logs().getLog(PARTITION).orElseThrow()))
                .containsExactly("a");
    }

    @Test
    void batchesOfANewerEpochThanThatOfTheFetchAreNotAppended() {
        // A leader may send these that is deposed while it answers, and then truncates its log and follows.
        FetchState next = replication.apply(
                partition, beginning, answer(batch(0, EPOCH, "a"), batch(1, EPOCH + 1, "b"), batch(2, EPOCH, "c")));

        assertThat(TestRecords.values(partition.log().orElseThrow())).containsExactly("a");
        assertThat(next.offset()).isEqualTo(1);

        assertPaused(replication.apply(partition, next, answer(batch(1, EPOCH + 1, "b"))));
        assertThat(TestRecords.values(partition.log().orElseThrow())).containsExactly("a");
    }

    @Test
    void aReplicaThatIsTruncatedToTheHighWatermarkHasCaughtUp() {
        FetchState next = replication.apply(
                partition,
                beginning,
                answer(batch(0, 3, "a"), batch(1, 3, "b"), batch(2, 3, "c")).setHighWatermark(9));

        next = replication.apply(partition, next, divergesAt(2).setHighWatermark(3));
        assertThat(progress()).isEqualTo(Progress.BEHIND);

        replication.apply(partition, next, divergesAt(1).setHighWatermark(1));
        assertThat(progress()).isEqualTo(Progress.CAUGHT_UP);
    }

    @Test
    void aTruncationIsNamedAtOnceInTheMainLogAndExplainedInTheStateChangeLog() {
        FetchState next =
                replication.apply(partition, beginning, answer(batch(0, 3, "a"), batch(1, 3, "b"), batch(2, 3, "c")));
        try (CapturedLog main = new CapturedLog(LogMaintenance.class.getName(), Level.INFO);
                CapturedLog stateChanges = new CapturedLog("state.change.logger", Level.INFO)) {
            replication.apply(partition, next, divergesAt(1));

            assertThat(main.lines()).containsExactly("Truncating " + PARTITION + " from 3 to 1");
            assertThat(stateChanges.lines()).anyMatch(line -> line.contains(" from 3 to 1: the leader's epoch"));
        }
    }

    @Test
    void anIdleReplicaHasCaughtUpEvenIfANewEpochOvertakesItsOnlyResponse() {
        follower.leaderAndIsr(state(1, EPOCH + 1, 51, List.of(1)));
        replication.apply(partition, beginning, answer(Errors.NOT_LEADER_OR_FOLLOWER));
        replication.apply(partition, beginning, divergesAt(0));
        assertThat(progress()).isEqualTo(Progress.BEHIND);

        assertPaused(replication.apply(partition, beginning, answer()));

        assertThat(progress()).isEqualTo(Progress.CAUGHT_UP);
    }

    @Test
    void aReplicaThatAReassignmentRemovesMustStillCatchUp() {
        follower.leaderAndIsr(state(1, EPOCH + 1, 51, List.of(1)).setRemovingReplicas(List.of(2)));

        assertThat(progress()).isEqualTo(Progress.BEHIND);
    }

    private static PartitionData divergesAt(long offset) {
        return answer().setDivergingEpoch(new EpochEndOffset().setEpoch(3).setEndOffset(offset));
    }

    private Progress progress() {
        return follower.replicas.partitions().progress(PARTITION);
    }

    @Test
    void anErrorOnlyPausesThePartition() {
        PartitionData fatal = new PartitionData() {
            @Override
            public short errorCode() {
                throw new OutOfMemoryError("as a test wants it");
            }
        };

        FetchState next = replication.apply(partition, beginning, fatal);

        assertPaused(next);
        assertThat(replication
                        .apply(partition, next, answer(batch(0, EPOCH, "a")))
                        .offset())
                .isEqualTo(1);
    }

    @Test
    void aRestartThatChangesNothingPausesAndIsLoggedOnce() {
        append(leader, "a");
        FetchState state = beginning;
        for (int i = 0; i < 30; i++) {
            FetchState next = replication.apply(partition, state, answer(Errors.OFFSET_OUT_OF_RANGE));
            assertThat(next.failures()).isEqualTo(state.failures() + 1);
            assertThat(next.notBeforeMs()).isGreaterThan(follower.context.time().milliseconds());
            state = next;
        }
        assertThat(warnings()).isEqualTo(1);
    }

    @Test
    void anOfflineLogDirectoryIsNotReportedAgainForEachPartition() {
        follower.context.logs().stopWriting();

        assertPaused(replication.apply(partition, beginning, answer(batch(0, EPOCH, "a"))));
        assertThat(warnings()).isZero();
    }

    @Test
    void anUnexpectedFailureInAnOnlineLogDirectoryIsLoggedOnce() {
        FetchState next = replication.apply(partition, beginning, answer(batch(0, EPOCH, "a")));

        next = replication.apply(partition, next, answer(batch(0, EPOCH, "a")));
        replication.apply(partition, next, answer(batch(0, EPOCH, "a")));

        assertThat(logged.list)
                .filteredOn(event -> event.getLevel() == Level.ERROR)
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsExactly("Failed to replicate orders-0 at offset 1; retrying");
    }

    @Test
    void aRefusedListOffsetsIsSentAgain() {
        for (Errors error : List.of(Errors.KAFKA_STORAGE_ERROR, Errors.FENCED_LEADER_EPOCH, Errors.NOT_CONTROLLER)) {
            server.listOffsetsError = Optional.of(error);
            assertPaused(replication.apply(partition, beginning, answer(Errors.OFFSET_OUT_OF_RANGE)));
        }
        assertThat(warnings()).isZero();
    }

    @Test
    void noErrorOfTheLeaderEndsTheFollowing() {
        for (Errors error : Errors.values()) {
            if (error != Errors.NONE) {
                assertPaused(replication.apply(partition, beginning, answer(error)));
            }
        }
    }

    @Test
    void aLogStartIsReportedOnceItIsOnDiskWhateverMovedIt() {
        FollowerSession session = new FollowerSession(1_000);
        FollowedPartitions followed = new FollowedPartitions(
                session, replication, follower.context.throttles(), follower.context.logs(), follower.context.time());
        followed.add(partition, new FetchTarget(Optional.empty(), 1, EPOCH, partition.topicId(), true), 1);
        followed.prepare(0);

        followed.apply(new FollowerSession.Fetched(
                PARTITION,
                answer(batch(0, EPOCH, "a"), batch(1, EPOCH, "b"))
                        .setHighWatermark(2)
                        .setLogStartOffset(1)));
        assertThat(reportedLogStart(session)).isZero();
        follower.scheduler.advance(0);
        followed.prepare(1);
        assertThat(reportedLogStart(session)).isEqualTo(1);

        partition.log().orElseThrow().maybeIncrementLogStartOffset(2, LogStartOffsetIncrementReason.SegmentDeletion);
        followed.prepare(10_000);
        follower.scheduler.advance(0);
        followed.prepare(10_001);
        assertThat(reportedLogStart(session)).isEqualTo(2);
    }

    @Test
    void anIdleFollowerReportsDamageAndItsEndWithItsNextFetch() {
        FollowerSession session = new FollowerSession(1_000);
        FollowedPartitions followed = new FollowedPartitions(
                session, replication, follower.context.throttles(), follower.context.logs(), follower.context.time());
        followed.add(partition, new FetchTarget(Optional.empty(), 1, EPOCH, partition.topicId(), true), 1);
        followed.prepare(0);
        followed.apply(new FollowerSession.Fetched(PARTITION, answer(batch(0, EPOCH, "a"))));
        PartitionLog log = partition.log().orElseThrow();
        var range = new DamagedRange(DamagedRange.Kind.EPOCH, 0, 0, (int) log.sizeInBytes(), 0, 1, "is damaged");

        log.damage()
                .note(
                        log.store().segments().get(0).orElseThrow(),
                        log.store().changes().count(),
                        range);
        assertThat(reportsDamage(followed, session)).isTrue();

        log.damage().forget(range);
        assertThat(reportsDamage(followed, session)).isFalse();
    }

    private boolean reportsDamage(FollowedPartitions followed, FollowerSession session) {
        follower.scheduler.advance(0);
        followed.prepare(1);
        var topic = session.nextRequest(FollowerSession.LAST_VERSION_WITH_NAMES)
                .topics()
                .getFirst();
        return ConditionTags.DAMAGED.in(topic.partitions().getFirst()).isPresent();
    }

    @Test
    void anEmptiedReplicaBeyondTheLeadersEndRestartsAtTheLeadersStart() {
        append(leader, "a");

        assertThat(replication
                        .apply(partition, threeRecordsStartingAt(3), answer(Errors.OFFSET_OUT_OF_RANGE))
                        .offset())
                .isZero();
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            value = {
                "policy, own watermark, leader watermark, next offset, next epoch, next fetch",
                "compact, 1, 9, 3, 4, 1",
                "compact, 1, 9, 6, 5, 1",
                "compact, 0, 9, 6, 4, 0",
                "compact, 0, 9, 3, 4, 0",
                "compact, 1, 9, 3, 5, 4",
                "compact, 1, 9, 6, 3, 7",
                "compact, 1, 3, 3, 4, 4",
                "compact, 3, 9, 6, 4, 7",
                "delete, 1, 9, 3, 4, 4"
            })
    void uncommittedRecordsAreFetchedAgainOnlyIfCompactionMayHideADivergence(
            String policy, long ownWatermark, long leaderWatermark, long nextOffset, int nextEpoch, long nextFetch) {
        follower.topicConfig.put("cleanup.policy", policy);
        follower.context.logs().updateConfig(TestBroker.TOPIC, follower.topicConfig);
        FetchState next = replication.apply(
                partition,
                beginning,
                answer(batch(0, 3, "a"), batch(1, 3, "b"), batch(2, 3, "c")).setHighWatermark(ownWatermark));

        next = replication.apply(partition, next, answer().setHighWatermark(leaderWatermark));
        next = replication.apply(
                partition, next, answer(batch(nextOffset, nextEpoch, "d")).setHighWatermark(leaderWatermark));

        assertThat(next.offset()).isEqualTo(nextFetch);
    }

    @ParameterizedTest
    @CsvSource({"3, 1, 2, true", "3, 1, 1, false", "3, 2, 2, false", "5, 1, 2, false"})
    void aReplicaInSyncIsEmptiedOnlyIfTheLeaderHasDeletedAllItsUncomparedRecords(
            int epoch, long ownWatermark, long leaderStart, boolean isEmptied) {
        FetchState next = replication.apply(
                partition,
                beginning,
                answer(batch(0, epoch, "a"), batch(1, epoch, "b")).setHighWatermark(ownWatermark));

        next = replication.apply(partition, next, answer().setHighWatermark(2).setLogStartOffset(leaderStart));

        assertThat(next.offset()).isEqualTo(2);
        assertThat(partition.log().orElseThrow().sizeInBytes() == 0).isEqualTo(isEmptied);
    }

    @Test
    void aLargeCompactedLogIsNotCopiedAgainForALostHighWatermark() {
        follower.topicConfig.put("cleanup.policy", "compact");
        follower.context.logs().updateConfig(TestBroker.TOPIC, follower.topicConfig);
        MemoryRecords large = MemoryRecords.withRecords(0, Compression.NONE, 3, new SimpleRecord(new byte[17 << 20]));
        FetchState next = replication.apply(partition, beginning, new PartitionData().setRecords(large));

        assertThat(replication
                        .apply(partition, next, answer(batch(1, 4, "b")).setHighWatermark(9))
                        .offset())
                .isEqualTo(2);
    }

    @Test
    void aReplicaThatDivergesBelowItsStartRestartsAtTheLeadersStart() {
        assertThat(replication
                        .apply(
                                partition,
                                threeRecordsStartingAt(2),
                                divergesAt(1).setLogStartOffset(0))
                        .offset())
                .isZero();
    }

    @ParameterizedTest
    @CsvSource({"3, false, 0, 0", "2, false, 0, 0", "2, false, 8, 3", "2, true, 0, 3"})
    void onlyAReplicaOutsideTheIsrRefetchesUnexpiredRecordsBelowItsStart(
            long start, boolean member, int ageDays, long firstFetch) {
        threeRecordsStartingAt(start);
        PartitionLog ofLeader = leader.lead(EPOCH + 1, 1).log().orElseThrow();
        long nowMs = leader.time.milliseconds();
        SimpleRecord early = new SimpleRecord(nowMs - TimeUnit.DAYS.toMillis(ageDays), new byte[1]);
        ofLeader.appendAsFollower(
                MemoryRecords.withRecords(
                        0, Compression.NONE, EPOCH + 1, early, early, new SimpleRecord(nowMs, new byte[1])),
                EPOCH + 1);
        follower.leaderAndIsr(state(1, EPOCH + 1, 60, member ? List.of(1, 2) : List.of(1)));

        FetchTarget target = new FetchTarget(Optional.empty(), 1, EPOCH + 1, partition.topicId(), member);

        assertThat(begin(FetchState.of(target, 2)).offset()).isEqualTo(firstFetch);
    }

    @Test
    void followingWaitsForTheLeadersStartUnlessTheRightToReadItIsMissing() {
        threeRecordsStartingAt(2);
        server.listOffsetsError = Optional.of(Errors.NOT_LEADER_OR_FOLLOWER);
        assertPaused(begin(EPOCH, 2));

        server.listOffsetsError = Optional.of(Errors.TOPIC_AUTHORIZATION_FAILED);
        assertThat(begin(EPOCH, 2).offset()).isEqualTo(3);
    }

    @Test
    void returningReplicasBeginInPortionsWithOneQueryEachAndMembersAtOnce() {
        AtomicInteger queries = new AtomicInteger();
        server.beforeListOffsets = queries::incrementAndGet;
        server.listOffsetsError = Optional.of(Errors.TOPIC_AUTHORIZATION_FAILED);
        FollowerSession session = new FollowerSession(1_000);
        FollowedPartitions followed = new FollowedPartitions(
                session, replication, follower.context.throttles(), follower.context.logs(), follower.context.time());
        for (int index = 1; index <= FollowedPartitions.MAX_BEGINNING + 1; index++) {
            TopicPartition other = new TopicPartition(PARTITION.topic(), index);
            follower.leaderAndIsr(state(1, EPOCH, 50, List.of(1)).setPartitionIndex(index));
            follower.context.logs().truncateFullyAndStartAt(other, 2);
            followed.add(
                    follower.replicas.partitions().require(other),
                    new FetchTarget(Optional.empty(), 1, EPOCH, partition.topicId(), false),
                    2);
        }
        followed.add(partition, new FetchTarget(Optional.empty(), 1, EPOCH, partition.topicId(), true), 2);

        followed.prepare(0);
        assertThat(fetchedPartitions(session)).startsWith(0).hasSize(FollowedPartitions.MAX_BEGINNING + 1);
        assertThat(followed.untilNextRetryMs(0)).isOne();
        followed.prepare(0);
        assertThat(fetchedPartitions(session)).hasSize(FollowedPartitions.MAX_BEGINNING + 2);
        assertThat(queries).hasValue(2);
    }

    @ParameterizedTest
    @CsvSource({
        // the size of each ISR, min.insync.replicas, the partition that has to wait for the second portion
        "2, 1, 10",
        "2, 2, 10",
        "2, 3, 20",
        "1, 1, 20"
    })
    void theLogThatWasWrittenLastRejoinsLastUnlessItsPartitionNeedsIt(int inSync, String minInSync, int waiting) {
        follower.topicConfig.setProperty("min.insync.replicas", minInSync);
        List<Integer> indexes = IntStream.rangeClosed(1, FollowedPartitions.MAX_BEGINNING + 1)
                .boxed()
                .toList();
        List<Integer> isr = List.of(1, 3).subList(0, inSync);
        FollowerSession session = new FollowerSession(1_000);
        FollowedPartitions followed = new FollowedPartitions(
                session, replication, follower.context.throttles(), follower.context.logs(), follower.context.time());
        for (int index : indexes) {
            follower.leaderAndIsr(state(1, EPOCH, 50, isr).setPartitionIndex(index));
            Partition replica = follower.replicas.partitions().require(new TopicPartition(PARTITION.topic(), index));
            long writtenMs = Map.of(10, 9_000L, 20, 1_000L).getOrDefault(index, 5_000L);
            assertThat(replica.log().orElseThrow().store().active().log().file().setLastModified(writtenMs))
                    .isTrue();
            followed.add(replica, new FetchTarget(Optional.empty(), 1, EPOCH, partition.topicId(), false), 2);
        }
        follower.announce(
                List.of(server.node(), new Node(3, "127.0.0.1", 1)),
                indexes.stream()
                        .map(index -> new UpdateMetadataPartitionState()
                                .setTopicName(PARTITION.topic())
                                .setPartitionIndex(index)
                                .setLeader(1)
                                .setIsr(isr)
                                .setReplicas(List.of(1, 2, 3)))
                        .toArray(UpdateMetadataPartitionState[]::new));

        followed.prepare(0);
        assertThat(fetchedPartitions(session))
                .hasSize(FollowedPartitions.MAX_BEGINNING)
                .doesNotContain(waiting);
        followed.prepare(0);
        assertThat(fetchedPartitions(session)).containsExactlyInAnyOrderElementsOf(indexes);
    }

    private static List<Integer> fetchedPartitions(FollowerSession session) {
        return session.nextRequest(session.newestVersion()).topics().getFirst().partitions().stream()
                .map(each -> each.partition())
                .toList();
    }

    @Test
    void aFormerLeaderFetchesWithTheEpochOfItsLastRecordAndKeepsItsHighWatermark() {
        threeRecordsStartingAt(0);
        follower.leaderAndIsr(state(2, EPOCH + 1, 60, List.of(1, 2)));
        follower.leaderAndIsr(state(1, EPOCH + 2, 70, List.of(1, 2)));

        FetchState begun = begin(EPOCH + 2, 2);
        replication.apply(partition, begun, answer().setHighWatermark(2));

        assertThat(begun.lastFetchedEpoch()).contains(3);
        assertThat(partition.log().orElseThrow().highWatermark()).isEqualTo(3);
    }

    @Test
    void aFetcherThatStopsDoesNotWaitForTheLeadersStart() {
        threeRecordsStartingAt(2);
        CompletableFuture<Void> released = new CompletableFuture<>();
        server.beforeListOffsets = () -> {
            endpoint.abandonQueries();
            released.completeOnTimeout(null, 5, TimeUnit.SECONDS).join();
        };

        FetchState next = begin(EPOCH, 2);
        assertThat(released.complete(null)).as("the response is still held").isTrue();

        assertPaused(next);
    }

    private FetchState threeRecordsStartingAt(long start) {
        return replication.apply(
                partition,
                beginning,
                answer(batch(0, 3, "a"), batch(1, 3, "b"), batch(2, 3, "c"))
                        .setHighWatermark(3)
                        .setLogStartOffset(start));
    }

    private static long reportedLogStart(FollowerSession session) {
        return session.nextRequest(session.newestVersion())
                .topics()
                .getFirst()
                .partitions()
                .getFirst()
                .logStartOffset();
    }

    @Test
    void anAnswerWithoutRecordsIsNoFailure() {
        assertThat(replication.apply(partition, beginning, answer()).failures()).isZero();
    }

    @Test
    void followingBeginsAtTheEndOfALogHoweverOldItsWatermarkIs() {
        // As after a crash, when the checkpoint is older than the log: the leader reports where the logs diverge.
        replication.apply(partition, beginning, answer(batch(0, EPOCH, "a"), batch(1, EPOCH, "b")));
        assertThat(partition.log().orElseThrow().highWatermark()).isZero();

        FetchState begun = begin(beginning);

        assertThat(begun.offset()).isEqualTo(2);
        assertThat(begun.lastFetchedEpoch()).contains(EPOCH);
    }

    @Test
    void aLogWithoutEpochsIsTruncatedToItsHighWatermarkOnlyInANewLeaderEpoch() {
        replication.apply(partition, beginning, answer(batch(0, EPOCH, "a")).setHighWatermark(1));
        PartitionLog log = partition.log().orElseThrow();
        log.appendAsFollower(
                MemoryRecords.withRecords(
                        RecordBatch.MAGIC_VALUE_V1, 1, Compression.NONE, new SimpleRecord("old".getBytes(UTF_8))),
                Integer.MAX_VALUE);
        assertThat(begin(EPOCH, 2).offset()).isEqualTo(2);

        follower.leaderAndIsr(state(1, EPOCH + 1, 60, List.of(1)));
        FetchState begun = begin(EPOCH + 1, 3);

        assertThat(TestRecords.values(log)).containsExactly("a");
        assertThat(begun.offset()).isEqualTo(1);
    }

    @Test
    void aFormerFetcherOfTheSameEpochChangesNothing() {
        FetchState former = replication.apply(partition, beginning, answer(batch(0, EPOCH - 1, "diverged")));
        PartitionData diverging = answer();
        diverging.divergingEpoch().setEpoch(EPOCH - 1).setEndOffset(0);
        FetchState truncated = replication.apply(partition, begin(EPOCH, 2), diverging);
        // The log ends at the former fetcher's offset again, so the offset cannot tell the two apart.
        replication.apply(partition, truncated, answer(batch(0, EPOCH, "acknowledged")));

        begin(former);
        for (PartitionData stale :
                List.of(diverging, answer(Errors.OFFSET_OUT_OF_RANGE), answer(batch(1, EPOCH, "late")))) {
            replication.apply(partition, former, stale);
            assertThat(TestRecords.values(partition.log().orElseThrow())).containsExactly("acknowledged");
        }
    }

    @Test
    void aNewFetcherBeginsWhereTheStepUnderWayEnds() throws Exception {
        replication.apply(partition, beginning, answer(batch(0, EPOCH, "a")));
        FollowerLog former = new FollowerLog(partition, follower.context.logs(), EPOCH, 1);
        FutureTask<FetchState> begun = new FutureTask<>(() -> begin(EPOCH, 2));

        former.whileFollowing(log -> {
            Thread next = Thread.ofPlatform().start(begun);
            await().until(() -> next.getState() == Thread.State.BLOCKED || begun.isDone());
            former.truncateTo(0);
            return log;
        });

        assertThat(begun.get(20, TimeUnit.SECONDS).offset()).isZero();
    }
}
