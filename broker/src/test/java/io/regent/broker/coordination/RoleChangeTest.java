package io.regent.broker.coordination;

import static io.regent.broker.coordination.TransactionalBroker.OFFSETS;
import static io.regent.broker.coordination.TransactionalBroker.SOON;
import static io.regent.broker.coordination.TransactionalBroker.STATE;
import static io.regent.broker.coordination.TransactionalBroker.TIMEOUT_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.budget.Creator;
import io.regent.broker.txn.TransactionRequests;
import io.regent.metadata.znode.ClusterIdZnode;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceDataCollection;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.EndTransactionMarker;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A role changes while a request of a healthy transaction waits. It succeeds, or its retry does. */
@Tag("thorough")
class RoleChangeTest {
    private static final Creator CLIENT = new Creator("client", InetAddress.getLoopbackAddress());
    private static final String ID = "transfer";
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicPartition STOCK = new TopicPartition("stock", 0);
    private static final ProducerIdAndEpoch PRODUCER = new ProducerIdAndEpoch(7, (short) 0);
    private static final short FIRST_TRANSACTIONAL_PRODUCE = 3;
    private static final short LATEST_PRODUCE = ApiKeys.PRODUCE.latestVersion();

    @AutoClose
    private static final FakePeer SECOND = new FakePeer(2);

    @AutoClose
    private static final FakePeer THIRD = new FakePeer(3);

    private TransactionalBroker broker;

    /** What happens to a partition during the wait. */
    enum Change {
        NOTHING,
        GAINED,
        LOST,
        LOST_AND_GAINED,
        /** Lost, and gained again without what was not replicated. */
        TRUNCATED,
        /** The replica is removed, and returns with a new log. */
        REPLACED,
        DELETED,
        RECREATED
    }

    @BeforeEach
    void start(@TempDir Path dir) {
        broker = new TransactionalBroker(dir, SECOND, THIRD);
        broker.announce(STATE, 2);
        broker.lead(ORDERS);
        broker.lead(STOCK);
    }

    @AfterEach
    void stop() throws Exception {
        SECOND.release();
        broker.close();
    }

    private void apply(Change change, TopicPartition partition, long replicatedOffset) {
        switch (change) {
            case NOTHING, GAINED -> {}
            case LOST, LOST_AND_GAINED -> broker.follow(partition);
            case TRUNCATED -> {
                broker.follow(partition);
                broker.log(partition).truncateTo(replicatedOffset);
            }
            case REPLACED -> broker.removeReplica(partition);
            case DELETED, RECREATED -> broker.delete(partition);
        }
        if (change != Change.NOTHING && change != Change.LOST && change != Change.DELETED) {
            broker.lead(partition);
        }
    }

    /** The request waits for the verification of one partition, while the other one changes. */
    @ParameterizedTest
    @CsvSource({
        "NOTHING,         false, NONE",
        "GAINED,          false, NOT_LEADER_OR_FOLLOWER",
        "LOST,            false, NOT_LEADER_OR_FOLLOWER",
        "LOST_AND_GAINED, false, NONE",
        "TRUNCATED,       false, NONE",
        "REPLACED,        false, NOT_LEADER_OR_FOLLOWER",
        "DELETED,         false, UNKNOWN_TOPIC_OR_PARTITION",
        "RECREATED,       false, NOT_LEADER_OR_FOLLOWER",
        "GAINED,          true,  NONE",
        "LOST,            true,  NOT_LEADER_OR_FOLLOWER",
        "LOST_AND_GAINED, true,  NONE",
        "TRUNCATED,       true,  NOT_LEADER_OR_FOLLOWER",
        "REPLACED,        true,  NOT_LEADER_OR_FOLLOWER",
        "DELETED,         true,  UNKNOWN_TOPIC_OR_PARTITION",
        "RECREATED,       true,  NOT_LEADER_OR_FOLLOWER",
    })
    void aProduceOfEachVersionWaitsForItsVerification(Change change, boolean hasRecords, Errors expected) {
        List<Short> versions = ApiKeys.PRODUCE.allVersions().stream()
                .filter(version -> version >= FIRST_TRANSACTIONAL_PRODUCE)
                .toList();
        if (hasRecords) {
            versions.forEach(version ->
                    assertThat(errors(produce(version, Map.of(STOCK, 0)))).containsOnly(Errors.NONE));
        }
        if (change == Change.GAINED) {
            broker.follow(STOCK);
        }
        Map<TopicPartition, Integer> sequences = Map.of(ORDERS, 0, STOCK, hasRecords ? 1 : 0);
        SECOND.hold();
        List<CompletableFuture<AbstractResponse>> waiting =
                versions.stream().map(version -> produce(version, sequences)).toList();
        assertThat(waiting).noneMatch(CompletableFuture::isDone);

        apply(change, STOCK, 0);
        SECOND.release();

        waiting.forEach(response -> assertThat(errors(response)).hasSameElementsAs(List.of(Errors.NONE, expected)));
        broker.lead(STOCK);
        versions.forEach(
                version -> assertThat(errors(produce(version, sequences))).containsOnly(Errors.NONE));
        assertThat(broker.log(ORDERS).logEndOffset()).as("no record twice").isEqualTo(versions.size());
    }

    @Test
    void recordsOfATransactionThatWasAbortedUnderAnotherLeaderStayOutOfTheLog() {
        SECOND.hold();
        CompletableFuture<AbstractResponse> waiting = produce(LATEST_PRODUCE, Map.of(STOCK, 0));

        broker.follow(STOCK);
        broker.log(STOCK)
                .appendAsFollower(
                        MemoryRecords.withEndTransactionMarker(
                                0,
                                0,
                                3,
                                LATEST_PRODUCE,
                                (short) 0,
                                new EndTransactionMarker(ControlRecordType.ABORT, 0)),
                        Integer.MAX_VALUE);
        broker.lead(STOCK);
        SECOND.release();

        assertThat(errors(waiting)).containsOnly(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(broker.log(STOCK).logEndOffset()).isEqualTo(1);
    }

    @Test
    void aBrokerThatIsElectedBetweenTwoBatchesAppendsThemInOrder() {
        broker.follow(STOCK);
        assertThat(errors(produce(LATEST_PRODUCE, Map.of(STOCK, 0)))).containsOnly(Errors.NOT_LEADER_OR_FOLLOWER);
        broker.lead(STOCK);

        assertThat(errors(produce(LATEST_PRODUCE, Map.of(STOCK, 1)))).containsOnly(Errors.NOT_ENOUGH_REPLICAS);

        assertThat(errors(produce(LATEST_PRODUCE, Map.of(STOCK, 0)))).containsOnly(Errors.NONE);
        assertThat(errors(produce(LATEST_PRODUCE, Map.of(STOCK, 1)))).containsOnly(Errors.NONE);
    }

    @ParameterizedTest
    @CsvSource({
        "NOTHING,         NONE,                         NONE",
        "LOST,            NOT_COORDINATOR,              NOT_COORDINATOR",
        "LOST_AND_GAINED, NONE,                         NONE",
        "TRUNCATED,       NONE,                         NONE",
        "REPLACED,        COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE",
        "DELETED,         NOT_COORDINATOR,              NOT_COORDINATOR",
        "RECREATED,       COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE",
    })
    void anOffsetCommitOfEachVersionWaitsForItsVerification(Change change, Errors expected, Errors beforeVersion2) {
        List<Short> versions = ApiKeys.TXN_OFFSET_COMMIT.allVersions();
        broker.lead(OFFSETS);
        SECOND.hold();
        List<CompletableFuture<AbstractResponse>> waiting =
                versions.stream().map(this::commitOffset).toList();
        assertThat(waiting).noneMatch(CompletableFuture::isDone);

        apply(change, OFFSETS, 0);
        SECOND.release();

        versions.forEach(version ->
                assertThat(errors(waiting.get(version))).containsOnly(version < 2 ? beforeVersion2 : expected));
        broker.lead(OFFSETS);
        versions.forEach(version -> assertThat(errors(commitOffset(version))).containsOnly(Errors.NONE));
    }

    @ParameterizedTest
    @EnumSource(
            names = {"NOTHING", "GAINED"},
            mode = EnumSource.Mode.EXCLUDE)
    void anOffsetCommitOfEachVersionWaitsForItsReplication(Change change) {
        List<Short> versions = ApiKeys.TXN_OFFSET_COMMIT.allVersions();
        broker.lead(OFFSETS);
        broker.stallReplication(OFFSETS);
        List<CompletableFuture<AbstractResponse>> waiting =
                versions.stream().map(this::commitOffset).toList();
        awaitLogEnd(OFFSETS, versions.size());

        apply(change, OFFSETS, 0);

        waiting.forEach(response -> assertThat(errors(response)).containsOnly(Errors.NOT_COORDINATOR));
        broker.lead(OFFSETS);
        versions.forEach(version -> assertThat(errors(commitOffset(version))).containsOnly(Errors.NONE));
    }

    @Test
    void anOffsetCommitThatIsAbandonedDuringItsVerificationStaysOutOfTheLog() {
        broker.lead(OFFSETS);
        SECOND.hold();
        CompletableFuture<AbstractResponse> waiting = commitOffset((short) 3);

        broker.clientsAreConnected = false;
        SECOND.release();

        assertThat(errors(waiting)).doesNotContain(Errors.NONE);
        assertThat(broker.log(OFFSETS).logEndOffset()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"1, COORDINATOR_NOT_AVAILABLE", "3, COORDINATOR_LOAD_IN_PROGRESS"})
    void anOffsetCommitOnAReplacedConnectionStaysOutOfTheLogUnlessItIsRepeatedThere(short version, Errors refusal) {
        broker.lead(OFFSETS);
        assertThat(errors(commitOffset(version, 100, 1))).containsOnly(Errors.NONE);
        assertThat(errors(commitOffset(version, 60, 2))).containsOnly(Errors.NONE);

        assertThat(errors(commitOffset(version, 100, 1))).containsOnly(refusal);
        assertThat(errors(commitOffset(version, 101, 1))).containsOnly(refusal);
        assertThat(broker.log(OFFSETS).logEndOffset()).isEqualTo(2);

        assertThat(errors(commitOffset((short) 2, 7, 1))).as("another producer").containsOnly(Errors.NONE);
        assertThat(errors(commitOffset(version, 101, 1))).containsOnly(Errors.NONE);
        assertThat(errors(commitOffset(version, 102, 0))).containsOnly(Errors.NONE);
    }

    @Test
    void verificationsDoNotWaitForACoordinatorThatHangsAfterAnotherIsElected() {
        broker.lead(OFFSETS);
        SECOND.hold();
        CompletableFuture<AbstractResponse> records = produce(LATEST_PRODUCE, Map.of(ORDERS, 0));
        CompletableFuture<AbstractResponse> offsets = commitOffset((short) 3);
        await().atMost(SOON).until(() -> !SECOND.received.isEmpty());

        broker.announce(STATE, 3);

        assertThat(errors(records)).containsOnly(Errors.NONE);
        assertThat(errors(offsets)).containsOnly(Errors.NONE);
    }

    /** A slow machine may miss the bound of the wait, so this tries until it succeeds once. */
    @Test
    void aVerificationWaitsForTheSuccessorOfACoordinatorThatIsKnownToBeDead() {
        int deadBroker = 4;
        await().atMost(SOON).until(() -> {
            broker.announce(STATE, deadBroker);
            CompletableFuture<AbstractResponse> records = produce(LATEST_PRODUCE, Map.of(ORDERS, 0));
            broker.announce(STATE, 3);
            return errors(records).equals(Set.of(Errors.NONE));
        });
    }

    @Test
    void aGroupRequestThatArrivesJustBeforeTheElectionIsServed() {
        var request = new OffsetFetchRequestGroup().setGroupId("any");
        awaitServedEarly(
                OFFSETS, () -> broker.groups.requests().fetch(request, false).thenApply(group -> group.errorCode()));
    }

    @Test
    void aTransactionRequestThatArrivesJustBeforeTheElectionIsServed() {
        awaitServedEarly(
                STATE,
                () -> requests()
                        .initProducerId(ID, 60_000, Optional.empty(), CLIENT)
                        .thenApply(producer -> producer.errorCode()));
    }

    /** A slow machine may miss the bound of the wait, so this tries again once the follower waits again. */
    private void awaitServedEarly(TopicPartition partition, Supplier<CompletableFuture<Short>> request) {
        broker.follow(partition);
        await().pollDelay(Duration.ofMillis(50))
                .pollInterval(Duration.ofSeconds(3))
                .atMost(SOON)
                .until(() -> {
                    CompletableFuture<Short> early = request.get();
                    broker.lead(partition);
                    Errors error = Errors.forCode(get(early));
                    broker.follow(partition);
                    return error == Errors.NONE;
                });
    }

    /** Apache Kafka's coordinator repeats a marker after few errors only. */
    @ParameterizedTest
    @EnumSource(
            names = {"NOTHING", "GAINED"},
            mode = EnumSource.Mode.EXCLUDE)
    void aMarkerWaitsForItsReplication(Change change) {
        List<TopicPartition> partitions = List.of(STOCK, OFFSETS);
        List<TxnMarkerEntry> marker = List.of(
                new TxnMarkerEntry(PRODUCER.producerId, PRODUCER.epoch, 0, TransactionResult.COMMIT, partitions));
        broker.lead(OFFSETS);
        partitions.forEach(broker::stallReplication);
        var waiting = broker.transactions.markers().write(marker);
        partitions.forEach(partition -> awaitLogEnd(partition, 1));

        partitions.forEach(partition -> apply(change, partition, 0));

        assertThat(get(waiting).get(PRODUCER.producerId).values())
                .hasSize(2)
                .isSubsetOf(Errors.NOT_LEADER_OR_FOLLOWER, Errors.UNKNOWN_TOPIC_OR_PARTITION);
        partitions.forEach(broker::lead);
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(
                                get(broker.transactions.markers().write(marker)).get(PRODUCER.producerId))
                        .isEqualTo(Map.of(STOCK, Errors.NONE, OFFSETS, Errors.NONE)));
    }

    /** What happens to a partition whose leader hangs with its marker. */
    enum Escape {
        ANOTHER_LEADS,
        THIS_BROKER_LEADS,
        DELETED,
        RECREATED_WITH_FEWER_PARTITIONS
    }

    @ParameterizedTest
    @EnumSource
    void aTransactionEndsAlthoughTheLeaderThatHasItsMarkerHangs(Escape escape) {
        TopicPartition remote = new TopicPartition("remote", 1);
        broker.announce(remote, 2);
        broker.inZooKeeper.put(remote.topic(), escape == Escape.DELETED ? 0 : 1);
        ProducerIdAndEpoch producer = begin(remote);
        SECOND.hold();
        assertThat(get(requests().end(ID, producer, true, OptionalLong.empty())))
                .isEqualTo(Errors.NONE);
        await().atMost(SOON).until(() -> !SECOND.received.isEmpty());

        switch (escape) {
            case ANOTHER_LEADS -> broker.announce(remote, 3);
            case THIS_BROKER_LEADS -> broker.lead(remote);
            case DELETED, RECREATED_WITH_FEWER_PARTITIONS -> broker.delete(remote);
        }

        awaitCommitted();
        await("the late request is left out")
                .atMost(SOON)
                .until(() -> !SECOND.received.getFirst().isConnected());
    }

    @Test
    void aMarkerForATopicThatARestoreHasLeftOutIsKeptDuringTheHold() {
        TopicPartition leftOut = new TopicPartition("left-out", 0);
        ProducerIdAndEpoch producer = begin(leftOut);
        broker.log(STATE).updateConfig(new LogConfig(Map.of("min.compaction.lag.ms", ClusterIdZnode.Restore.HOLD)));
        assertThat(get(requests().end(ID, producer, true, OptionalLong.empty())))
                .isEqualTo(Errors.NONE);
        assertThat(get(requests().addPartitions(ID, producer, Set.of(ORDERS), OptionalLong.empty())))
                .isEqualTo(Errors.CONCURRENT_TRANSACTIONS);

        THIRD.received.clear();
        broker.announce(leftOut, 3);

        awaitCommitted();
        assertThat(THIRD.received).hasSize(1);
    }

    @Test
    void aCoordinatorWhoseMetadataIsBehindKeepsTheMarker() {
        TopicPartition unannounced = new TopicPartition("unannounced", 0);
        broker.inZooKeeper.put(unannounced.topic(), 1);
        ProducerIdAndEpoch producer = begin(unannounced);
        assertThat(get(requests().end(ID, producer, true, OptionalLong.empty())))
                .isEqualTo(Errors.NONE);
        assertThat(get(requests().addPartitions(ID, producer, Set.of(ORDERS), OptionalLong.empty())))
                .isEqualTo(Errors.CONCURRENT_TRANSACTIONS);

        THIRD.received.clear();
        broker.announce(unannounced, 3);

        awaitCommitted();
        assertThat(THIRD.received).hasSize(1);
    }

    /** What the coordinator writes to its own log. */
    enum Write {
        NEW_PRODUCER,
        NEW_EPOCH,
        ADD_PARTITIONS,
        COMMIT,
        ABORT
    }

    static Stream<Arguments> writesAndChanges() {
        return Stream.of(Write.values())
                .flatMap(write -> Stream.of(
                                Change.LOST, Change.LOST_AND_GAINED, Change.TRUNCATED, Change.REPLACED, Change.DELETED)
                        .map(change -> Arguments.of(write, change)));
    }

    @ParameterizedTest
    @MethodSource("writesAndChanges")
    void aWriteOfTheCoordinatorWaitsForItsReplication(Write write, Change change) {
        ProducerIdAndEpoch producer = write == Write.COMMIT || write == Write.ABORT ? begin(ORDERS) : initialize();
        long replicated = broker.log(STATE).logEndOffset();
        broker.stallReplication(STATE);
        CompletableFuture<Errors> waiting = send(write, producer);
        awaitLogEnd(STATE, replicated + 1);

        apply(change, STATE, replicated);

        assertThat(get(waiting)).isEqualTo(Errors.NOT_COORDINATOR);
        if (change != Change.REPLACED && change != Change.DELETED) {
            broker.lead(STATE);
            Errors retried = await().pollDelay(Duration.ZERO)
                    .atMost(SOON)
                    .until(() -> get(send(write, producer)), error -> error != Errors.CONCURRENT_TRANSACTIONS);
            assertThat(retried).isEqualTo(Errors.NONE);
        }
    }

    private CompletableFuture<Errors> send(Write write, ProducerIdAndEpoch producer) {
        return switch (write) {
            case NEW_PRODUCER, NEW_EPOCH ->
                requests()
                        .initProducerId(
                                ID,
                                TIMEOUT_MS,
                                write == Write.NEW_EPOCH ? Optional.of(producer) : Optional.empty(),
                                CLIENT)
                        .thenApply(response -> Errors.forCode(response.errorCode()));
            case ADD_PARTITIONS -> requests().addPartitions(ID, producer, Set.of(ORDERS), OptionalLong.empty());
            case COMMIT, ABORT -> requests().end(ID, producer, write == Write.COMMIT, OptionalLong.empty());
        };
    }

    private TransactionRequests requests() {
        return broker.transactions.requests();
    }

    /** Makes this broker the coordinator. */
    private ProducerIdAndEpoch initialize() {
        broker.lead(STATE);
        InitProducerIdResponseData response = get(requests().initProducerId(ID, TIMEOUT_MS, Optional.empty(), CLIENT));
        return new ProducerIdAndEpoch(response.producerId(), response.producerEpoch());
    }

    private ProducerIdAndEpoch begin(TopicPartition partition) {
        ProducerIdAndEpoch producer = initialize();
        assertThat(get(requests().addPartitions(ID, producer, Set.of(partition), OptionalLong.empty())))
                .isEqualTo(Errors.NONE);
        return producer;
    }

    private void awaitCommitted() {
        await().atMost(SOON)
                .until(() -> get(requests().describe(ID)).transactionState().equals("CompleteCommit"));
    }

    private void awaitLogEnd(TopicPartition partition, long offset) {
        await().pollInterval(Duration.ofMillis(5))
                .atMost(SOON)
                .until(() -> broker.log(partition).logEndOffset() == offset);
    }

    /** Each version has a producer of its own, whose id is the version. */
    private CompletableFuture<AbstractResponse> produce(short version, Map<TopicPartition, Integer> sequences) {
        TopicProduceDataCollection topics = new TopicProduceDataCollection();
        sequences.forEach((partition, sequence) -> topics.add(new TopicProduceData()
                .setName(partition.topic())
                .setPartitionData(List.of(new PartitionProduceData()
                        .setIndex(partition.partition())
                        .setRecords(MemoryRecords.withTransactionalRecords(
                                Compression.NONE, version, (short) 0, sequence, new SimpleRecord(new byte[1])))))));
        return broker.handle(new ProduceRequest(
                new ProduceRequestData()
                        .setTransactionalId("producer-" + version)
                        .setAcks((short) -1)
                        .setTimeoutMs(TIMEOUT_MS)
                        .setTopicData(topics),
                version));
    }

    private CompletableFuture<AbstractResponse> commitOffset(short version) {
        return commitOffset(version, 1, 0);
    }

    private CompletableFuture<AbstractResponse> commitOffset(short version, long offset, long connectedNs) {
        broker.connectedNs = connectedNs;
        return broker.handle(new TxnOffsetCommitRequest(
                new TxnOffsetCommitRequestData()
                        .setTransactionalId("producer-" + version)
                        .setProducerId(version)
                        .setGroupId("group")
                        .setTopics(List.of(new TxnOffsetCommitRequestTopic()
                                .setName(ORDERS.topic())
                                .setPartitions(
                                        List.of(new TxnOffsetCommitRequestPartition().setCommittedOffset(offset))))),
                version));
    }

    private static Set<Errors> errors(CompletableFuture<AbstractResponse> response) {
        return get(response).errorCounts().keySet();
    }

    private static <T> T get(CompletableFuture<T> result) {
        assertThat(result).succeedsWithin(SOON);
        return result.join();
    }
}
