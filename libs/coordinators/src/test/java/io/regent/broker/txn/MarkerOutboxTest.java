package io.regent.broker.txn;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each partition of an ended transaction gets its marker, whatever its leader answers. */
class MarkerOutboxTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicPartition STOCK = new TopicPartition("stock", 0);
    private static final int LEADER = 2;

    private final CoordinatorFixture coordinator = CoordinatorFixture.serving();

    @BeforeEach
    void leadPartitions() {
        coordinator.leaders.put(ORDERS, LEADER);
        coordinator.leaders.put(STOCK, LEADER);
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "UNSUPPORTED_FOR_MESSAGE_FORMAT", "INVALID_PRODUCER_EPOCH"})
    void aTransactionThatHasEndedInThePartitionNeedsNoMore(Errors error) {
        commit("transfer", ORDERS);
        coordinator.answerMarkers(error);

        assertThat(isComplete("transfer")).isTrue();
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "UNKNOWN_TOPIC_OR_PARTITION",
                "NOT_LEADER_OR_FOLLOWER",
                "NOT_ENOUGH_REPLICAS",
                "NOT_ENOUGH_REPLICAS_AFTER_APPEND",
                "REQUEST_TIMED_OUT",
                "KAFKA_STORAGE_ERROR",
                "TRANSACTION_COORDINATOR_FENCED",
                "UNKNOWN_SERVER_ERROR"
            })
    void afterAnyOtherErrorTheMarkerIsSentAgain(Errors error) {
        commit("transfer", ORDERS);
        coordinator.answerMarkers(error);
        assertThat(isComplete("transfer")).isFalse();
        assertThat(coordinator.sent).as("after a pause").isEmpty();

        coordinator.pass(100);
        assertThat(coordinator.sent).hasSize(1);
        coordinator.answerMarkers(Errors.NONE);

        assertThat(isComplete("transfer")).isTrue();
    }

    @Test
    void aMarkerWithoutAnAnswerIsSentAgain() {
        commit("transfer", ORDERS);
        coordinator.sent.remove(0).answer().completeExceptionally(new IOException("of the test"));
        coordinator.pass(0);
        assertThat(coordinator.sent).as("after a pause").isEmpty();
        coordinator.pass(100);

        assertThat(coordinator.sent).hasSize(1);
    }

    @Test
    void theFirstRetryOfAMarkerIsQuickAndTheNextIsSlower() {
        commit("transfer", ORDERS);
        coordinator.answerMarkers(Errors.NOT_LEADER_OR_FOLLOWER);
        coordinator.pass(10);
        assertThat(coordinator.sent).hasSize(1);

        coordinator.answerMarkers(Errors.NOT_LEADER_OR_FOLLOWER);
        coordinator.pass(10);
        assertThat(coordinator.sent).isEmpty();
    }

    /** A leader that led in between may have fenced the epoch in which the outcome was decided. */
    @Test
    void markersHaveTheNewestEpochOfTheirCoordinator() {
        commit("transfer", ORDERS);
        coordinator.answerMarkers(Errors.TRANSACTION_COORDINATOR_FENCED);
        coordinator.elect(5);
        coordinator.pass(100);

        assertThat(marker().coordinatorEpoch()).isEqualTo(5);
    }

    @Test
    void aBrokerHasOneRequestAndTheNextHasAllThatCameMeanwhile() {
        commit("first", ORDERS);
        commit("second", ORDERS);
        commit("third", STOCK);
        assertThat(coordinator.sent).hasSize(1);

        coordinator.answerMarkers(Errors.NONE);

        assertThat(coordinator.sent).hasSize(1);
        assertThat(coordinator.sent.get(0).markers()).hasSize(2);
    }

    @Test
    void aPartitionWithoutLeaderGetsItsMarkerAsSoonAsItHasOne() {
        coordinator.leaders.clear();
        commit("transfer", ORDERS);
        assertThat(coordinator.sent).isEmpty();

        coordinator.leaders.put(ORDERS, 3);
        coordinator.metadataChanged();

        assertThat(coordinator.sent.get(0).broker()).isEqualTo(3);
        assertThat(marker().transactionResult()).isEqualTo(TransactionResult.COMMIT);
    }

    @Test
    void aMarkerIsDroppedForADeletedTopicButNotForAnUnannouncedOne() {
        coordinator.leaders.clear();
        coordinator.deleted.add(ORDERS);
        commit("of a deleted topic", ORDERS);
        commit("of a topic that was not announced yet", STOCK);

        assertThat(isComplete("of a deleted topic")).isTrue();
        assertThat(isComplete("of a topic that was not announced yet")).isFalse();
    }

    @Test
    void whoeverResignsLeavesTheMarkersToTheNextCoordinator() {
        commit("transfer", ORDERS);
        coordinator.resign(2);
        coordinator.answerMarkers(Errors.NOT_LEADER_OR_FOLLOWER);
        coordinator.pass(1_000);

        assertThat(coordinator.sent).isEmpty();
    }

    @Test
    void markersInFlightAndThoseBehindThemGoToANewLeaderAtOnce() {
        commit("in flight", ORDERS);
        commit("behind", STOCK);
        CoordinatorFixture.Sent hanging = coordinator.sent.removeFirst();

        move(3, ORDERS, STOCK);

        assertThat(hanging.answer()).isCancelled();
        assertThat(coordinator.sent).extracting(CoordinatorFixture.Sent::broker).containsExactly(3);
        coordinator.answerMarkers(Errors.NONE);
        assertThat(isComplete("in flight")).isTrue();
        assertThat(isComplete("behind")).isTrue();
        coordinator.pass(1_000);
        assertThat(coordinator.sent).isEmpty();
    }

    @Test
    void aRequestStaysForThePartitionsThatItsBrokerStillLeads() {
        commit("transfer", ORDERS, STOCK);
        CoordinatorFixture.Sent slow = coordinator.sent.removeFirst();

        move(3, ORDERS);
        assertThat(marker().partitions()).containsExactly(ORDERS);
        coordinator.answerMarkers(Errors.NONE);
        assertThat(slow.answer()).isNotDone();
        assertThat(isComplete("transfer")).isFalse();

        coordinator.sent.add(slow);
        coordinator.answerMarkers(Errors.NONE);
        assertThat(isComplete("transfer")).isTrue();
    }

    @Test
    void theFormerLeadersResponseDoesNotCountForAMarkerThatWentElsewhere() {
        commit("transfer", ORDERS, STOCK);
        move(3, ORDERS);
        coordinator.sent.removeLast();

        coordinator.answerMarkers(Errors.NONE);

        assertThat(isComplete("transfer")).isFalse();
    }

    @Test
    void aRequestIsCancelledBeforeItsMarkerCanEndTheNextTransaction() {
        commit("first", ORDERS, STOCK);
        CoordinatorFixture.Sent slow = coordinator.sent.removeFirst();
        move(3, ORDERS);
        coordinator.answerMarkers(Errors.NONE);

        move(LEADER, ORDERS);

        assertThat(slow.answer()).isCancelled();
        assertThat(marker().partitions()).containsExactly(STOCK);
        coordinator.answerMarkers(Errors.NONE);
        assertThat(isComplete("first")).isTrue();
    }

    @Test
    void anUpdateOfTheMetadataThatMovesNoLeaderRepeatsNoMarker() {
        commit("transfer", ORDERS);

        coordinator.metadataChanged();

        assertThat(coordinator.sent).hasSize(1);
        assertThat(coordinator.sent.getFirst().answer()).isNotDone();
    }

    @Test
    void aMarkerInFlightToABrokerThatHangsIsGivenUpWhenItsTopicIsDeleted() {
        commit("transfer", ORDERS);

        coordinator.leaders.remove(ORDERS);
        coordinator.deleted.add(ORDERS);
        coordinator.metadataChanged();

        assertThat(isComplete("transfer")).isTrue();
    }

    @Test
    void aRefusedMarkerIsGivenUpIfThisBrokerHasMissedTheDeletionOfItsTopic() {
        coordinator.deleted.add(ORDERS);
        commit("of the deleted topic", ORDERS);
        commit("of a live topic", STOCK);
        coordinator.answerMarkers(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(coordinator.lookUps).as("reads during a usual failover").isEmpty();

        for (int retry = 0; retry < 3; retry++) {
            coordinator.pass(5_000);
            coordinator.answerMarkers(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }

        assertThat(isComplete("of the deleted topic")).isTrue();
        assertThat(isComplete("of a live topic")).isFalse();
    }

    @Test
    void aDeletionThatWasReadEarlierDoesNotCountForANewTopicOfTheSameName() {
        coordinator.leaders.clear();
        coordinator.deleted.add(ORDERS);
        coordinator.zooKeeper = new CompletableFuture<>();
        commit("of the old topic", ORDERS);
        coordinator.deleted.clear();
        commit("of the new topic", ORDERS);

        coordinator.zooKeeper.complete(null);
        coordinator.pass(0);
        coordinator.pass(10_000);

        assertThat(isComplete("of the old topic")).isTrue();
        assertThat(isComplete("of the new topic")).isFalse();
        move(LEADER, ORDERS);
        coordinator.answerMarkers(Errors.NONE);
        assertThat(isComplete("of the new topic")).isTrue();
    }

    /** Otherwise the producer's next transaction could begin before the marker arrives. */
    @Test
    void aMarkerThatIsOnItsWayToANewTopicOfTheSameNameIsAwaited() {
        coordinator.leaders.clear();
        coordinator.deleted.add(ORDERS);
        coordinator.zooKeeper = new CompletableFuture<>();
        commit("transfer", ORDERS);
        move(LEADER, ORDERS);

        coordinator.zooKeeper.complete(null);
        coordinator.pass(0);
        assertThat(isComplete("transfer")).isFalse();

        coordinator.answerMarkers(Errors.NONE);
        assertThat(isComplete("transfer")).isTrue();
    }

    @Test
    void aMarkerIsKeptWhileZooKeeperCannotBeRead() {
        coordinator.leaders.clear();
        coordinator.deleted.add(ORDERS);
        coordinator.zooKeeper = new CompletableFuture<>();
        commit("transfer", ORDERS);
        coordinator.pass(10_000);
        coordinator.pass(10_000);
        assertThat(coordinator.lookUps).as("one read at a time").hasSize(1);

        coordinator.zooKeeper.completeExceptionally(new IOException("of the test"));
        coordinator.pass(0);
        assertThat(isComplete("transfer")).isFalse();

        coordinator.zooKeeper = CompletableFuture.completedFuture(null);
        coordinator.pass(2_000);
        assertThat(isComplete("transfer")).isTrue();
    }

    @Test
    void theNextCoordinatorGivesUpTheMarkerOfADeletedTopic() {
        coordinator.leaders.clear();
        coordinator.deleted.add(ORDERS);
        coordinator.zooKeeper = new CompletableFuture<>();
        commit("transfer", ORDERS);
        coordinator.batches.clear();

        coordinator.resign(2);
        coordinator.zooKeeper.complete(null);
        coordinator.pass(0);
        assertThat(coordinator.batches).isEmpty();

        coordinator.elect(3);
        coordinator.finishLoad();
        coordinator.pass(2_000);
        assertThat(isComplete("transfer")).isTrue();
    }

    @Test
    void markersDoNotPileUpBehindABrokerThatHangsWhileTheCoordinatorComesAndGoes() {
        commit("in flight", ORDERS);
        commit("behind", STOCK);

        for (int epoch = 2; epoch < 40; epoch += 2) {
            coordinator.resign(epoch);
            coordinator.elect(epoch + 1);
            coordinator.finishLoad();
        }

        assertThat(coordinator.unwrittenMarkers())
                .as("the one in flight, and one of each id")
                .isEqualTo(3);
    }

    @Test
    void aDeletedTopicIsReadOnceHoweverManyPartitionsItHad() {
        TopicPartition[] partitions = partitions(20_000);
        coordinator.deleted.addAll(List.of(partitions));

        commit("transfer", partitions);

        assertThat(isComplete("transfer")).isTrue();
        assertThat(coordinator.lookUps).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {2_000, 20_000})
    void theWorkForMarkersGrowsNoFasterThanThePartitions(int count) {
        CountedPartitions partitions = new CountedPartitions(List.of(partitions(count)));
        CoordinatorFixture elected = new CoordinatorFixture();
        partitions.forEach(partition -> elected.leaders.put(partition, LEADER));
        elected.stored.put(
                "transfer",
                new TransactionMetadata(
                        new ProducerIdAndEpoch(7, (short) 0),
                        ProducerIdAndEpoch.NONE,
                        1,
                        TransactionState.PREPARE_COMMIT,
                        partitions,
                        1,
                        1));

        elected.elect(1);
        elected.finishLoad();
        while (!elected.sent.isEmpty()) {
            elected.answerMarkers(Errors.NONE);
        }

        assertThat(elected.stored.get("transfer").state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
        assertThat(partitions.walks).isLessThan(10);
        assertThat(elected.leaderQueries).isEqualTo(count);
    }

    /** Counts how often it is iterated, as by its hash code. */
    private static final class CountedPartitions extends AbstractSet<TopicPartition> {
        private final List<TopicPartition> partitions;
        int walks;

        CountedPartitions(List<TopicPartition> partitions) {
            this.partitions = partitions;
        }

        @Override
        public Iterator<TopicPartition> iterator() {
            walks++;
            return partitions.iterator();
        }

        @Override
        public int size() {
            return partitions.size();
        }
    }

    private static TopicPartition[] partitions(int count) {
        return IntStream.range(0, count)
                .mapToObj(number -> new TopicPartition("wide", number))
                .toArray(TopicPartition[]::new);
    }

    private void move(int leader, TopicPartition... partitions) {
        List.of(partitions).forEach(partition -> coordinator.leaders.put(partition, leader));
        coordinator.metadataChanged();
    }

    private TxnMarkerEntry marker() {
        List<TxnMarkerEntry> markers = coordinator.sent.get(0).markers();
        assertThat(markers).hasSize(1);
        return markers.get(0);
    }

    private void commit(String id, TopicPartition... partitions) {
        ProducerIdAndEpoch producer = coordinator.begin(id, partitions);
        coordinator.serve(id, new TransactionOperation.EndTransaction(producer, true));
    }

    private boolean isComplete(String id) {
        coordinator.replicate();
        return coordinator.find(id).metadata().orElseThrow().state() == TransactionState.COMPLETE_COMMIT;
    }
}
