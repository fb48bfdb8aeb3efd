package io.regent.broker.replica.control;

import static io.regent.broker.replica.control.TestBroker.PARTITION;
import static io.regent.broker.replica.control.TestRecords.CONSUMER;
import static io.regent.broker.replica.control.TestRecords.append;
import static io.regent.broker.replica.control.TestRecords.fetch;
import static io.regent.broker.replica.control.TestRecords.follow;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.regent.broker.replica.control.TestRecords.Wanted;
import io.regent.broker.replica.serving.OffsetQueries;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.replica.ClientMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.storage.internals.log.FetchIsolation;
import org.apache.kafka.storage.internals.log.FetchParams;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Requests that read or wait end promptly, with success or a retriable error, when their partition changes. */
class ChangeDuringWaitTest {
    private static final long FOREVER_MS = Integer.MAX_VALUE;
    private static final int DELETED_EPOCH = -2;

    enum Change {
        LEADERSHIP_LOST,
        LEADERSHIP_LOST_AND_REGAINED,
        REPLICA_REASSIGNED,
        TOPIC_DELETED,
        TOPIC_CREATED_AGAIN,
        DIRECTORY_FAILED
    }

    @TempDir
    Path temp;

    private TestBroker broker;

    @BeforeEach
    void start() {
        broker = new TestBroker(1, Path.of(temp.resolve("a") + "," + temp.resolve("b")));
    }

    @AfterEach
    void stop() throws Exception {
        broker.close();
    }

    private void apply(Change change) throws IOException {
        switch (change) {
            case LEADERSHIP_LOST -> broker.leaderAndIsr(TestBroker.state(2, 2, 20, List.of(1, 2)));
            case LEADERSHIP_LOST_AND_REGAINED -> {
                apply(Change.LEADERSHIP_LOST);
                broker.lead(3, 1, 2);
            }
            case REPLICA_REASSIGNED -> broker.stopReplica(2, true);
            case TOPIC_DELETED -> broker.stopReplica(DELETED_EPOCH, true);
            case TOPIC_CREATED_AGAIN -> {
                apply(Change.TOPIC_DELETED);
                broker.topicIds.put(TestBroker.TOPIC, Uuid.randomUuid());
                broker.lead(0, 1, 2);
            }
            case DIRECTORY_FAILED -> {
                Files.move(home(), temp.resolve("lost"));
                broker.scheduler.advance(60_000);
                await().until(() -> broker.replicas.partitions().isOffline(PARTITION));
            }
        }
    }

    private Path home() {
        return Path.of(broker.replicas.partitions().requireLog(PARTITION).logDir());
    }

    private void leadWithOneCommittedRecord() {
        broker.lead(1, 1, 2);
        append(broker, "a");
        follow(broker, 2, 1);
    }

    private static void assertRetriable(CompletableFuture<Errors> outcome) {
        assertThat(outcome.thenApply(Errors::exception))
                .succeedsWithin(Duration.ofSeconds(10))
                .isInstanceOf(RetriableException.class);
    }

    @ParameterizedTest
    @EnumSource
    void waitingFetchesGetARetriableError(Change change) throws IOException {
        leadWithOneCommittedRecord();
        var consumer = fetch(broker, CONSUMER, FOREVER_MS, Wanted.at(1).inEpoch(1));
        var withoutEpoch = fetch(broker, CONSUMER, FOREVER_MS, Wanted.at(1));
        var follower = fetch(broker, 2, FOREVER_MS, Wanted.at(1).inEpoch(1).afterEpoch(1));
        assertThat(List.of(consumer, withoutEpoch, follower)).noneMatch(CompletableFuture::isDone);

        apply(change);

        List.of(consumer, withoutEpoch, follower)
                .forEach(fetch -> assertRetriable(fetch.thenApply(data -> data.error)));
    }

    @ParameterizedTest
    @EnumSource
    void aWaitingDeleteRecordsGetsARetriableError(Change change) throws IOException {
        leadWithOneCommittedRecord();
        var deletion = broker.replicas.recordDeletion().delete(Map.of(PARTITION, 1L), FOREVER_MS);
        broker.scheduler.advance(0);
        assertThat(deletion).isNotDone();

        apply(change);

        assertRetriable(
                deletion.thenApply(all -> Errors.forCode(all.get(PARTITION).errorCode())));
    }

    @ParameterizedTest
    @EnumSource
    void offsetQueriesOfTheFormerEpochGetARetriableError(Change change) throws IOException {
        leadWithOneCommittedRecord();
        OffsetQueries offsets = broker.replicas.offsets();
        var query = new OffsetQueries.Query(
                PARTITION, 0, Optional.of(IsolationLevel.READ_UNCOMMITTED), Optional.of(1), true);

        apply(change);

        assertThatThrownBy(() -> offsets.listOffset(query)).isInstanceOf(RetriableException.class);
        assertThat(Errors.forCode(offsets.lastOffsetForLeaderEpoch(PARTITION, Optional.of(1), 1)
                                .errorCode())
                        .exception())
                .isInstanceOf(RetriableException.class);
    }

    @Test
    void aFetchThatWaitsOnAFollowerGetsARetriableErrorWhenThatBecomesTheLeader() {
        broker.aliveBrokers(1, 2, 3);
        broker.leaderAndIsr(TestBroker.state(2, 1, 10, List.of(1, 2)));
        broker.replicas.partitions().require(PARTITION).markCaughtUp();
        var client = new ClientMetadata.DefaultClientMetadata(
                "rack", "client", InetAddress.getLoopbackAddress(), KafkaPrincipal.ANONYMOUS, "PLAINTEXT");
        var id = new TopicIdPartition(Uuid.ZERO_UUID, PARTITION);
        var waiting = TestFetches.fetch(
                broker,
                new FetchParams(
                        (short) 15,
                        CONSUMER,
                        -1,
                        FOREVER_MS,
                        1,
                        1 << 20,
                        FetchIsolation.HIGH_WATERMARK,
                        Optional.of(client)),
                Map.of(id, new FetchRequest.PartitionData(Uuid.ZERO_UUID, 0, 0, 1 << 20, Optional.of(1))));
        assertThat(waiting).isNotDone();

        broker.lead(2, 1, 2);

        assertRetriable(waiting.thenApply(all -> all.get(id).error));
    }

    @Test
    void aFetchThatWaitedWhileItsLogMovedToAnotherDirectoryGetsTheNextRecord() {
        // The log has rolled and its copy has not, so that the same offset is in different segments.
        broker.topicConfig.put("segment.ms", "1000");
        broker.lead(1, 1);
        append(broker, "a");
        broker.time.sleep(2_000);
        append(broker, "b");
        assertThat(fetch(broker, CONSUMER, 0, Wanted.at(0)).join().records.records())
                .hasSize(1);
        var waiting = fetch(broker, CONSUMER, FOREVER_MS, Wanted.at(2));
        Path target = home().equals(temp.resolve("a")) ? temp.resolve("b") : temp.resolve("a");
        broker.replicas.logDirMover().move(Map.of(PARTITION, target.toString()), (_, _) -> {});
        await().until(() -> home().equals(target));

        append(broker, "c");

        assertThat(waiting).isCompletedWithValueMatching(data -> data.records.sizeInBytes() > 0);
    }
}
