package io.regent.broker.api.records.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.MoreExecutors;
import io.regent.broker.log.FakeTime;
import io.regent.broker.replica.control.TestBroker;
import io.regent.broker.replica.control.TestFetches;
import io.regent.broker.replica.control.TestRecords;
import io.regent.broker.replica.serving.FetchSet;
import io.regent.broker.replica.serving.FetchWait;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.storage.internals.log.FetchIsolation;
import org.apache.kafka.storage.internals.log.FetchParams;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FetchSessionsTest {
    private static final short WITH_IDS = 15;
    private static final short WITHOUT_IDS = 12;
    private static final Uuid ORDERS = Uuid.randomUuid();
    private static final int MAX_PARTITIONS = 6;
    private static final FetchParams PARAMS =
            new FetchParams(WITH_IDS, -1, -1, 60_000, 1, 1 << 20, FetchIsolation.HIGH_WATERMARK, Optional.empty());

    private long wallClockJumpMs;
    private final FakeTime time = new FakeTime(1_000_000) {
        @Override
        public long milliseconds() {
            return super.milliseconds() + wallClockJumpMs;
        }
    };
    private final FetchSessions sessions = new FetchSessions(
            2,
            MAX_PARTITIONS * FetchSet.PARTITION_BYTES + 2 * FetchSet.TOPIC_BYTES,
            time,
            MoreExecutors.newDirectExecutorService());

    @TempDir
    Path directory;

    private TestBroker broker;

    @BeforeEach
    void start() {
        broker = new TestBroker(1, directory);
        broker.topicIds.put("orders", ORDERS);
        announce("orders");
        for (int partition = 0; partition < 3; partition++) {
            lead(partition);
        }
    }

    @AfterEach
    void close() throws Exception {
        sessions.close();
        broker.close();
    }

    @Test
    void anIncrementalFetchReturnsOnlyChanges() {
        int id = open(false, 0, 1, 2);
        append(1);

        FetchResponse response = serve(request(id, 1, false));

        assertThat(partitionsOf(response)).containsExactly(1);
        assertThat(response.sessionId()).isEqualTo(id);
    }

    @Test
    void aThrottledResponseLeavesItsNewsForTheNext() {
        int id = open(false, 0, 1);
        append(1);

        assertThat(partitionsOf(read(request(id, 1, false)).withoutPartitions()))
                .isEmpty();

        assertThat(partitionsOf(serve(request(id, 2, false)))).containsExactly(1);
    }

    @Test
    void aRequestThatALaterOneOvertakesEndsWithAnError() {
        int id = open(false, 0);
        FetchContext.Accepted first = read(request(id, 1, false));
        FetchWait wait = first.partitions().await(PARAMS, Runnable::run, ended -> {});

        serve(request(id, 2, false));

        assertThat(wait.hasEnded()).isTrue();
        assertThat(first.withoutPartitions().error()).isEqualTo(Errors.INVALID_FETCH_SESSION_EPOCH);
    }

    @Test
    void subscriptionsEndWithForgettingEvictionAndClosing() {
        int id = open(false, 0, 1);
        int other = open(false, 0, 1, 2);
        serve(request(FetchMetadata.INVALID_SESSION_ID, FetchMetadata.FINAL_EPOCH, false, 0));
        assertThat(subscribers()).containsExactly(2, 2, 1);

        serve(forgetting(id, 1, 0));
        assertThat(subscribers()).containsExactly(1, 2, 1);

        int follower = open(true, 0);
        serve(request(other, FetchMetadata.FINAL_EPOCH, false));
        assertThat(subscribers()).containsExactly(1, 0, 0);

        serve(request(follower, FetchMetadata.FINAL_EPOCH, true));
        assertThat(subscribers()).containsExactly(0, 0, 0);
    }

    @Test
    void anUnusedSessionIsUnsubscribedAndMissesNothing() {
        int id = open(false, 0, 1);
        time.sleep(FetchSessions.SUSPEND_AFTER_MS);
        open(false, 1, 2);

        sessions.suspendUnused();
        assertThat(subscribers()).containsExactly(0, 1, 1);
        append(0);

        assertThat(partitionsOf(serve(request(id, 1, false)))).containsExactly(0);
        assertThat(subscribers()).containsExactly(1, 2, 1);
    }

    @Test
    void onlyItsOwnerCanUseOrCloseASession() {
        int id = open(true, 0);
        KafkaPrincipal other = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "other");

        for (SessionOwner stranger :
                List.of(new SessionOwner(other, true), new SessionOwner(KafkaPrincipal.ANONYMOUS, false))) {
            assertThat(sessions.context(request(id, 1, true), stranger, broker.replicas.fetches()))
                    .isEqualTo(new FetchContext.Refused(Errors.FETCH_SESSION_ID_NOT_FOUND));
            sessions.context(request(id, FetchMetadata.FINAL_EPOCH, true), stranger, broker.replicas.fetches());
        }

        assertThat(refusal(request(id, 1, true))).isEqualTo(Errors.NONE);
    }

    @Test
    void aPartitionWithRecordsIsServedLastTheNextTime() {
        int id = open(false, 0, 1, 2);
        append(0);
        serve(request(id, 1, false));
        append(2);
        append(1);

        assertThat(partitionsOf(serve(request(id, 2, false)))).containsExactly(1, 2, 0);
    }

    @Test
    void anErrorIsRepeatedUntilItIsGoneAndThenItsEndIsSent() {
        int id = open(false, 3);

        assertThat(partitionsOf(serve(request(id, 1, false)))).containsExactly(3);
        assertThat(partitionsOf(serve(request(id, 2, false)))).containsExactly(3);
        lead(3);
        assertThat(serve(request(id, 3, false)).errorCounts())
                .containsOnlyKeys(Errors.NONE)
                .containsValue(2);
        assertThat(partitionsOf(serve(request(id, 4, false)))).isEmpty();
    }

    @Test
    void partitionsAreAddedAndForgotten() {
        int id = open(false, 0, 1);
        append(0);
        append(1);

        assertThat(partitionsOf(serve(forgetting(id, 1, 0, 5)))).containsExactly(1, 5);
    }

    @Test
    void anUnknownSessionAWrongEpochAndAChangeToNamesAreRefused() {
        int id = open(false, 0);

        assertThat(refusal(request(id + 1, 1, false))).isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);
        assertThat(refusal(request(id, 7, false))).isEqualTo(Errors.INVALID_FETCH_SESSION_EPOCH);
        FetchRequest byName = FetchRequest.Builder.forConsumer(WITHOUT_IDS, 0, 1, Map.of())
                .metadata(new FetchMetadata(id, 1))
                .build(WITHOUT_IDS);
        assertThat(refusal(byName)).isEqualTo(Errors.FETCH_SESSION_TOPIC_ID_ERROR);
    }

    @Test
    void aFinalFetchClosesTheSession() {
        int id = open(false, 0);

        serve(request(id, FetchMetadata.FINAL_EPOCH, false, 0));

        assertThat(refusal(request(id, 1, false))).isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);
    }

    @Test
    void aTopicIdIsResolvedOnceItsNameIsKnown() {
        Uuid later = Uuid.randomUuid();
        FetchRequest first = request(FetchMetadata.INVALID_SESSION_ID, 0, false, 0);
        first.data().topics().getFirst().setTopicId(later);
        FetchResponse unknown = serve(first);
        assertThat(unknown.errorCounts()).containsKey(Errors.UNKNOWN_TOPIC_ID);

        broker.topicIds.put("later", later);
        announce("later");

        assertThat(serve(request(unknown.sessionId(), 1, false))
                        .data()
                        .responses()
                        .getFirst()
                        .topic())
                .isEqualTo("later");
    }

    @Test
    void aFullCacheKeepsYoungSessionsButGivesAFollowerTheConsumersPlace() {
        int first = open(false, 0);
        open(false, 0, 1);

        assertThat(open(false, 0, 1, 2)).isEqualTo(FetchMetadata.INVALID_SESSION_ID);
        assertThat(open(true, 0)).isNotEqualTo(FetchMetadata.INVALID_SESSION_ID);
        assertThat(refusal(request(first, 1, false))).isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);
    }

    @Test
    void anUnusedSessionIsEvictedForAnyOther() {
        int idle = open(true, 0, 1);
        time.sleep(SessionCache.EVICTION_MS + 1);
        open(true, 0);

        assertThat(open(false, 0)).isNotEqualTo(FetchMetadata.INVALID_SESSION_ID);
        assertThat(refusal(request(idle, 1, true))).isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);
    }

    @Test
    void sessionsInUseAreEvictedForALargerOneButNotForOneOfTheSameSize() {
        int first = open(false, 0);
        int second = open(false, 0);
        time.sleep(SessionCache.EVICTION_MS + 1);
        assertThat(refusal(request(first, 1, false))).isEqualTo(Errors.NONE);
        assertThat(refusal(request(second, 1, false))).isEqualTo(Errors.NONE);

        for (int attempt = 0; attempt < 200; attempt++) {
            assertThat(open(false, 0)).isEqualTo(FetchMetadata.INVALID_SESSION_ID);
        }
        assertThat(open(false, 0, 1)).isNotEqualTo(FetchMetadata.INVALID_SESSION_ID);
    }

    @Test
    void aJumpOfTheWallClockEvictsNoSession() {
        open(false, 0);
        open(false, 0);

        wallClockJumpMs = 10 * SessionCache.EVICTION_MS;

        assertThat(open(false, 0, 1)).isEqualTo(FetchMetadata.INVALID_SESSION_ID);
    }

    @Test
    void aConsumerWhosePartitionsDoNotFitIsServedWithoutASession() {
        open(false, 0, 1, 2, 3);

        FetchResponse response = serve(request(FetchMetadata.INVALID_SESSION_ID, 0, false, 0, 1, 2));

        assertThat(response.error()).isEqualTo(Errors.NONE);
        assertThat(response.sessionId()).isEqualTo(FetchMetadata.INVALID_SESSION_ID);
        assertThat(partitionsOf(response)).containsExactly(0, 1, 2);
    }

    @Test
    void aSessionThatOutgrowsTheMemoryIsClosedAndFreesIt() {
        int id = open(false, 0, 1, 2, 3);

        assertThat(refusal(request(id, 1, false, 4, 5))).isEqualTo(Errors.NONE);
        assertThat(refusal(request(id, 2, false, 6))).isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);

        assertThat(open(false, 0, 1, 2, 3, 4, 5)).isNotEqualTo(FetchMetadata.INVALID_SESSION_ID);
    }

    @Test
    void aFollowerTakesTheMemoryOfAsManyConsumersAsItNeeds() {
        int first = open(false, 0, 1, 2);
        int second = open(false, 0, 1, 2);

        assertThat(open(true, 0, 1, 2, 3, 4)).isNotEqualTo(FetchMetadata.INVALID_SESSION_ID);

        assertThat(refusal(request(first, 1, false))).isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);
        assertThat(refusal(request(second, 1, false))).isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);
    }

    @Test
    void aLongTopicNameCountsAsMemory() {
        var requested = Map.of(
                new TopicPartition("x".repeat(MAX_PARTITIONS * (FetchSet.PARTITION_BYTES + FetchSet.TOPIC_BYTES)), 0),
                new FetchRequest.PartitionData(Uuid.ZERO_UUID, 0, 0, 1000, Optional.empty()));
        FetchRequest request = FetchRequest.Builder.forConsumer(WITHOUT_IDS, 0, 1, requested)
                .metadata(FetchMetadata.INITIAL)
                .build(WITHOUT_IDS);

        assertThat(serve(request).sessionId()).isEqualTo(FetchMetadata.INVALID_SESSION_ID);
    }

    @Test
    void noFetchWaitsForTheReadOfASessionThatHasEnded() {
        SessionOwner owner = new SessionOwner(KafkaPrincipal.ANONYMOUS, false);
        try (FetchSessions real = new FetchSessions(2, time)) {
            var first = (FetchContext.Accepted) real.context(
                    request(FetchMetadata.INVALID_SESSION_ID, 0, false, 0), owner, broker.replicas.fetches());
            first.partitions().read(PARAMS, TestFetches.ALL);
            int id = first.respond(PARAMS).sessionId();

            // A read holds this monitor while it waits for the disk.
            synchronized (first.partitions()) {
                assertThat(CompletableFuture.supplyAsync(
                                () -> real.context(request(id, 0, false, 1), owner, broker.replicas.fetches())))
                        .succeedsWithin(Duration.ofSeconds(20));
            }
            await().until(() -> subscribers().getFirst() == 0);
        }
    }

    @Test
    void stalledSessionsTakeALimitedNumberOfThreadsAndAreAllClosedAfterwards() {
        try (FetchSessions real = new FetchSessions(2, time)) {
            whileEndedSessionsStall(
                    real,
                    2 * FetchSessions.MAX_CLOSERS,
                    () -> await().until(() -> {
                        // The periodic call wakes a closer that became idle just after the last request.
                        real.suspendUnused();
                        return stalledClosers() == FetchSessions.MAX_CLOSERS;
                    }));

            await().until(() -> subscribers().getFirst() == 0);
        }
    }

    private static long stalledClosers() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("fetch-session-closer")
                        && thread.getState() == Thread.State.BLOCKED)
                .count();
    }

    private void whileEndedSessionsStall(FetchSessions real, int count, Runnable check) {
        if (count == 0) {
            check.run();
            return;
        }
        SessionOwner owner = new SessionOwner(KafkaPrincipal.ANONYMOUS, false);
        var opened = (FetchContext.Accepted)
                real.context(request(FetchMetadata.INVALID_SESSION_ID, 0, false, 0), owner, broker.replicas.fetches());
        opened.partitions().read(PARAMS, TestFetches.ALL);
        int id = opened.respond(PARAMS).sessionId();
        synchronized (opened.partitions()) {
            real.context(request(id, 0, false, 1), owner, broker.replicas.fetches());
            whileEndedSessionsStall(real, count - 1, check);
        }
    }

    private void announce(String topic) {
        broker.announce(
                List.of(new Node(1, "127.0.0.1", 1)),
                new UpdateMetadataPartitionState().setTopicName(topic).setLeader(1));
    }

    private void lead(int partition) {
        broker.leaderAndIsr(TestBroker.state(1, 0, 0, List.of(1)).setPartitionIndex(partition));
    }

    private void append(int partition) {
        broker.replicas
                .appends()
                .append(TestRecords.clientRequest(
                        (short) 1,
                        60_000,
                        false,
                        Map.of(partition(partition).topicPartition(), TestRecords.batch("a"))))
                .join();
    }

    private List<Integer> subscribers() {
        return Stream.of(0, 1, 2)
                .map(number -> broker.replicas
                        .fetches()
                        .watchers()
                        .subscribers(partition(number).topicPartition()))
                .toList();
    }

    private int open(boolean follower, int... partitions) {
        return serve(request(FetchMetadata.INVALID_SESSION_ID, 0, follower, partitions))
                .sessionId();
    }

    private Errors refusal(FetchRequest request) {
        return context(request) instanceof FetchContext.Refused refused
                ? refused.response().error()
                : Errors.NONE;
    }

    private FetchContext.Accepted read(FetchRequest request) {
        FetchContext.Accepted context = (FetchContext.Accepted) context(request);
        context.partitions().read(PARAMS, TestFetches.ALL);
        return context;
    }

    private FetchResponse serve(FetchRequest request) {
        return read(request).respond(PARAMS);
    }

    private static FetchRequest forgetting(int id, int epoch, int forgotten, int... added) {
        return FetchRequest.Builder.forConsumer(WITH_IDS, 0, 1, requested(added))
                .metadata(new FetchMetadata(id, epoch))
                .removed(List.of(partition(forgotten)))
                .build(WITH_IDS);
    }

    private static FetchRequest request(int id, int epoch, boolean follower, int... partitions) {
        FetchRequest.Builder builder = follower
                ? FetchRequest.Builder.forReplica(WITH_IDS, 2, 1, 0, 1, requested(partitions))
                : FetchRequest.Builder.forConsumer(WITH_IDS, 0, 1, requested(partitions));
        return builder.metadata(new FetchMetadata(id, epoch)).build(WITH_IDS);
    }

    private static Map<TopicPartition, FetchRequest.PartitionData> requested(int... partitions) {
        Map<TopicPartition, FetchRequest.PartitionData> requested = new LinkedHashMap<>();
        for (int partition : partitions) {
            requested.put(
                    new TopicPartition("orders", partition),
                    new FetchRequest.PartitionData(ORDERS, 0, 0, 1000, Optional.empty()));
        }
        return requested;
    }

    private static TopicIdPartition partition(int number) {
        return new TopicIdPartition(ORDERS, number, "orders");
    }

    private static List<Integer> partitionsOf(FetchResponse response) {
        return response.data().responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(FetchResponseData.PartitionData::partitionIndex)
                .toList();
    }

    private FetchContext context(FetchRequest request) {
        return sessions.context(
                request,
                new SessionOwner(KafkaPrincipal.ANONYMOUS, request.isFromFollower()),
                broker.replicas.fetches());
    }
}
