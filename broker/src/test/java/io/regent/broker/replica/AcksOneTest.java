package io.regent.broker.replica;

import static io.regent.broker.replica.control.TestBroker.ACKS_ONE_WAIT_MS;
import static io.regent.broker.replica.control.TestBroker.SESSION_MS;
import static io.regent.broker.replica.control.TestRecords.follow;
import static io.regent.broker.replica.control.TestRecords.produce;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.replica.control.TestBroker;
import io.regent.controller.status.UnreliablePeers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ProduceResponse.PartitionResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Broker 1 leads, and its writes with acks=1 wait for the followers 2 and 3. The tests take the steps of the timer. */
class AcksOneTest {
    private static final Set<Integer> ALL = Set.of(1, 2, 3);

    @AutoClose
    private TestBroker broker;

    private Partition partition;

    @BeforeEach
    void start(@TempDir Path directory) {
        broker = new TestBroker(1, directory);
        broker.replicas.appends().setAcksOneWaits(true);
        broker.unreliablePeers = new UnreliablePeers(Set.of(), Set.of(), Set.of(), ALL);
    }

    /**
     * Leads, after an epoch with all replicas. The members fetch, and a follower outside the ISR has stopped cleanly.
     */
    private void lead(Integer... isr) {
        broker.lead(4, 1, 2, 3);
        partition = broker.lead(5, isr);
        Stream.of(isr).skip(1).forEach(follower -> follow(broker, follower, 0));
    }

    private long end() {
        return partition.log().orElseThrow().logEndOffset();
    }

    private long highWatermark() {
        return partition.log().orElseThrow().highWatermark();
    }

    private boolean hasWaited(long ms) {
        return partition.continueWaiting(end(), ms);
    }

    private static void assertSucceeded(CompletableFuture<PartitionResponse> written) {
        assertThat(written).isCompletedWithValueMatching(response -> response.error == Errors.NONE);
    }

    @Test
    void aWriteIsAcknowledgedWhenEveryMemberHasIt() {
        lead(1, 2, 3);
        var written = produce(broker, 1, "a");

        follow(broker, 2, 1);
        assertThat(written).isNotDone();

        follow(broker, 3, 1);
        assertSucceeded(written);
    }

    @Test
    void nothingWaitsWithAcksZeroOrWithTheKeyOff() {
        lead(1, 2, 3);
        assertSucceeded(produce(broker, 0, "a"));

        broker.replicas.appends().setAcksOneWaits(false);

        assertSucceeded(produce(broker, 1, "b"));
    }

    @Test
    void theMinimumDoesNotApplyAndAFollowerNeedsTheAcknowledgedRecordsToJoin() {
        broker.topicConfig.put("min.insync.replicas", "2");
        lead(1);

        assertSucceeded(produce(broker, 1, "a"));
        assertThat(highWatermark()).isZero();

        follow(broker, 2, 0);
        assertThat(broker.controller.waiting()).isZero();
        follow(broker, 2, 1);
        assertThat(broker.controller.proposedIsr()).containsExactly(1, 2);
    }

    @Test
    void aFollowerThatStopsFetchingLeavesAndOnlyTheControllersConsentAcknowledges() {
        lead(1, 2, 3);
        var written = produce(broker, 1, "a");
        follow(broker, 2, 1);
        broker.time.sleep(ACKS_ONE_WAIT_MS);

        hasWaited(ACKS_ONE_WAIT_MS - 1);
        assertThat(broker.controller.waiting()).isZero();

        hasWaited(ACKS_ONE_WAIT_MS);
        assertThat(broker.controller.proposedIsr()).containsExactly(1, 2);
        assertThat(written).isNotDone();

        broker.controller.agree();
        assertSucceeded(written);
    }

    @Test
    void afterThatRemovalOnlyWritesWithAcksAllWaitForAFlush() {
        lead(1, 2, 3);
        var withAll = produce(broker, -1, "a");
        var withOne = produce(broker, 1, "b");
        follow(broker, 2, 2);
        broker.time.sleep(ACKS_ONE_WAIT_MS);

        hasWaited(ACKS_ONE_WAIT_MS);
        broker.controller.agree();

        assertSucceeded(withOne);
        assertThat(withAll).isNotDone();
        broker.finishFlushes();
        assertSucceeded(withAll);
    }

    @Test
    void aSlowFollowerLeavesIfConsumersDoNotNeedIt() {
        broker.topicConfig.put("min.insync.replicas", "2");
        lead(1, 2, 3);
        var _ = produce(broker, 1, "a");
        follow(broker, 2, 1);
        follow(broker, 3, 0);

        hasWaited(ACKS_ONE_WAIT_MS);

        assertThat(broker.controller.proposedIsr()).containsExactly(1, 2);
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "2, 0", "3, 1"})
    void slowFollowersThatConsumersNeedStayForASessionLonger(String minIsr, long endOfFollower2) {
        broker.topicConfig.put("min.insync.replicas", minIsr);
        lead(1, 2, 3);
        var _ = produce(broker, 1, "a");
        follow(broker, 2, endOfFollower2);
        follow(broker, 3, 0);

        hasWaited(ACKS_ONE_WAIT_MS + SESSION_MS - 1);
        assertThat(broker.controller.waiting()).isZero();

        assertThat(hasWaited(ACKS_ONE_WAIT_MS + SESSION_MS)).isTrue();
        assertThat(broker.controller.proposedIsr()).doesNotContain(3);
    }

    /** Follower 2 fetches, but is never caught up for three times replica.lag.time.max.ms. */
    private void lagBehindWrites(int acks, String minIsr) {
        broker.topicConfig.put("min.insync.replicas", minIsr);
        lead(1, 2);
        var _ = produce(broker, acks, "a");
        follow(broker, 2, 0);
        broker.time.sleep(3 * TestBroker.LAG_MS);
        follow(broker, 2, 0);
    }

    @Test
    void aFollowerThatTheMinimumNeedsIsNotRemovedForLagWhileItFetchesForWaitingWrites() {
        lagBehindWrites(1, "2");

        partition.maybeShrinkIsr();
        assertThat(broker.controller.waiting()).isZero();
        assertThat(partition.leaderState().orElseThrow().isOverstaying(2)).isFalse();

        broker.time.sleep(ACKS_ONE_WAIT_MS);
        partition.maybeShrinkIsr();
        assertThat(broker.controller.proposedIsr()).containsExactly(1);
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "-1, 2"})
    void otherFollowersAreRemovedForLagAsInKafka(int acks, String minIsr) {
        lagBehindWrites(acks, minIsr);

        partition.maybeShrinkIsr();

        assertThat(broker.controller.proposedIsr()).containsExactly(1);
    }

    @Test
    void aStoppedFollowerLeavesAndTheSlowOneBesideItStays() {
        lead(1, 2, 3);
        var _ = produce(broker, 1, "a");
        broker.time.sleep(ACKS_ONE_WAIT_MS);
        follow(broker, 2, 0);

        hasWaited(ACKS_ONE_WAIT_MS);

        assertThat(broker.controller.proposedIsr()).containsExactly(1, 2);
    }

    @Test
    void aHealthyFollowerGetsMoreTimeForItsFirstFetchInAnEpoch() {
        lead(1, 2);
        broker.lead(6, 1, 2);
        var _ = produce(broker, 1, "a");

        hasWaited(ACKS_ONE_WAIT_MS);
        assertThat(broker.controller.waiting()).isZero();

        broker.unreliablePeers = new UnreliablePeers(Set.of(), Set.of(), Set.of(2), ALL);
        hasWaited(ACKS_ONE_WAIT_MS);
        assertThat(broker.controller.proposedIsr()).containsExactly(1);
    }

    @Test
    void thatTimeGrowsWithThePartitionsUpToASession() {
        AcksOneProgress progress = new AcksOneProgress(TestBroker.settings(1, 500));

        assertThat(progress.startLimitMs(4_000)).isEqualTo(ACKS_ONE_WAIT_MS + 12_000);
        assertThat(progress.startLimitMs(1_000_000)).isEqualTo(SESSION_MS);
    }

    @Test
    void aFollowerThatWasRemovedElsewhereAndIsSilentLeavesWithoutAnotherPause() {
        lead(1, 2);
        broker.time.sleep(SESSION_MS);
        broker.context.stoppedFollowers().add(2);

        var written = produce(broker, 1, "a");
        broker.controller.agree();

        assertSucceeded(written);
        broker.finishFlushes();
        assertThat(highWatermark()).as("after a session of silence").isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void neitherSilenceNorARemovalElsewhereAloneShortensTheWait(boolean isSilent) {
        lead(1, 2);
        if (isSilent) {
            broker.time.sleep(SESSION_MS);
        } else {
            broker.context.stoppedFollowers().add(2);
        }

        assertThat(produce(broker, 1, "a")).isNotDone();
        assertThat(broker.controller.waiting()).isZero();
    }

    @Test
    void aSuspectedFollowerLeavesWithoutAPauseOnceItHasBeenSilentForAsLong() {
        lead(1, 2);
        broker.unreliablePeers = new UnreliablePeers(Set.of(), Set.of(), Set.of(2), ALL);
        broker.time.sleep(ACKS_ONE_WAIT_MS - 1);
        var _ = produce(broker, 1, "a");
        assertThat(broker.controller.waiting()).isZero();

        broker.time.sleep(1);
        var _ = produce(broker, 1, "b");

        assertThat(broker.controller.waiting()).isOne();
        assertThat(broker.controller.proposedIsr()).containsExactly(1);
    }

    @Test
    void theSilenceOfASuspectedFollowerCountsOnlySinceThisBrokerLeads() {
        broker.unreliablePeers = new UnreliablePeers(Set.of(), Set.of(), Set.of(2), ALL);
        broker.lead(4, 1, 2);

        var _ = produce(broker, 1, "a");

        assertThat(broker.controller.waiting()).isZero();
    }

    @Test
    void aFollowerCountsAsStoppedFromTheProposalOfItsRemovalUntilItsNextFetch() {
        lead(1, 2);
        var _ = produce(broker, 1, "a");
        broker.time.sleep(ACKS_ONE_WAIT_MS);
        hasWaited(ACKS_ONE_WAIT_MS);
        assertThat(broker.context.stoppedFollowers()).containsExactly(2);

        follow(broker, 2, 0);

        assertThat(broker.context.stoppedFollowers()).isEmpty();
    }

    private void removeLastFollower() {
        lead(1, 2);
        var written = produce(broker, 1, "a");
        broker.time.sleep(ACKS_ONE_WAIT_MS);
        hasWaited(ACKS_ONE_WAIT_MS);
        broker.controller.agree();
        assertSucceeded(written);
    }

    @Test
    void aLeaderThatIsLeftAloneCommitsNothingForTheRestOfASession() {
        removeLastFollower();
        broker.lead(6, 1);

        broker.time.sleep(SESSION_MS - ACKS_ONE_WAIT_MS - 1);
        assertSucceeded(produce(broker, 1, "b"));
        broker.finishFlushes();
        assertThat(highWatermark()).isZero();

        broker.time.sleep(1);
        partition.maybeIncrementHighWatermark();
        assertThat(highWatermark()).isEqualTo(2);
    }

    @Test
    void theReturnOfTheFollowerEndsThatWaitForGood() {
        removeLastFollower();

        follow(broker, 2, 1);
        broker.controller.agree();
        assertThat(highWatermark()).isEqualTo(1);

        broker.lead(6, 1);
        assertSucceeded(produce(broker, -1, "b"));
    }

    /** Returns a write that has asked the controller, a session ago, to remove the members that lack it. */
    private CompletableFuture<PartitionResponse> writeWithoutResponse(Runnable meanwhile) {
        lead(1, 2, 3);
        var written = produce(broker, 1, "a");
        follow(broker, 2, 1);
        hasWaited(ACKS_ONE_WAIT_MS);
        meanwhile.run();
        broker.time.sleep(SESSION_MS - 1);
        return written;
    }

    @Test
    void withoutAControllerAFollowerThatStillFetchesIsEnoughAfterASession() {
        var written = writeWithoutResponse(() -> {});
        follow(broker, 2, 1);
        hasWaited(SESSION_MS);
        assertThat(written).isNotDone();

        broker.time.sleep(1);
        hasWaited(SESSION_MS);

        assertSucceeded(written);
        assertThat(highWatermark()).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {SESSION_MS - 1, SESSION_MS})
    void theTimeWithoutAControllerInOtherPartitionsCountsTowardsThatSession(long unansweredMs) {
        lead(1, 2, 3);
        broker.time.sleep(SESSION_MS);
        broker.context.stoppedFollowers().add(3);
        broker.controller.unansweredMs = unansweredMs;

        var written = produce(broker, 1, "a");
        follow(broker, 2, 1);

        assertThat(written.isDone()).isEqualTo(unansweredMs == SESSION_MS);
    }

    @Test
    void aLeaderThatIsCutOffFromEverybodyNeverAcknowledges() {
        var written = writeWithoutResponse(() -> {});
        broker.time.sleep(1);

        assertThat(hasWaited(2 * ACKS_ONE_WAIT_MS + SESSION_MS)).isTrue();
        assertThat(hasWaited(2 * ACKS_ONE_WAIT_MS + SESSION_MS + 1)).isFalse();
        assertThat(written).isNotDone();
    }

    @Test
    void aLeaderWhoseEpochTheControllerHasRefusedDoesNotSettleForOneFollower() {
        var written = writeWithoutResponse(() -> broker.controller.refuse(Errors.FENCED_LEADER_EPOCH));
        broker.time.sleep(1);

        follow(broker, 2, 1);
        hasWaited(SESSION_MS);

        assertThat(written).isNotDone();
    }

    @Test
    void aWaitingWriteFailsWhenTheFenceCloses() {
        lead(1, 2, 3);
        var written = produce(broker, 1, "a");

        broker.fence = (id, leaderEpoch, isr) -> false;

        assertThat(written)
                .succeedsWithin(Duration.ofSeconds(30))
                .matches(response -> response.error == Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void aWaitingWriteFailsWhenAnotherBrokerLeads() {
        lead(1, 2, 3);
        var written = produce(broker, 1, "a");

        broker.leaderAndIsr(TestBroker.state(2, 6, 60, List.of(1, 2, 3)));

        assertThat(written).isCompletedWithValueMatching(response -> response.error == Errors.NOT_LEADER_OR_FOLLOWER);
    }
}
