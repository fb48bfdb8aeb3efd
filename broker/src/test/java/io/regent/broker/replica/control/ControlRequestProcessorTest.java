package io.regent.broker.replica.control;

import static io.regent.broker.replica.control.TestBroker.CONTROLLER_EPOCH;
import static io.regent.broker.replica.control.TestBroker.PARTITION;
import static io.regent.broker.replica.control.TestBroker.state;
import static io.regent.broker.replica.control.TestRecords.append;
import static io.regent.broker.replica.control.TestRecords.produce;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.regent.broker.replica.Partition;
import io.regent.broker.replica.fetcher.FollowerLog;
import io.regent.broker.replica.serving.OffsetQueries;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.ControllerMovedException;
import org.apache.kafka.common.errors.OffsetNotAvailableException;
import org.apache.kafka.common.errors.StaleBrokerEpochException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.message.LeaderAndIsrRequestData.LeaderAndIsrPartitionState;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ControlRequestProcessorTest {
    @TempDir
    Path dir;

    private TestBroker broker;
    private final List<String> leadership = new ArrayList<>();

    @BeforeEach
    void start() {
        broker = new TestBroker(1, dir);
        broker.aliveBrokers(1, 2, 3);
        broker.replicas.leadershipListeners().add(new LeadershipListener() {
            @Override
            public void onLeader(TopicPartition partition, int leaderEpoch) {
                leadership.add("leader " + leaderEpoch);
            }

            @Override
            public void onResigned(TopicPartition partition, OptionalInt leaderEpoch) {
                leadership.add("resigned " + (leaderEpoch.isPresent() ? leaderEpoch.getAsInt() : "for good"));
            }
        });
    }

    @AfterEach
    void stop() throws Exception {
        broker.close();
    }

    private Partition partition() {
        return broker.replicas.partitions().find(PARTITION).orElseThrow();
    }

    @Test
    void theSameRequestTwiceChangesNothing() {
        assertThat(broker.leaderAndIsr(state(1, 1, 10, List.of(1, 2)))).isEqualTo(Errors.NONE);
        append(broker, "a");
        assertThat(broker.leaderAndIsr(state(1, 1, 10, List.of(1, 2)))).isEqualTo(Errors.STALE_CONTROLLER_EPOCH);
        assertThat(leadership).containsExactly("leader 1");
    }

    @Test
    void anOlderLeaderEpochIsRefused() {
        broker.leaderAndIsr(state(1, 5, 50, List.of(1)));
        assertThat(broker.leaderAndIsr(state(2, 4, 60, List.of(2)))).isEqualTo(Errors.STALE_CONTROLLER_EPOCH);
        assertThat(partition().isLeader()).isTrue();
    }

    @Test
    void aNewerPartitionEpochOfTheSameLeaderEpochBringsItsIsr() {
        broker.leaderAndIsr(state(1, 1, 10, List.of(1, 2, 3)));
        assertThat(broker.leaderAndIsr(state(1, 1, 11, List.of(1, 3)))).isEqualTo(Errors.NONE);
        assertThat(partition().isr()).containsExactlyInAnyOrder(1, 3);
        assertThat(partition().partitionEpoch()).isEqualTo(11);
        assertThat(leadership).containsExactly("leader 1");
    }

    @Test
    void aBrokerThatIsNoReplicaIsNotMadeOne() {
        assertThat(broker.leaderAndIsr(state(2, 1, 10, List.of(2)).setReplicas(List.of(2, 3))))
                .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(broker.replicas.partitions().find(PARTITION)).isEmpty();
    }

    @Test
    void aTopicOfAnotherIdIsRefused() {
        broker.leaderAndIsr(state(1, 1, 10, List.of(1)));
        broker.topicIds.put("orders", Uuid.randomUuid());
        assertThat(broker.leaderAndIsr(state(1, 2, 20, List.of(1)))).isEqualTo(Errors.INCONSISTENT_TOPIC_ID);
        assertThat(partition().leaderEpoch()).isEqualTo(1);
    }

    @Test
    void aTopicGetsItsIdWithoutANewEpoch() {
        Uuid id = broker.topicIds.put("orders", Uuid.ZERO_UUID);
        broker.leaderAndIsr(state(1, 1, 10, List.of(1)));
        assertThat(partition().topicId()).isEmpty();
        broker.topicIds.put("orders", id);
        assertThat(broker.leaderAndIsr(state(1, 1, 10, List.of(1)))).isEqualTo(Errors.NONE);
        assertThat(partition().topicId()).contains(id);
    }

    @Test
    void requestsWithAStaleBrokerEpochAreRefused() {
        // KAFKA-7235
        broker.brokerEpoch.set(200);
        var refused = broker.replicas.leaderAndIsr(broker.request(CONTROLLER_EPOCH, 199, state(1, 1, 10, List.of(1))));
        assertThatThrownBy(refused::get).hasCauseInstanceOf(StaleBrokerEpochException.class);
        assertThat(broker.replicas.partitions().find(PARTITION)).isEmpty();
    }

    @Test
    void requestsWithANewerBrokerEpochAreAccepted() {
        // KAFKA-9839
        var accepted =
                broker.replicas.leaderAndIsr(broker.request(CONTROLLER_EPOCH, 1_000, state(1, 1, 10, List.of(1))));
        assertThat(accepted).isCompleted();
        assertThat(partition().isLeader()).isTrue();
    }

    @Test
    void requestsOfADeposedControllerAreRefused() {
        broker.leaderAndIsr(state(1, 1, 10, List.of(1)));
        var refused =
                broker.replicas.leaderAndIsr(broker.request(CONTROLLER_EPOCH - 1, 100, state(2, 9, 90, List.of(2))));
        assertThatThrownBy(refused::get).hasCauseInstanceOf(ControllerMovedException.class);
        assertThat(partition().isLeader()).isTrue();
    }

    @Test
    void aWriteThatComesBeforeTheNewsOfANewLeaderWaitsForIt() {
        // Nobody answers for broker 2.
        broker.leaderAndIsr(state(2, 1, 10, List.of(1, 2)));
        await().until(partition()::awaitsRole);
        // On a busy machine the short wait may be over before the test looks.
        CompletableFuture<Void> early = await().pollInSameThread()
                .until(() -> broker.replicas.appends().awaitRoles(List.of(PARTITION)), waiting -> !waiting.isDone());

        broker.leaderAndIsr(state(1, 2, 20, List.of(1, 3)));
        assertThat(early).isCompleted();
        assertThat(broker.replicas.appends().awaitRoles(List.of(PARTITION))).isCompleted();
    }

    @Test
    void aBrokerThatShutsDownFetchesNothingWhoseIsrItHasLeft() {
        broker.replicas.prepareShutdown();
        broker.replicas
                .leaderAndIsr(broker.request(
                        state(2, 1, 10, List.of(2, 3)),
                        state(2, 1, 10, List.of(1, 2, 3)).setPartitionIndex(1)))
                .join();

        // As nobody answers for broker 2, the fetcher marks all of its partitions.
        Partition member = broker.replicas
                .partitions()
                .find(new TopicPartition("orders", 1))
                .orElseThrow();
        await().until(member::awaitsRole);
        assertThat(partition().awaitsRole()).isFalse();
    }

    @Test
    void aStoppedReplicaStaysADeletedOneGoes() {
        broker.leaderAndIsr(state(1, 2, 20, List.of(1)));
        assertThat(broker.stopReplica(1, true)).isEqualTo(Errors.FENCED_LEADER_EPOCH);
        assertThat(broker.stopReplica(2, false)).isEqualTo(Errors.NONE);
        assertThat(broker.logs.getLog(PARTITION)).isPresent();

        assertThat(broker.stopReplica(-2, true)).isEqualTo(Errors.NONE);

        assertThat(broker.logs.getLog(PARTITION)).isEmpty();
        assertThat(broker.replicas.partitions().find(PARTITION)).isEmpty();
        assertThat(leadership).containsExactly("leader 2", "resigned 2", "resigned for good");
        assertThat(broker.stopReplica(-2, true)).isEqualTo(Errors.NONE);
    }

    @Test
    void aTopicDeletedAndCreatedAgainStartsEmpty() {
        broker.leaderAndIsr(state(1, 5, 50, List.of(1)));
        append(broker, "a");
        broker.stopReplica(-2, true);
        broker.topicIds.put("orders", Uuid.randomUuid());

        assertThat(broker.leaderAndIsr(state(1, 0, 0, List.of(1)))).isEqualTo(Errors.NONE);

        assertThat(partition().log().orElseThrow().logEndOffset()).isZero();
        assertThat(partition().topicId()).contains(broker.topicIds.get("orders"));
    }

    @Test
    void listenersAreNotifiedOfEachEpochOnce() {
        broker.leaderAndIsr(state(1, 1, 10, List.of(1)));
        broker.leaderAndIsr(state(1, 2, 20, List.of(1)));
        broker.leaderAndIsr(state(2, 3, 30, List.of(2)));
        assertThat(leadership).containsExactly("leader 1", "leader 2", "resigned 3");
    }

    @Test
    void aFailedDirectoryTakesItsPartitions() {
        broker.leaderAndIsr(state(1, 1, 10, List.of(1)));
        broker.replicas.logDirFailureListener().logDirFailed(dir.toString(), Set.of(PARTITION));

        assertThat(broker.leaderAndIsr(state(1, 2, 20, List.of(1)))).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        assertThat(broker.stopReplica(-1, false)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        assertThat(produce(broker, 1, "a").join().error).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        assertThat(leadership).containsExactly("leader 1", "resigned for good");
    }

    @Test
    void requestsThatWaitOnAFailedDirectoryAreAnsweredAtOnce() {
        broker.leaderAndIsr(state(1, 1, 10, List.of(1, 2)));
        var produced = produce(broker, -1, "a");
        var consumed = TestRecords.fetch(broker, TestRecords.CONSUMER, 60_000, TestRecords.Wanted.at(0));
        var replicated = TestRecords.fetch(broker, 3, 60_000, TestRecords.Wanted.at(1));
        assertThat(produced).isNotDone();
        assertThat(consumed).isNotDone();
        assertThat(replicated).isNotDone();

        broker.replicas.logDirFailureListener().logDirFailed(dir.toString(), Set.of(PARTITION));

        assertThat(produced.join().error).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        assertThat(consumed.join().error).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        assertThat(replicated.join().error).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
    }

    @Test
    void aFailureOfOnePartitionDoesNotAffectTheOthersOfTheRequest() {
        TopicPartition bad = new TopicPartition("bad", 0);
        broker.topicIds.put(bad.topic(), Uuid.randomUuid());
        broker.broken.add(bad.topic());

        var errors = errors(state(1, 1, 10, List.of(1)).setTopicName(bad.topic()), state(1, 1, 10, List.of(1)));
        assertThat(errors).containsEntry(bad, Errors.KAFKA_STORAGE_ERROR).containsEntry(PARTITION, Errors.NONE);
        assertThat(produce(broker, -1, "a").join().error).isEqualTo(Errors.NONE);
        assertThat(leadership).containsExactly("resigned for good", "leader 1");

        broker.broken.clear();
        assertThat(errors(state(1, 2, 20, List.of(1)).setTopicName(bad.topic())))
                .containsEntry(bad, Errors.NONE);
    }

    private Map<TopicPartition, Errors> errors(LeaderAndIsrPartitionState... states) {
        Map<Uuid, String> names = new HashMap<>();
        broker.topicIds.forEach((name, id) -> names.put(id, name));
        return broker.replicas.leaderAndIsr(broker.request(states)).join().partitionErrors(names);
    }

    @Test
    void anyReplicaListsItsProducers() {
        broker.leaderAndIsr(state(2, 1, 10, List.of(2)));
        new FollowerLog(partition(), broker.logs, 1, Long.MAX_VALUE)
                .replicate(
                        MemoryRecords.withIdempotentRecords(
                                0L, Compression.NONE, 77L, (short) 3, 0, 1, new SimpleRecord("a".getBytes(UTF_8))),
                        1,
                        0);

        assertThat(broker.replicas
                        .partitions()
                        .requireLog(PARTITION)
                        .producers()
                        .active()
                        .values())
                .singleElement()
                .satisfies(producer -> assertThat(producer.producerId()).isEqualTo(77));
        assertThatThrownBy(() -> broker.replicas.partitions().requireLog(new TopicPartition("none", 0)))
                .isInstanceOf(UnknownTopicOrPartitionException.class);
    }

    @Test
    void highWatermarksOutliveARestartAlsoOfPartitionsNotNamedAgain() throws Exception {
        broker.leaderAndIsr(state(1, 1, 10, List.of(1)));
        append(broker, "a", "b");
        broker.close();

        broker = new TestBroker(1, dir);
        broker.replicas.leaderAndIsr(broker.request()).join();
        broker.close();
        broker = new TestBroker(1, dir);
        broker.topicIds.put("orders", Uuid.ZERO_UUID);
        broker.leaderAndIsr(state(1, 2, 20, List.of(1, 2)));

        assertThat(broker.replicas.partitions().log(PARTITION).orElseThrow().highWatermark())
                .isEqualTo(2);
    }

    @Test
    void aNewLeaderReportsNoLatestOffsetBeforeItsWatermarkHasPassedTheStartOfItsEpoch() {
        // KIP-207
        broker.leaderAndIsr(state(1, 1, 10, List.of(1, 2)));
        append(broker, "a");
        broker.leaderAndIsr(state(1, 2, 20, List.of(1, 2)));
        Optional<IsolationLevel> client = Optional.of(IsolationLevel.READ_UNCOMMITTED);

        assertThatThrownBy(() -> broker.replicas
                        .offsets()
                        .listOffset(new OffsetQueries.Query(
                                PARTITION, ListOffsetsRequest.LATEST_TIMESTAMP, client, Optional.empty(), true)))
                .isInstanceOf(OffsetNotAvailableException.class);
        assertThat(broker.replicas
                        .offsets()
                        .listOffset(new OffsetQueries.Query(
                                PARTITION, ListOffsetsRequest.EARLIEST_TIMESTAMP, client, Optional.empty(), true))
                        .orElseThrow()
                        .offset)
                .isZero();

        TestRecords.follow(broker, 2, 1);
        assertThat(broker.replicas
                        .offsets()
                        .listOffset(new OffsetQueries.Query(
                                PARTITION, ListOffsetsRequest.LATEST_TIMESTAMP, client, Optional.of(2), true))
                        .orElseThrow()
                        .offset)
                .isEqualTo(1);
    }
}
