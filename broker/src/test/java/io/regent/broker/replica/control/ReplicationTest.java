package io.regent.broker.replica.control;

import static io.regent.broker.replica.control.TestBroker.PARTITION;
import static io.regent.broker.replica.control.TestBroker.state;
import static io.regent.broker.replica.control.TestRecords.append;
import static io.regent.broker.replica.control.TestRecords.produce;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.replica.Partition;
import io.regent.testing.TcpProxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.LogStartOffsetIncrementReason;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two brokers over sockets, with logs on disk; the test plays the controller. */
@Tag("thorough")
class ReplicationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @TempDir
    Path dir;

    private TestBroker one;
    private TestBroker two;
    private PeerServer serverOne;
    private PeerServer serverTwo;

    @BeforeEach
    void start() {
        start(500);
    }

    private void start(int fetchWaitMs) {
        one = new TestBroker(1, dir.resolve("one"), Optional.of(Time.SYSTEM), fetchWaitMs);
        two = new TestBroker(2, dir.resolve("two"), Optional.of(Time.SYSTEM), fetchWaitMs);
        two.topicIds.putAll(one.topicIds);
        serverOne = new PeerServer(one);
        serverTwo = new PeerServer(two);
        List<Node> nodes = List.of(serverOne.node(), serverTwo.node());
        for (TestBroker broker : List.of(one, two)) {
            broker.announce(nodes, announced(1, 1, List.of(1, 2)));
        }
    }

    @AfterEach
    void stop() throws Exception {
        one.close();
        two.close();
        serverOne.close();
        serverTwo.close();
    }

    private static UpdateMetadataPartitionState announced(int leader, int leaderEpoch, List<Integer> isr) {
        return new UpdateMetadataPartitionState()
                .setTopicName("orders")
                .setPartitionIndex(0)
                .setLeader(leader)
                .setLeaderEpoch(leaderEpoch)
                .setIsr(isr)
                .setReplicas(List.of(1, 2));
    }

    private void elect(int leader, int leaderEpoch, Integer... isr) {
        TestBroker leading = leader == 1 ? one : two;
        TestBroker following = leader == 1 ? two : one;
        // The follower gets its request first, so that it fetches from a leader that does not know of its role yet.
        following.leaderAndIsr(
                state(leader, leaderEpoch, leaderEpoch * 10, List.of(isr)).setReplicas(List.of(1, 2)));
        leading.leaderAndIsr(
                state(leader, leaderEpoch, leaderEpoch * 10, List.of(isr)).setReplicas(List.of(1, 2)));
    }

    private static PartitionLog log(TestBroker broker) {
        return broker.replicas.partitions().log(PARTITION).orElseThrow();
    }

    private void awaitSame(TestBroker leader, TestBroker follower) {
        // Reading the file while the fetcher truncates it may find less than there was a moment ago.
        await().atMost(TIMEOUT)
                .ignoreException(CorruptRecordException.class)
                .untilAsserted(
                        () -> assertThat(TestRecords.values(log(follower))).isEqualTo(TestRecords.values(log(leader))));
    }

    @Test
    void aFollowerThatLagsFetchesNoFasterThanItsLimit() {
        two.topicConfig.put("follower.replication.throttled.replicas", "0:2");
        two.replicas.throttles().limitTo(Long.MAX_VALUE, 1_000);
        var leadership = state(1, 1, 10, List.of(1)).setReplicas(List.of(1, 2));
        one.leaderAndIsr(leadership);
        String big = "x".repeat(900_000);
        append(one, big, big, big);

        two.leaderAndIsr(leadership);
        await().atMost(TIMEOUT).until(() -> log(two).logEndOffset() > 0);
        await().during(Duration.ofMillis(300)).until(() -> log(two).logEndOffset() < 3);

        two.replicas.throttles().limitTo(Long.MAX_VALUE, Long.MAX_VALUE);
        await().atMost(TIMEOUT).until(() -> log(two).logEndOffset() == 3);
    }

    @Test
    void producersWaitForAShortFollowerThatIsNeededAndItCopiesWhatWasAccepted() {
        one.topicConfig.put("min.insync.replicas", "2");
        elect(1, 1, 1, 2);
        append(one, "a");
        awaitSame(one, two);

        useUpMostOfTheReserve(two);

        await().atMost(TIMEOUT).until(() -> produce(one, 1, "b").join().error == Errors.NOT_ENOUGH_REPLICAS);
        awaitSame(one, two);
        assertThat(one.controller.waiting()).isZero();

        two.logs.reserve().keep(1);
        await().atMost(TIMEOUT).until(() -> produce(one, 1, "c").join().error == Errors.NONE);
    }

    @Test
    void aShortFollowerThatCanBeSparedLeavesTheIsrAndStopsNoProducer() {
        elect(1, 1, 1, 2);
        useUpMostOfTheReserve(two);

        var produced = produce(one, -1, "a");

        await().atMost(TIMEOUT).until(() -> one.controller.waiting() == 1);
        assertThat(one.controller.proposedIsr()).containsExactly(1);
        one.controller.agree();
        assertThat(produced.orTimeout(20, TimeUnit.SECONDS).join().error).isEqualTo(Errors.NONE);
        assertThat(log(two).logEndOffset()).isZero();
    }

    private static void useUpMostOfTheReserve(TestBroker broker) {
        broker.logs.reserve().keep(Long.MAX_VALUE);
    }

    @Test
    void aShortLeaderResignsOnlyToAFollowerThatHasRoomAndAllRecords() {
        one.leaderAndIsr(state(1, 1, 10, List.of(1, 2)).setReplicas(List.of(1, 2)));
        append(one, "a");
        useUpMostOfTheReserve(one);
        one.replicas.partitions().require(PARTITION).reportStorage(2, false, false);
        assertThat(one.controller.waiting())
                .as("while the follower lacks a record")
                .isZero();

        useUpMostOfTheReserve(two);
        elect(1, 1, 1, 2);
        await().atMost(TIMEOUT).until(() -> log(two).highWatermark() == 1);
        one.replicas.relieveShortage();
        assertThat(one.controller.waiting()).as("while both are short").isZero();

        two.logs.reserve().keep(1);
        await().atMost(TIMEOUT).until(() -> one.controller.waiting() == 1);
        assertThat(one.controller.proposal().successors()).containsExactly(2);
        // Kafka's controller would store any ISR, even one without its leader.
        assertThat(one.controller.proposedIsr()).containsExactly(1, 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aShortLeaderNamesDamagedFollowersOnlyIfThereIsNoOther(boolean areBothDamaged) {
        Partition partition = one.lead(1, 1, 2, 3);
        TestRecords.follow(one, 2, 0);
        TestRecords.follow(one, 3, 0);
        partition.reportStorage(2, false, true);
        partition.reportStorage(3, false, areBothDamaged);

        useUpMostOfTheReserve(one);
        one.replicas.relieveShortage();

        await().atMost(TIMEOUT).until(() -> one.controller.waiting() == 1);
        assertThat(one.controller.proposal().successors()).isEqualTo(areBothDamaged ? Set.of(2, 3) : Set.of(3));
    }

    @Test
    void recordsAndTheWatermarkReachTheFollower() {
        elect(1, 1, 1, 2);
        var produced = produce(one, -1, "a", "b", "c");

        assertThat(produced.orTimeout(20, TimeUnit.SECONDS).join().error).isEqualTo(Errors.NONE);
        assertThat(TestRecords.values(log(two))).containsExactly("a", "b", "c");
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(log(two).highWatermark()).isEqualTo(3));
        assertThat(log(two).latestEpoch()).hasValue(1);
    }

    @Test
    void aLeaderOfKafka30IsFollowedInTheVersionThatItSpeaks() {
        serverOne.newestFetchVersion = 12;
        elect(1, 1, 1, 2);
        var produced = produce(one, -1, "a", "b", "c");

        assertThat(produced.orTimeout(20, TimeUnit.SECONDS).join().error).isEqualTo(Errors.NONE);
        assertThat(TestRecords.values(log(two))).containsExactly("a", "b", "c");
    }

    @Test
    void aFollowerThatCatchesUpIsProposed() {
        elect(1, 1, 1);
        append(one, "a");
        await().atMost(TIMEOUT).until(() -> one.controller.waiting() == 1);
        assertThat(one.controller.proposedIsr()).containsExactly(1, 2);
    }

    @Test
    void aDeposedLeaderDropsWhatNobodyElseHas() {
        elect(1, 1, 1, 2);
        append(one, "a", "b");
        awaitSame(one, two);
        // Broker 2 leads before broker 1 knows of it, so what broker 1 still appends is not replicated.
        two.leaderAndIsr(state(2, 2, 20, List.of(2)).setReplicas(List.of(1, 2)));
        append(one, "lost", "too");
        append(two, "c", "d", "e");

        one.leaderAndIsr(state(2, 2, 20, List.of(2)).setReplicas(List.of(1, 2)));

        awaitSame(two, one);
        assertThat(TestRecords.values(log(one))).containsExactly("a", "b", "c", "d", "e");
        assertThat(log(one).latestEpoch()).hasValue(2);
    }

    @Test
    void epochsThatOnlyOneSideWroteAreReconciled() {
        // KIP-279: fast elections leave each side with an epoch that the other never saw.
        elect(1, 1, 1, 2);
        append(one, "a");
        awaitSame(one, two);
        two.leaderAndIsr(state(2, 2, 20, List.of(2)).setReplicas(List.of(1, 2)));
        append(two, "only two");
        one.leaderAndIsr(state(1, 3, 30, List.of(1)).setReplicas(List.of(1, 2)));
        append(one, "b", "c");

        two.leaderAndIsr(state(1, 3, 30, List.of(1)).setReplicas(List.of(1, 2)));

        awaitSame(one, two);
        assertThat(TestRecords.values(log(two))).containsExactly("a", "b", "c");
    }

    @Test
    void leadershipMovesBackAndForthWithoutALoss() {
        for (int epoch = 1; epoch <= 6; epoch++) {
            int leader = 1 + epoch % 2;
            elect(leader, epoch, 1, 2);
            var produced = produce(leader == 1 ? one : two, -1, "epoch " + epoch);
            assertThat(produced.orTimeout(20, TimeUnit.SECONDS).join().error).isEqualTo(Errors.NONE);
        }
        awaitSame(one, two);
        assertThat(TestRecords.values(log(one)))
                .containsExactly("epoch 1", "epoch 2", "epoch 3", "epoch 4", "epoch 5", "epoch 6");
    }

    @Test
    void aFollowerBelowTheLeadersStartBeginsAnew() {
        elect(1, 1, 1);
        append(one, "a", "b", "c");
        await().atMost(TIMEOUT).until(() -> log(one).highWatermark() == 3);
        LogFixture.roll(log(one));
        log(one).maybeIncrementLogStartOffset(2, LogStartOffsetIncrementReason.ClientRecordDeletion);
        two.stopReplica(-2, true);

        two.leaderAndIsr(state(1, 1, 10, List.of(1)).setReplicas(List.of(1, 2)));

        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(log(two).logEndOffset()).isEqualTo(3));
        assertThat(log(two).logStartOffset()).isEqualTo(2);
    }

    @Test
    void anUncleanLeadersShorterLogWins() {
        elect(1, 1, 1);
        append(one, "a", "b", "c");
        awaitSame(one, two);
        // First, or its fetcher might fetch the records again.
        two.stopReplica(1, false);
        two.logs.truncateFullyAndStartAt(PARTITION, 0);

        elect(2, 2, 2);
        append(two, "x");

        awaitSame(two, one);
        assertThat(TestRecords.values(log(one))).containsExactly("x");
    }

    @Test
    void aPartitionAssignedWhileAFetchIsParkedIsFetchedAtOnceOnTheSameConnection() throws Exception {
        stop();
        start(60_000);
        var other = new TopicPartition("orders", 1);
        elect(1, 1, 1, 2);
        await().atMost(TIMEOUT).until(() -> serverOne.lastWaitMs == 60_000);
        for (TestBroker broker : List.of(one, two)) {
            broker.replicas
                    .leaderAndIsr(broker.request(
                            state(1, 1, 10, List.of(1, 2)).setPartitionIndex(1).setReplicas(List.of(1, 2))))
                    .join();
        }
        var produced = one.replicas
                .appends()
                .append(TestRecords.clientRequest((short) -1, 30_000, false, Map.of(other, TestRecords.batch("a"))));
        assertThat(produced.orTimeout(20, TimeUnit.SECONDS).join().get(other).error)
                .isEqualTo(Errors.NONE);
        assertThat(serverOne.connections).hasSize(1);
    }

    @Test
    void anOverdueFetchIsAbandonedForAnAssignment() {
        elect(1, 1, 1, 2);
        await().atMost(TIMEOUT).until(() -> serverOne.lastWaitMs == 500);
        serverOne.losesNextFetch.set(true);
        await().atMost(TIMEOUT).untilFalse(serverOne.losesNextFetch);

        elect(1, 2, 1, 2);

        assertThat(produce(one, -1, "a").orTimeout(20, TimeUnit.SECONDS).join().error)
                .isEqualTo(Errors.NONE);
        assertThat(serverOne.connections).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPartitionWhoseLeaderIsStillToLearnOfItDoesNotWaitForAFetchOfOthersThatIsParked(boolean refusedFirst)
            throws Exception {
        stop();
        start(60_000);
        for (TestBroker broker : List.of(one, two)) {
            for (int number = 0; number < 2; number++) {
                broker.replicas
                        .leaderAndIsr(broker.request(state(1, 1, 10, List.of(1, 2))
                                .setPartitionIndex(number)
                                .setReplicas(List.of(1, 2))))
                        .join();
            }
        }
        await().atMost(TIMEOUT).until(() -> serverOne.lastWaitMs == 60_000);

        int before = serverOne.fetches.get();
        var next = state(1, 2, 20, List.of(1, 2)).setReplicas(List.of(1, 2));
        two.leaderAndIsr(next);
        if (refusedFirst) {
            // A record of the other partition ends the parked fetch, so that the follower asks in the new epoch.
            var other = Map.of(new TopicPartition("orders", 1), TestRecords.batch("a"));
            one.replicas
                    .appends()
                    .append(TestRecords.clientRequest((short) 1, 30_000, false, other))
                    .join();
            // Until the brief fetches after an assignment are over.
            await().atMost(TIMEOUT).until(() -> serverOne.fetches.get() >= before + 2 && serverOne.lastWaitMs > 10);
        }
        one.leaderAndIsr(next);

        assertThat(produce(one, -1, "a").orTimeout(20, TimeUnit.SECONDS).join().error)
                .isEqualTo(Errors.NONE);
    }

    @Test
    void partitionsTakeTurnsAtBeingFetchedFirst() {
        // Only the first is sure to get a batch that is larger than a fetch, so one that has advanced goes last.
        var other = new TopicPartition("orders", 1);
        for (TestBroker broker : List.of(one, two)) {
            broker.replicas
                    .leaderAndIsr(broker.request(
                            state(1, 1, 10, List.of(1)).setReplicas(List.of(1, 2)),
                            state(1, 1, 10, List.of(1)).setPartitionIndex(1).setReplicas(List.of(1, 2))))
                    .join();
        }
        await().atMost(TIMEOUT).until(() -> serverOne.lastOrder.size() == 2);

        for (List<TopicPartition> next :
                List.of(List.of(other, PARTITION), List.of(PARTITION, other), List.of(other, PARTITION))) {
            var records = Map.of(next.getLast(), TestRecords.batch("a"));
            one.replicas
                    .appends()
                    .append(TestRecords.clientRequest((short) 1, 30_000, false, records))
                    .join();
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(serverOne.lastOrder).isEqualTo(next));
        }
    }

    @Test
    void aLeaderThatComesBackElsewhereIsFollowedThere() {
        elect(1, 1, 1, 2);
        append(one, "a");
        awaitSame(one, two);
        serverOne.close();
        append(one, "b");
        serverOne = new PeerServer(one);
        two.announce(List.of(serverOne.node(), serverTwo.node()));

        two.leaderAndIsr(state(1, 2, 20, List.of(1, 2)).setReplicas(List.of(1, 2)));
        one.leaderAndIsr(state(1, 2, 20, List.of(1, 2)).setReplicas(List.of(1, 2)));

        awaitSame(one, two);
    }

    /**
     * With the longer delay, as of a leader's cold disk, several assignments come before the first byte of each
     * response.
     */
    @ParameterizedTest
    @ValueSource(ints = {100, 700})
    void aFollowerOnASlowLinkAdvancesWhilePartitionsAreAssigned(int delayMs) throws Exception {
        SlowResponses slow = new SlowResponses(delayMs);
        try (TcpProxy link = new TcpProxy(serverOne.node().port(), slow)) {
            two.announce(List.of(new Node(one.id, "127.0.0.1", link.port()), serverTwo.node()));
            elect(1, 1, 1, 2);
            append(one, "x".repeat(900_000));

            assignUntilReplicated();
        }
    }

    @Test
    void aResponseThatIsArrivingIsNotAbandonedForAnAssignment() throws Exception {
        stop();
        start(60_000);
        SlowResponses slow = new SlowResponses(100);
        try (TcpProxy link = new TcpProxy(serverOne.node().port(), slow)) {
            two.announce(List.of(new Node(one.id, "127.0.0.1", link.port()), serverTwo.node()));
            elect(1, 1, 1, 2);
            await().atMost(TIMEOUT).until(() -> serverOne.lastWaitMs == 60_000);
            append(one, "x".repeat(1_000_000));
            await().atMost(TIMEOUT).until(() -> slow.deliveredBytes.get() > 400_000);

            assignUntilReplicated();

            assertThat(slow.deliveredBytes).hasValueLessThan(1_400_000);
        }
    }

    private void assignUntilReplicated() {
        AtomicInteger epoch = new AtomicInteger();
        await().atMost(TIMEOUT).until(() -> {
            if (log(two).logEndOffset() == 1) {
                return true;
            }
            var other = state(1, epoch.incrementAndGet(), epoch.get(), List.of(1, 2))
                    .setPartitionIndex(1);
            one.leaderAndIsr(other);
            two.leaderAndIsr(other);
            return false;
        });
    }
}
